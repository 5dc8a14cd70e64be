// Package iam implements aws.IamRole and aws.IamPolicy (providers.md 2.5, 2.6).
//
// It must never know another service.
package iam

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/iam"
	"github.com/aws/aws-sdk-go-v2/service/iam/types"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/policydoc"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// Role returns the type aws.IamRole.
func Role() resource.Type {
	return resource.Type{Bind: func(c *resource.Call) resource.Object {
		return &role{Call: c, api: iam.NewFromConfig(c.Config("iam")), name: new(c.Text("role_name"))}
	}}
}

type role struct {
	*resource.Call
	api  *iam.Client
	name *string
}

var tagCodec = resource.TagCodec[types.Tag]{
	Make:  func(key, value *string) types.Tag { return types.Tag{Key: key, Value: value} },
	Split: func(t types.Tag) (*string, *string) { return t.Key, t.Value },
}

func (r *role) Create(ctx context.Context) (model.Outputs, error) {
	out, err := r.api.CreateRole(ctx, &iam.CreateRoleInput{
		RoleName: r.name, AssumeRolePolicyDocument: new(r.trustPolicy()), Description: new(r.Text("description")), Tags: tagCodec.List(r.Tags()),
	})
	if err != nil {
		return nil, err
	}
	return model.Outputs{"arn": aws.ToString(out.Role.Arn)}, nil
}

func (r *role) CheckOwner(ctx context.Context) error {
	_, tags, err := r.get(ctx)
	if err != nil {
		return err
	}
	return r.CheckMark(tags.Mark())
}

func (r *role) Read(ctx context.Context) (model.Observed, error) {
	live, tags, err := r.get(ctx)
	if err != nil {
		return nil, err
	}
	var trust any = decode(live.AssumeRolePolicyDocument)
	if policydoc.Equal(trust, r.trustPolicy()) {
		trust = r.Inputs["assume_role_policy"] // null if assumed_by gives the policy
	}
	return tags.Observe(model.Observed{"arn": aws.ToString(live.Arn), "description": aws.ToString(live.Description), "assume_role_policy": trust}), nil
}

func (r *role) Update(ctx context.Context) (model.Outputs, error) {
	live, tags, err := r.get(ctx)
	if err := cmp.Or(err, r.CheckWritable(tags)); err != nil {
		return nil, err
	}
	outputs := model.Outputs{"arn": aws.ToString(live.Arn)}
	// Both are always written: what IAM returns may be seconds old.
	if _, err := r.api.UpdateAssumeRolePolicy(ctx, &iam.UpdateAssumeRolePolicyInput{RoleName: r.name, PolicyDocument: new(r.trustPolicy())}); err != nil {
		return outputs, err
	}
	if _, err := r.api.UpdateRole(ctx, &iam.UpdateRoleInput{RoleName: r.name, Description: new(r.Text("description")), MaxSessionDuration: live.MaxSessionDuration}); err != nil {
		return outputs, err
	}
	return outputs, r.SyncTags(tags, func(keys []string) error {
		_, err := r.api.UntagRole(ctx, &iam.UntagRoleInput{RoleName: r.name, TagKeys: keys})
		return err
	}, func(tags resource.Tags) error {
		_, err := r.api.TagRole(ctx, &iam.TagRoleInput{RoleName: r.name, Tags: tagCodec.List(tags)})
		return err
	})
}

func (r *role) Delete(ctx context.Context) error {
	_, tags, err := r.get(ctx)
	if err := cmp.Or(err, r.CheckWritable(tags)); err != nil {
		return err
	}
	_, err = r.api.DeleteRole(ctx, &iam.DeleteRoleInput{RoleName: r.name})
	if resource.HasCode(err, "DeleteConflict") {
		model.FaultOf(err).Kind = model.FaultConflict // the retries have ruled out propagation
		return resource.Advise(err, "remove what is still attached to role '%s'%s", *r.name, r.attachments(ctx))
	}
	return err
}

// get returns the role with all its tags.
func (r *role) get(ctx context.Context) (*types.Role, resource.Tags, error) {
	out, err := r.api.GetRole(ctx, &iam.GetRoleInput{RoleName: r.name})
	if err != nil {
		return nil, nil, err
	}
	return out.Role, tagCodec.Tags(out.Role.Tags), nil
}

func (r *role) trustPolicy() string {
	if services := r.Inputs["assumed_by"]; services != nil {
		return policydoc.Trust(services)
	}
	return r.Text("assume_role_policy")
}

// attachments names, for a message, what blocks a delete. What cannot be listed is left out.
func (r *role) attachments(ctx context.Context) string {
	var names []string
	add := func(kind string, name *string) { names = append(names, fmt.Sprintf("%s %q", kind, aws.ToString(name))) }
	few := aws.Int32(5)
	if out, err := r.api.ListRolePolicies(ctx, &iam.ListRolePoliciesInput{RoleName: r.name, MaxItems: few}); err == nil {
		for _, name := range out.PolicyNames {
			add("inline policy", &name)
		}
	}
	if out, err := r.api.ListAttachedRolePolicies(ctx, &iam.ListAttachedRolePoliciesInput{RoleName: r.name, MaxItems: few}); err == nil {
		for _, policy := range out.AttachedPolicies {
			add("managed policy", policy.PolicyName)
		}
	}
	if out, err := r.api.ListInstanceProfilesForRole(ctx, &iam.ListInstanceProfilesForRoleInput{RoleName: r.name, MaxItems: few}); err == nil {
		for _, profile := range out.InstanceProfiles {
			add("instance profile", profile.InstanceProfileName)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return ": " + strings.Join(names, ", ")
}

// decode undoes the percent-encoding (RFC 3986) in which IAM returns a policy. Emulators may
// return plain JSON.
func decode(document *string) string {
	text := aws.ToString(document)
	decoded, err := url.PathUnescape(text)
	if err != nil || strings.Contains(text, `"`) {
		return text
	}
	return decoded
}
