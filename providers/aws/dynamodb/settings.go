package dynamodb

import (
	"context"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"

	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// converge brings the settings and tags of an active table in line with the inputs.
func (t *table) converge(ctx context.Context, live *types.TableDescription, tags resource.Tags) error {
	if mode := t.Text("billing_mode"); mode != billingMode(live) { // AWS rations switches by the day
		if _, err := t.api.UpdateTable(ctx, &dynamodb.UpdateTableInput{TableName: t.name, BillingMode: types.BillingMode(mode)}); err != nil {
			return err
		}
		if _, err := t.awaitSettled(ctx); err != nil {
			return err
		}
	}
	ttl, err := t.liveTTL(ctx)
	if err != nil {
		return err
	}
	if err := t.setTTL(ctx, ttl); err != nil {
		return err
	}
	if err := t.setBackups(ctx); err != nil {
		return err
	}
	return t.SyncTags(tags, func(keys []string) error {
		_, err := t.api.UntagResource(ctx, &dynamodb.UntagResourceInput{ResourceArn: &t.arn, TagKeys: keys})
		return err
	}, func(tags resource.Tags) error {
		_, err := t.api.TagResource(ctx, &dynamodb.TagResourceInput{ResourceArn: &t.arn, Tags: tagCodec.List(tags)})
		return err
	})
}

func billingMode(live *types.TableDescription) string {
	if live.BillingModeSummary == nil {
		return string(types.BillingModeProvisioned)
	}
	return string(live.BillingModeSummary.BillingMode)
}

// liveTTL returns the attribute by which items expire, or "" if they do not.
func (t *table) liveTTL(ctx context.Context) (string, error) {
	out, err := t.api.DescribeTimeToLive(ctx, &dynamodb.DescribeTimeToLiveInput{TableName: t.name})
	if err != nil {
		return "", err
	}
	if d := out.TimeToLiveDescription; d != nil && (d.TimeToLiveStatus == types.TimeToLiveStatusEnabled || d.TimeToLiveStatus == types.TimeToLiveStatusEnabling) {
		return aws.ToString(d.AttributeName), nil
	}
	return "", nil
}

// setTTL goes from the live attribute to the declared one. AWS changes it only by way of off.
func (t *table) setTTL(ctx context.Context, live string) error {
	wanted := t.Text("ttl_attribute")
	if live == wanted {
		return nil
	}
	if live != "" {
		if err := t.switchTTL(ctx, live, false); err != nil || wanted == "" {
			return err
		}
	}
	return t.switchTTL(ctx, wanted, true)
}

func (t *table) switchTTL(ctx context.Context, attribute string, on bool) error {
	_, err := t.api.UpdateTimeToLive(ctx, &dynamodb.UpdateTimeToLiveInput{
		TableName: t.name, TimeToLiveSpecification: &types.TimeToLiveSpecification{AttributeName: &attribute, Enabled: &on},
	})
	if !resource.HasCode(err, "ValidationException") {
		return err
	}
	// The request is not idempotent: AWS refuses the retry of one whose response was lost.
	if live, readErr := t.liveTTL(ctx); readErr == nil && (live == attribute) == on {
		return nil
	}
	return resource.Advise(err, "DynamoDB allows one change of the TTL per hour")
}

func (t *table) liveBackups(ctx context.Context) (bool, error) {
	out, err := t.api.DescribeContinuousBackups(ctx, &dynamodb.DescribeContinuousBackupsInput{TableName: t.name})
	if err != nil || out.ContinuousBackupsDescription == nil {
		return false, err
	}
	recovery := out.ContinuousBackupsDescription.PointInTimeRecoveryDescription
	return recovery != nil && recovery.PointInTimeRecoveryStatus == types.PointInTimeRecoveryStatusEnabled, nil
}

func (t *table) setBackups(ctx context.Context) error {
	_, err := t.api.UpdateContinuousBackups(ctx, &dynamodb.UpdateContinuousBackupsInput{
		TableName:                        t.name,
		PointInTimeRecoverySpecification: &types.PointInTimeRecoverySpecification{PointInTimeRecoveryEnabled: new(t.Bool("point_in_time_recovery"))},
	})
	return err
}

func (t *table) liveTags(ctx context.Context) (resource.Tags, error) {
	var all []types.Tag
	for in := (&dynamodb.ListTagsOfResourceInput{ResourceArn: &t.arn}); ; { // the SDK has no paginator for it
		page, err := t.api.ListTagsOfResource(ctx, in)
		if err != nil {
			return nil, err
		}
		all, in.NextToken = append(all, page.Tags...), page.NextToken
		if aws.ToString(page.NextToken) == "" {
			return tagCodec.Tags(all), nil
		}
	}
}
