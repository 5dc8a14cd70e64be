// Package logs implements aws.CloudWatchLogGroup (providers.md 2.11).
//
// It must never know another service.
package logs

import (
	"cmp"
	"context"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	logs "github.com/aws/aws-sdk-go-v2/service/cloudwatchlogs"
	"github.com/aws/aws-sdk-go-v2/service/cloudwatchlogs/types"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/client"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Group returns the type aws.CloudWatchLogGroup.
func Group() resource.Type {
	return resource.Type{Bind: func(c *resource.Call) resource.Object {
		name := c.Text("log_group_name")
		return &group{Call: c, api: logs.NewFromConfig(c.Config("logs")), name: name, arn: c.ARN("logs", "log-group:"+name)}
	}}
}

type group struct {
	*resource.Call
	api  *logs.Client
	name string
	arn  string // as tagging takes it, without ":*"
}

func (g *group) Create(ctx context.Context) (model.Outputs, error) {
	if _, err := g.api.CreateLogGroup(ctx, &logs.CreateLogGroupInput{LogGroupName: &g.name, Tags: g.Tags()}); err != nil {
		return nil, err
	}
	if err := g.putRetention(client.ExpectVisible(ctx)); err != nil {
		return g.outputs(), err
	}
	return g.outputs(), g.Wait(ctx, "the log group to be listed", time.Minute, func() (bool, error) {
		live, err := g.find(ctx)
		return live != nil, err
	})
}

func (g *group) CheckOwner(ctx context.Context) error {
	_, tags, err := g.get(ctx)
	if err != nil {
		return err
	}
	return g.CheckMark(tags.Mark())
}

func (g *group) Read(ctx context.Context) (model.Observed, error) {
	live, tags, err := g.get(ctx)
	if err != nil {
		return nil, err
	}
	observed := model.Observed(g.outputs())
	observed["retention_days"] = nil // events never expire
	if live.RetentionInDays != nil {
		observed["retention_days"] = int64(*live.RetentionInDays)
	}
	return tags.Observe(observed), nil
}

func (g *group) Update(ctx context.Context) (model.Outputs, error) {
	_, tags, err := g.get(ctx)
	if err := cmp.Or(err, g.CheckWritable(tags)); err != nil {
		return nil, err
	}
	if err := g.putRetention(ctx); err != nil {
		return g.outputs(), err
	}
	return g.outputs(), g.SyncTags(tags, func(keys []string) error {
		_, err := g.api.UntagResource(ctx, &logs.UntagResourceInput{ResourceArn: &g.arn, TagKeys: keys})
		return err
	}, func(tags resource.Tags) error {
		_, err := g.api.TagResource(ctx, &logs.TagResourceInput{ResourceArn: &g.arn, Tags: tags})
		return err
	})
}

func (g *group) Delete(ctx context.Context) error {
	_, tags, err := g.get(ctx)
	if err := cmp.Or(err, g.CheckWritable(tags)); err != nil {
		return err
	}
	_, err = g.api.DeleteLogGroup(ctx, &logs.DeleteLogGroupInput{LogGroupName: &g.name})
	return err
}

func (g *group) outputs() model.Outputs { return model.Outputs{"arn": g.arn + ":*"} }

func (g *group) putRetention(ctx context.Context) error {
	_, err := g.api.PutRetentionPolicy(ctx, &logs.PutRetentionPolicyInput{LogGroupName: &g.name, RetentionInDays: new(int32(g.Int("retention_days")))})
	return err
}

func (g *group) get(ctx context.Context) (*types.LogGroup, resource.Tags, error) {
	live, err := g.find(ctx)
	if err != nil {
		return nil, nil, err
	}
	if live == nil {
		return nil, nil, g.NotFound()
	}
	out, err := g.api.ListTagsForResource(ctx, &logs.ListTagsForResourceInput{ResourceArn: &g.arn})
	if err != nil {
		return nil, nil, err
	}
	return live, out.Tags, nil
}

// find returns the group, or nil. Logs can only be searched by prefix.
func (g *group) find(ctx context.Context) (*types.LogGroup, error) {
	pages := logs.NewDescribeLogGroupsPaginator(g.api, &logs.DescribeLogGroupsInput{LogGroupNamePrefix: &g.name})
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, listed := range page.LogGroups {
			if aws.ToString(listed.LogGroupName) == g.name {
				return &listed, nil
			}
		}
	}
	return nil, nil
}
