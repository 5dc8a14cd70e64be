// Package sns implements aws.SnsTopic and aws.SnsSubscription (providers.md 2.8, 2.9).
//
// It must never know another service.
package sns

import (
	"cmp"
	"context"

	"github.com/aws/aws-sdk-go-v2/service/sns"
	"github.com/aws/aws-sdk-go-v2/service/sns/types"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Topic returns the type aws.SnsTopic. Its ARN follows from its name, so topics are never listed.
func Topic() resource.Type {
	return resource.Type{Upsert: true, Bind: func(c *resource.Call) resource.Object {
		return &topic{Call: c, api: sns.NewFromConfig(c.Config("sns")), arn: c.ARN("sns", c.Text("name"))}
	}}
}

type topic struct {
	*resource.Call
	api *sns.Client
	arn string
}

var tagCodec = resource.TagCodec[types.Tag]{
	Make:  func(key, value *string) types.Tag { return types.Tag{Key: key, Value: value} },
	Split: func(t types.Tag) (*string, *string) { return t.Key, t.Value },
}

func (t *topic) Create(ctx context.Context) (model.Outputs, error) {
	if _, err := t.api.CreateTopic(ctx, &sns.CreateTopicInput{Name: new(t.Text("name")), Tags: tagCodec.List(t.Tags())}); err != nil {
		return nil, err
	}
	return model.Outputs{"arn": t.arn}, nil
}

func (t *topic) CheckOwner(ctx context.Context) error {
	tags, err := t.liveTags(ctx)
	if err != nil {
		return err
	}
	return t.CheckMark(tags.Mark())
}

func (t *topic) Read(ctx context.Context) (model.Observed, error) {
	tags, err := t.liveTags(ctx)
	if err != nil {
		return nil, err
	}
	return tags.Observe(model.Observed{"arn": t.arn}), nil
}

func (t *topic) Update(ctx context.Context) (model.Outputs, error) {
	tags, err := t.liveTags(ctx)
	if err := cmp.Or(err, t.CheckWritable(tags)); err != nil {
		return nil, err
	}
	return model.Outputs{"arn": t.arn}, t.SyncTags(tags, func(keys []string) error {
		_, err := t.api.UntagResource(ctx, &sns.UntagResourceInput{ResourceArn: &t.arn, TagKeys: keys})
		return err
	}, func(tags resource.Tags) error {
		_, err := t.api.TagResource(ctx, &sns.TagResourceInput{ResourceArn: &t.arn, Tags: tagCodec.List(tags)})
		return err
	})
}

func (t *topic) Delete(ctx context.Context) error {
	tags, err := t.liveTags(ctx)
	if err := cmp.Or(err, t.CheckWritable(tags)); err != nil {
		return err
	}
	_, err = t.api.DeleteTopic(ctx, &sns.DeleteTopicInput{TopicArn: &t.arn})
	return err
}

// liveTags asks for the topic first, because its tags are kept apart and can outlive it.
func (t *topic) liveTags(ctx context.Context) (resource.Tags, error) {
	if _, err := t.api.GetTopicAttributes(ctx, &sns.GetTopicAttributesInput{TopicArn: &t.arn}); err != nil {
		return nil, err
	}
	out, err := t.api.ListTagsForResource(ctx, &sns.ListTagsForResourceInput{ResourceArn: &t.arn})
	if err != nil {
		return nil, err
	}
	return tagCodec.Tags(out.Tags), nil
}
