package services_test

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
)

func TestQueueSettings(t *testing.T) {
	c := newCloud(t)
	target := c.created("SqsQueue", values{"queue_name": "dead.fifo", "fifo": true}).Prior.Outputs["arn"]
	set := values{"dead_letter_target_arn": target, "max_receive_count": int64(3), "kms_key_id": "k", "visibility_timeout": int64(77)}
	n := c.node("SqsQueue", set)
	n.Inputs["fifo"] = true
	c.script("sqs.CreateQueue", 9, awstest.Fail(400, "AWS.SimpleQueueService.QueueDeletedRecently", "wait 60 seconds"))
	c.must(n.create())
	c.wantText(c.progress, "wait 60 seconds")
	c.wantText(n.wantLive(set)["url"].(string), c.name+".fifo")
	c.Reset()

	c.script("sqs.GetQueueAttributes", 1, replacing(`"77"`, `"30"`))
	c.must(n.update(values{"dead_letter_target_arn": nil, "kms_key_id": nil}))
	c.wantSent("GetQueueUrl ListQueueTags SetQueueAttributes GetQueueAttributes GetQueueAttributes")
	n.Inputs["dead_letter_target_arn"] = target // as if it had been removed by hand (D9)
	n.wantLive(values{"dead_letter_target_arn": nil, "kms_key_id": nil})

	c.script("sqs.GetQueueAttributes", 0, replacing(`"77"`, `"30"`))
	c.must(n.update(nil)) // attributes that never read back are no failure
}

func TestDeletedQueueThatStillAnswersIsCreatedAgain(t *testing.T) {
	c := newCloud(t)
	old := c.created("SqsQueue", nil)
	c.must(old.delete())
	c.script("sqs.GetQueueUrl", 1, awstest.Respond(200, `{"QueueUrl":"`+old.Prior.Outputs["url"].(string)+`"}`))
	c.script("sqs.ListQueueTags", 2, awstest.Respond(200, `{"Tags":{"atlantide:owner":"i/team/p","atlantide:node":"`+old.Node.ID+`"}}`))
	c.script("sqs.*QueueAttributes", 2, awstest.Respond(200, `{}`))
	c.script("sqs.CreateQueue", 2, awstest.Fail(400, "AWS.SimpleQueueService.QueueDeletedRecently", "wait 60 seconds"))
	c.created("SqsQueue", nil).wantLive(values{"arn": old.Prior.Outputs["arn"]})
}

func TestTopicThatAppearsWithOtherTags(t *testing.T) {
	c := newCloud(t)
	n := c.created("SnsTopic", nil).interrupted()
	n.Inputs["tags"] = values{"k": "v"}
	c.script("sns.GetTopicAttributes", 1, awstest.Fail(404, "NotFound", ""))
	c.script("sns.CreateTopic", 0, awstest.Fail(400, "InvalidParameter", "Topic already exists with different tags"))
	c.must(n.create())
	n.wantLive(values{"tags": values{"k": "v"}})
}

func TestSubscriptionOutlivesItsQueue(t *testing.T) {
	c := newCloud(t)
	topic, queue := c.created("SnsTopic", nil), c.created("SqsQueue", nil)
	n := c.created("SnsSubscription", values{"topic_arn": topic.Prior.Outputs["arn"], "protocol": "sqs", "endpoint": queue.Prior.Outputs["arn"]})
	id := n.Prior.Outputs["subscription_arn"]
	delete(n.Inputs, "endpoint") // the row of the queue was pruned

	delete(n.Prior.Outputs, "subscription_arn")
	c.wantFault(n.delete(), model.FaultValidation, "endpoint is not known")

	n.Prior.Outputs["subscription_arn"] = id
	n.wantLive(values{"subscription_arn": id})
	c.must(n.delete())
	n.wantLive(nil)
}

func TestSubscription(t *testing.T) {
	c := newCloud(t)
	topic := c.created("SnsTopic", nil)
	n := c.created("SnsSubscription", values{"topic_arn": topic.Prior.Outputs["arn"], "protocol": "email", "endpoint": "a@example.com"})
	c.wantText(c.progress, "confirmed")
	c.wantFault(c.node("SnsSubscription", n.Inputs).create(), model.FaultAlreadyExists, "already exists")
	id := n.Prior.Outputs["subscription_arn"].(string)

	c.script("*", 1, awstest.Respond(200, "<R><ListSubscriptionsByTopicResult><NextToken>0</NextToken></ListSubscriptionsByTopicResult></R>"))
	n.wantLive(values{"subscription_arn": id}) // on the second page
	c.Reset()

	c.script("*", 0, replacing(id, "PendingConfirmation"))
	if live := n.wantLive(values{}); len(live) > 0 {
		t.Errorf("a pending subscription reports %v", live)
	}
	c.must(n.delete())
	c.wantSent("ListSubscriptionsByTopic ListSubscriptionsByTopic")

	c.must(topic.delete())
	n.wantLive(nil)
	c.must(n.delete())
}
