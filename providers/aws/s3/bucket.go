package s3

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/client"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Bucket returns the type aws.S3Bucket. In us-east-1, creating a bucket that the account already
// has succeeds.
func (s *Service) Bucket() resource.Type {
	return resource.Type{Upsert: true, Untagged: true, Bind: func(c *resource.Call) resource.Object { return bucket{s.target(c)} }}
}

// bucket names the expected owner in a request of every operation before it changes anything: names
// are global, and another account can take a free one and grant access to it.
type bucket struct{ *target }

func (b bucket) Create(ctx context.Context) (model.Outputs, error) {
	in := &s3.CreateBucketInput{Bucket: b.name}
	if b.Region != "us-east-1" {
		in.CreateBucketConfiguration = &types.CreateBucketConfiguration{LocationConstraint: types.BucketLocationConstraint(b.Region)}
	}
	b.connect(b.Region)
	if _, err := b.api.CreateBucket(ctx, in); err != nil {
		return nil, err
	}
	b.service.regions.Store(b.key(), b.Region)
	return b.outputs(), b.configure(client.ExpectVisible(ctx), nil)
}

func (b bucket) CheckOwner(ctx context.Context) error {
	if err := b.head(ctx); err != nil {
		return err
	}
	tags, err := b.liveTags(ctx)
	if err != nil {
		return err
	}
	// A create that was cut off before its second request leaves an empty bucket without tags.
	if len(tags) == 0 && b.MayHaveCreated() && b.checkRegion() == nil {
		if objects, err := b.listVersions(ctx); err != nil || len(objects) == 0 {
			return err
		}
	}
	return b.CheckMark(tags.Mark())
}

func (b bucket) Read(ctx context.Context) (model.Observed, error) {
	if err := b.head(ctx); err != nil {
		return nil, err
	}
	if err := b.checkRegion(); err != nil {
		return nil, err
	}
	observed := model.Observed(b.outputs())
	for _, s := range b.settings() {
		if err := s.observe(ctx, observed); err != nil {
			return nil, err
		}
	}
	tags, err := b.liveTags(ctx)
	return tags.Observe(observed), err
}

func (b bucket) Update(ctx context.Context) (model.Outputs, error) {
	if err := b.checkRegion(); err != nil {
		return nil, err
	}
	tags, err := b.liveTags(ctx)
	if err := cmp.Or(err, b.CheckWritable(tags)); err != nil {
		return nil, err
	}
	return b.outputs(), b.configure(ctx, tags)
}

func (b bucket) Delete(ctx context.Context) error {
	tags, err := b.liveTags(ctx)
	if err := cmp.Or(err, b.CheckWritable(tags)); err != nil {
		return err
	}
	if b.Bool("force_destroy") {
		if err := b.empty(ctx); err != nil {
			return err
		}
	}
	b.service.regions.Delete(b.key())
	_, err = b.api.DeleteBucket(ctx, &s3.DeleteBucketInput{Bucket: b.name, ExpectedBucketOwner: &b.Caller.ID})
	if resource.HasCode(err, "BucketNotEmpty") {
		return resource.Advise(err, "empty bucket '%s', or apply force_destroy=True to it first (with --target, if the rest is already destroyed)", *b.name)
	}
	return err
}

// outputs follow the partition of the region (D19).
func (b bucket) outputs() model.Outputs {
	partition, domain := b.Caller.Partition, "amazonaws.com"
	switch {
	case strings.HasPrefix(b.Region, "cn-"):
		partition, domain = "aws-cn", "amazonaws.com.cn"
	case strings.HasPrefix(b.Region, "eusc-"):
		partition, domain = "aws-eusc", "amazonaws.eu"
	case strings.HasPrefix(b.Region, "us-gov-"):
		partition = "aws-us-gov"
	}
	arn := "arn:" + partition + ":s3:::" + *b.name
	return model.Outputs{
		"bucket": *b.name, "name": *b.name, "arn": arn, "objects_arn": arn + "/*",
		"regional_domain_name": *b.name + ".s3." + b.Region + "." + domain,
	}
}

// checkRegion refuses a bucket that head has found in another region than the node's (D18).
func (b bucket) checkRegion() error {
	if live := b.api.Options().Region; live != b.Region {
		return resource.Faultf(model.FaultConflict, "bucket '%s' is in %s, not in %s; declare that region, or choose another name", *b.name, live, b.Region)
	}
	return nil
}

// empty lists from the start each time, so that objects written meanwhile go too.
func (b bucket) empty(ctx context.Context) error {
	for round := 0; ; round++ {
		objects, err := b.listVersions(ctx)
		if err != nil || len(objects) == 0 {
			return err
		}
		if round%50 == 0 {
			b.Report(fmt.Sprintf("emptying the bucket (batch %d)", round+1))
		}
		if err := b.deleteObjects(ctx, objects); err != nil {
			return err
		}
	}
}

// listVersions returns the first page of versions and delete markers that has any.
func (b bucket) listVersions(ctx context.Context) ([]types.ObjectIdentifier, error) {
	var objects []types.ObjectIdentifier
	pages := s3.NewListObjectVersionsPaginator(b.api, &s3.ListObjectVersionsInput{Bucket: b.name, ExpectedBucketOwner: &b.Caller.ID})
	for len(objects) == 0 && pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, v := range page.Versions {
			objects = append(objects, types.ObjectIdentifier{Key: v.Key, VersionId: v.VersionId})
		}
		for _, m := range page.DeleteMarkers {
			objects = append(objects, types.ObjectIdentifier{Key: m.Key, VersionId: m.VersionId})
		}
	}
	return objects, nil
}
