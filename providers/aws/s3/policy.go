package s3

import (
	"context"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/client"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// BucketPolicy returns the type aws.S3BucketPolicy.
func (s *Service) BucketPolicy() resource.Type {
	return resource.Policy(func(c *resource.Call) resource.Document { return policy{s.target(c)} })
}

type policy struct{ *target }

func (p policy) Get(ctx context.Context) (string, error) {
	if err := p.locate(ctx); err != nil {
		return "", err
	}
	out, err := p.api.GetBucketPolicy(ctx, &s3.GetBucketPolicyInput{Bucket: p.name})
	if err != nil {
		return "", err
	}
	return aws.ToString(out.Policy), nil
}

func (p policy) Put(ctx context.Context, document string) error {
	ctx = client.ExpectVisible(ctx)
	if err := p.locate(ctx); err != nil {
		return err
	}
	_, err := p.api.PutBucketPolicy(ctx, &s3.PutBucketPolicyInput{Bucket: p.name, Policy: &document})
	if resource.Is(err, model.FaultAccessDenied) {
		return resource.Advise(err, "S3 also answers so if a statement is public and the bucket or the account blocks public access")
	}
	return err
}

func (p policy) Delete(ctx context.Context) error {
	if err := p.locate(ctx); err != nil {
		return err
	}
	_, err := p.api.DeleteBucketPolicy(ctx, &s3.DeleteBucketPolicyInput{Bucket: p.name})
	return err
}
