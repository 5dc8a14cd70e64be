// Package sqs implements aws.SqsQueue (providers.md 2.4).
//
// It must never know another service.
package sqs

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/client"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Queue returns the type aws.SqsQueue. Requests to a deleted queue may succeed for 60 seconds.
func Queue() resource.Type {
	return resource.Type{Upsert: true, Lingers: true, Bind: func(c *resource.Call) resource.Object {
		name := c.Text("queue_name")
		if c.Bool("fifo") {
			name = strings.TrimSuffix(name, ".fifo") + ".fifo"
		}
		return &queue{Call: c, api: sqs.NewFromConfig(c.Config("sqs")), name: name}
	}}
}

type queue struct {
	*resource.Call
	api  *sqs.Client
	name string
	url  *string // set by Create and locate
}

// numbers are the integer inputs by the name of their attribute.
var numbers = map[string]string{
	"VisibilityTimeout":             "visibility_timeout",
	"MessageRetentionPeriod":        "message_retention_seconds",
	"ReceiveMessageWaitTimeSeconds": "receive_wait_time_seconds",
}

type redrivePolicy struct {
	Target string      `json:"deadLetterTargetArn"`
	Count  json.Number `json:"maxReceiveCount"` // SQS returns it with or without quotes
}

func (q *queue) Create(ctx context.Context) (model.Outputs, error) {
	attributes := q.attributes()
	maps.DeleteFunc(attributes, func(_, value string) bool { return value == "" })
	if q.Bool("fifo") {
		attributes["FifoQueue"] = "true"
	}
	out, err := q.api.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: &q.name, Attributes: attributes, Tags: q.Tags()})
	if err != nil {
		return nil, err
	}
	q.url = out.QueueUrl
	return q.outputs(), nil
}

func (q *queue) CheckOwner(ctx context.Context) error {
	tags, err := q.liveTags(ctx)
	if err != nil {
		return err
	}
	return q.CheckMark(tags.Mark())
}

func (q *queue) Read(ctx context.Context) (model.Observed, error) {
	tags, err := q.liveTags(ctx)
	if err != nil {
		return nil, err
	}
	observed, err := q.liveInputs(ctx)
	if err != nil {
		return nil, err
	}
	maps.Copy(observed, q.outputs())
	return tags.Observe(observed), nil
}

func (q *queue) Update(ctx context.Context) (model.Outputs, error) {
	tags, err := q.liveTags(ctx)
	if err := cmp.Or(err, q.CheckWritable(tags)); err != nil {
		return nil, err
	}
	if _, err := q.api.SetQueueAttributes(ctx, &sqs.SetQueueAttributesInput{QueueUrl: q.url, Attributes: q.attributes()}); err != nil {
		return q.outputs(), err
	}
	if err := q.SyncTags(tags, func(keys []string) error {
		_, err := q.api.UntagQueue(ctx, &sqs.UntagQueueInput{QueueUrl: q.url, TagKeys: keys})
		return err
	}, func(tags resource.Tags) error {
		_, err := q.api.TagQueue(ctx, &sqs.TagQueueInput{QueueUrl: q.url, Tags: tags})
		return err
	}); err != nil {
		return q.outputs(), err
	}
	return q.outputs(), q.settle(ctx)
}

func (q *queue) Delete(ctx context.Context) error {
	tags, err := q.liveTags(ctx)
	if err := cmp.Or(err, q.CheckWritable(tags)); err != nil {
		return err
	}
	_, err = q.api.DeleteQueue(ctx, &sqs.DeleteQueueInput{QueueUrl: q.url})
	return err
}

func (q *queue) outputs() model.Outputs {
	return model.Outputs{"url": aws.ToString(q.url), "arn": q.ARN("sqs", q.name)}
}

// attributes returns the mutable attributes. An empty one clears the live value.
func (q *queue) attributes() map[string]string {
	attributes := map[string]string{"KmsMasterKeyId": q.Text("kms_key_id"), "RedrivePolicy": ""}
	for attribute, field := range numbers {
		attributes[attribute] = fmt.Sprint(q.Int(field))
	}
	if target := q.Text("dead_letter_target_arn"); target != "" {
		policy, _ := json.Marshal(redrivePolicy{target, json.Number(fmt.Sprint(q.Int("max_receive_count")))}) //nolint:errchkjson // the count is a number
		attributes["RedrivePolicy"] = string(policy)
	}
	return attributes
}

func (q *queue) locate(ctx context.Context) error {
	if q.url != nil {
		return nil
	}
	out, err := q.api.GetQueueUrl(ctx, &sqs.GetQueueUrlInput{QueueName: &q.name})
	if err == nil {
		q.url = out.QueueUrl
	}
	return err
}

func (q *queue) liveTags(ctx context.Context) (resource.Tags, error) {
	if err := q.locate(ctx); err != nil {
		return nil, err
	}
	out, err := q.api.ListQueueTags(ctx, &sqs.ListQueueTagsInput{QueueUrl: q.url})
	if err != nil {
		return nil, err
	}
	return out.Tags, nil
}

// liveInputs returns the attributes of a located queue as inputs.
func (q *queue) liveInputs(ctx context.Context) (model.Observed, error) {
	out, err := q.api.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{QueueUrl: q.url, AttributeNames: []types.QueueAttributeName{types.QueueAttributeNameAll}})
	if err != nil {
		return nil, err
	}
	var redrive redrivePolicy
	if text := out.Attributes["RedrivePolicy"]; text != "" {
		if err := json.Unmarshal([]byte(text), &redrive); err != nil {
			return nil, fmt.Errorf("the redrive policy of queue '%s' cannot be read: %w", q.name, err)
		}
	}
	observed := model.Observed{
		"kms_key_id":             q.ObserveKey("kms_key_id", out.Attributes["KmsMasterKeyId"]),
		"dead_letter_target_arn": q.ObserveText("dead_letter_target_arn", redrive.Target),
	}
	if count, err := redrive.Count.Int64(); err == nil {
		observed["max_receive_count"] = count
	}
	for attribute, field := range numbers {
		if n, err := strconv.ParseInt(out.Attributes[attribute], 10, 64); err == nil {
			observed[field] = n
		}
	}
	return observed, nil
}

// settle waits until the attributes read back, so that the next refresh sees no drift. SQS has
// accepted them, so it is no failure if that takes longer.
func (q *queue) settle(ctx context.Context) error {
	err := q.Wait(ctx, "the attributes of the queue to take effect", time.Minute, func() (bool, error) {
		live, err := q.liveInputs(ctx)
		maps.DeleteFunc(live, func(field string, value any) bool { return value == q.Inputs[field] })
		return len(live) == 0, err
	})
	if errors.Is(err, client.ErrWaitedTooLong) {
		return nil
	}
	return err
}
