package iam

import (
	"context"
	"path"

	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/service/iam"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/client"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Policy returns the type aws.IamPolicy, an inline policy of a role.
func Policy() resource.Type {
	return resource.Policy(func(c *resource.Call) resource.Document {
		return &policy{Call: c, api: iam.NewFromConfig(c.Config("iam")), role: new(path.Base(c.Text("role_arn"))), name: new(c.Text("policy_name"))}
	})
}

type policy struct {
	*resource.Call
	api        *iam.Client
	role, name *string
}

func (p *policy) Get(ctx context.Context) (string, error) {
	// Requests carry only the role's name, so they would reach its namesake in this account.
	// Every create and import begins here.
	if role, err := arn.Parse(p.Text("role_arn")); err == nil && role.AccountID != p.Caller.ID {
		return "", resource.Faultf(model.FaultValidation,
			"role_arn names account %.20s, and the credentials belong to %s; give the policy the provider_alias of its role", role.AccountID, p.Caller.ID)
	}
	out, err := p.api.GetRolePolicy(ctx, &iam.GetRolePolicyInput{RoleName: p.role, PolicyName: p.name})
	if err != nil {
		return "", err
	}
	return decode(out.PolicyDocument), nil
}

func (p *policy) Put(ctx context.Context, document string) error {
	_, err := p.api.PutRolePolicy(client.ExpectVisible(ctx), &iam.PutRolePolicyInput{RoleName: p.role, PolicyName: p.name, PolicyDocument: &document})
	return err
}

func (p *policy) Delete(ctx context.Context) error {
	_, err := p.api.DeleteRolePolicy(ctx, &iam.DeleteRolePolicyInput{RoleName: p.role, PolicyName: p.name})
	return err
}
