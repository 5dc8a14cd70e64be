package s3

import (
	"context"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

var tagCodec = resource.TagCodec[types.Tag]{
	Make:  func(key, value *string) types.Tag { return types.Tag{Key: key, Value: value} },
	Split: func(t types.Tag) (*string, *string) { return t.Key, t.Value },
}

// setting is a part of a bucket's configuration that S3 reads and writes as a whole.
type setting struct {
	fields  []string
	observe func(context.Context, model.Observed) error
	put     func(context.Context) error
}

func (b bucket) settings() []setting {
	return []setting{
		{[]string{"versioning"}, b.observeVersioning, b.putVersioning},
		{[]string{"block_public_access"}, b.observeAccessBlock, b.putAccessBlock},
		{[]string{"encryption", "kms_key_id"}, b.observeEncryption, b.putEncryption},
	}
}

// configure converges every setting. The tags come first, because they prove ownership. The
// requests are sequential: S3 aborts concurrent changes of one bucket.
func (b bucket) configure(ctx context.Context, live resource.Tags) error {
	tagging := &types.Tagging{TagSet: tagCodec.List(live.Merged(b.Tags()))}
	if _, err := b.api.PutBucketTagging(ctx, &s3.PutBucketTaggingInput{Bucket: b.name, Tagging: tagging}); err != nil {
		return err
	}
	for _, s := range b.settings() {
		if err := b.converge(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// converge writes a setting only if it is new, changed or drifted. A write resets what the inputs
// cannot express, such as a bucket key or a partial public access block.
func (b bucket) converge(ctx context.Context, s setting) error {
	if !b.Confirmed() || slices.ContainsFunc(s.fields, func(field string) bool { return b.Prior.Inputs[field] != b.Inputs[field] }) {
		return s.put(ctx)
	}
	live := model.Observed{}
	if err := s.observe(ctx, live); err != nil {
		return err
	}
	for field, value := range live {
		if value != b.Inputs[field] {
			return s.put(ctx)
		}
	}
	return nil
}

func (b bucket) liveTags(ctx context.Context) (resource.Tags, error) {
	switch out, err := b.api.GetBucketTagging(ctx, &s3.GetBucketTaggingInput{Bucket: b.name, ExpectedBucketOwner: &b.Caller.ID}); {
	case err == nil:
		return tagCodec.Tags(out.TagSet), nil
	case resource.HasCode(err, "NoSuchTagSet"):
		return nil, nil
	default:
		return nil, err
	}
}

func (b bucket) putVersioning(ctx context.Context) error {
	status := types.BucketVersioningStatusSuspended
	if b.Bool("versioning") {
		status = types.BucketVersioningStatusEnabled
	}
	_, err := b.api.PutBucketVersioning(ctx, &s3.PutBucketVersioningInput{Bucket: b.name, VersioningConfiguration: &types.VersioningConfiguration{Status: status}})
	return err
}

func (b bucket) observeVersioning(ctx context.Context, observed model.Observed) error {
	out, err := b.api.GetBucketVersioning(ctx, &s3.GetBucketVersioningInput{Bucket: b.name})
	if err == nil {
		observed["versioning"] = out.Status == types.BucketVersioningStatusEnabled
	}
	return err
}

func (b bucket) putAccessBlock(ctx context.Context) error {
	on := b.Bool("block_public_access")
	if !on {
		_, err := b.api.DeletePublicAccessBlock(ctx, &s3.DeletePublicAccessBlockInput{Bucket: b.name})
		return err
	}
	block := &types.PublicAccessBlockConfiguration{BlockPublicAcls: &on, BlockPublicPolicy: &on, IgnorePublicAcls: &on, RestrictPublicBuckets: &on}
	_, err := b.api.PutPublicAccessBlock(ctx, &s3.PutPublicAccessBlockInput{Bucket: b.name, PublicAccessBlockConfiguration: block})
	return err
}

func (b bucket) observeAccessBlock(ctx context.Context, observed model.Observed) error {
	out, err := b.api.GetPublicAccessBlock(ctx, &s3.GetPublicAccessBlockInput{Bucket: b.name})
	if err != nil && !resource.HasCode(err, "NoSuchPublicAccessBlockConfiguration") {
		return err
	}
	var block types.PublicAccessBlockConfiguration
	if err == nil && out.PublicAccessBlockConfiguration != nil {
		block = *out.PublicAccessBlockConfiguration
	}
	observed["block_public_access"] = aws.ToBool(block.BlockPublicAcls) && aws.ToBool(block.BlockPublicPolicy) &&
		aws.ToBool(block.IgnorePublicAcls) && aws.ToBool(block.RestrictPublicBuckets)
	return nil
}

func (b bucket) putEncryption(ctx context.Context) error {
	algorithm := types.ServerSideEncryption(b.Text("encryption"))
	if algorithm == "" {
		_, err := b.api.DeleteBucketEncryption(ctx, &s3.DeleteBucketEncryptionInput{Bucket: b.name})
		return err
	}
	rules := []types.ServerSideEncryptionRule{{
		ApplyServerSideEncryptionByDefault: &types.ServerSideEncryptionByDefault{SSEAlgorithm: algorithm, KMSMasterKeyID: b.OptionalText("kms_key_id")},
	}}
	_, err := b.api.PutBucketEncryption(ctx, &s3.PutBucketEncryptionInput{Bucket: b.name, ServerSideEncryptionConfiguration: &types.ServerSideEncryptionConfiguration{Rules: rules}})
	return err
}

func (b bucket) observeEncryption(ctx context.Context, observed model.Observed) error {
	out, err := b.api.GetBucketEncryption(ctx, &s3.GetBucketEncryptionInput{Bucket: b.name})
	if err != nil && !resource.HasCode(err, "ServerSideEncryptionConfigurationNotFoundError") {
		return err
	}
	var live types.ServerSideEncryptionByDefault
	if err == nil && out.ServerSideEncryptionConfiguration != nil {
		for _, rule := range out.ServerSideEncryptionConfiguration.Rules {
			if rule.ApplyServerSideEncryptionByDefault != nil {
				live = *rule.ApplyServerSideEncryptionByDefault
			}
		}
	}
	if live.SSEAlgorithm == types.ServerSideEncryptionAes256 && b.Text("encryption") == "" {
		live.SSEAlgorithm = "" // what S3 gives every bucket that sets nothing (D9)
	}
	observed["encryption"] = b.ObserveText("encryption", string(live.SSEAlgorithm))
	if b.Text("kms_key_id") != "" {
		observed["kms_key_id"] = b.ObserveKey("kms_key_id", aws.ToString(live.KMSMasterKeyID))
	}
	return nil
}
