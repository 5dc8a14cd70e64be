package schema

import (
	"fmt"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// fifoSuffix ends the name of every FIFO queue at AWS; a config may leave it out.
const fifoSuffix = ".fifo"

// maxQueueName bounds the whole name of a queue, in characters.
const maxQueueName = 80

// messaging is SQS and SNS (providers.md 2.4, 2.8, 2.9).
func messaging() []*model.ResourceType {
	plainName := matches("be letters, digits, '_' and '-', perhaps with "+fifoSuffix+" behind it", `[A-Za-z0-9_-]+(?:\.fifo)?`)
	queue := resource("SqsQueue", "A queue.", tagged(), []model.Field{
		named(immutable("queue_name", checked(text, plainName), "Name; a FIFO queue gets "+fifoSuffix+" where it is missing.")),
		or(immutable("fifo", boolean, "Keep the order and deliver once."), false),
		or(mutable("visibility_timeout", integer, "Seconds for which a received message is hidden."), int64(30)),
		or(mutable("message_retention_seconds", integer, "Seconds for which a message is kept."), int64(345600)),
		or(mutable("receive_wait_time_seconds", integer, "Seconds that a receive waits for a message."), int64(0)),
		or(mutable("dead_letter_target_arn", nullableText, "Queue for what was received too often."), nil),
		or(mutable("max_receive_count", integer, "Receives before a message goes to the dead-letter queue."), int64(5)),
		or(mutable("kms_key_id", nullableText, "Key of the encryption."), nil),
		computed("url", text, "URL."),
		computed("arn", text, "ARN."),
	})
	suffixed := passes("queue_name", model.Check{Kind: model.CheckSuffix, Text: fifoSuffix})
	standard := allOf(known("fifo"), equals("fifo", false)) // while fifo is a handle, it counts as set
	queue.Rules = []model.Rule{
		{
			Fields: []string{"queue_name", "fifo"}, Must: "set fifo for a name that ends in " + fifoSuffix,
			Require: implies(suffixed, equals("fifo", true)),
		},
		{
			Fields: []string{"queue_name", "fifo"}, Must: fmt.Sprintf("make a name of at most %d characters, %s included", maxQueueName, fifoSuffix),
			Require: anyOf(
				passes("queue_name", atMost(float64(maxQueueName-len(fifoSuffix)))),
				allOf(passes("queue_name", atMost(maxQueueName)), anyOf(suffixed, standard)),
			),
		},
		{
			Fields: []string{"dead_letter_target_arn", "max_receive_count"}, Must: "have a max_receive_count of at least 1 with a dead-letter queue",
			Require: implies(given("dead_letter_target_arn"), passes("max_receive_count", model.Check{Kind: model.CheckRange, Min: new(1.0)})),
		},
	}
	queue.Address = address(model.AliasField, model.RegionField, "queue_name", "fifo")
	queue.Address.OptionalSuffix = fifoSuffix
	queue.Constants = actions("sqs", "SendMessage", "ReceiveMessage", "DeleteMessage", "GetQueueUrl", "GetQueueAttributes", "PurgeQueue")

	topic := resource("SnsTopic", "A topic.", tagged(), []model.Field{
		named(immutable("name", text, "Name.")),
		computed("arn", text, "ARN."),
	})
	topic.Address = address(model.AliasField, model.RegionField, "name")
	topic.Constants = actions("sns", "Publish", "Subscribe")

	subscription := resource("SnsSubscription", "The subscription of an endpoint to a topic.", regional(), []model.Field{
		immutable("topic_arn", text, "ARN of the topic."),
		or(immutable("protocol", text, "How messages are delivered."), "sqs"),
		immutable("endpoint", text, "Where messages are delivered, in the form of the protocol."),
		computed("subscription_arn", text, "ARN."),
	})
	subscription.Address = address("topic_arn", "protocol", "endpoint")
	return []*model.ResourceType{queue, topic, by(subscription, "topic_arn", "protocol", "endpoint")}
}
