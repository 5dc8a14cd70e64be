package services_test

import (
	"net/url"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
)

func TestTrustPolicy(t *testing.T) {
	c := newCloud(t)
	n := c.node("IamRole", values{"assumed_by": []any{"a+b", "c"}})
	same := `{"Version": "2012-10-17", "Statement": {"Sid": "", "Effect": "Allow", "Action": ["STS:AssumeRole"], "Principal": {"Service": ["c", "a+b"]}}}`
	edited := `{"Statement": []}`
	for live, want := range map[string]any{same: nil, edited: edited} {
		c.script("iam.GetRole", 1, awstest.Respond(200,
			"<R><GetRoleResult><Role><AssumeRolePolicyDocument>"+url.PathEscape(live)+"</AssumeRolePolicyDocument></Role></GetRoleResult></R>"))
		n.wantLive(values{"assume_role_policy": want, "description": ""})
	}
}

func TestInlinePolicy(t *testing.T) {
	c := newCloud(t)
	role := c.created("IamRole", values{"assumed_by": "ec2.amazonaws.com"})
	policy := func(account, action string) node {
		return c.node("IamPolicy", values{"role_arn": "arn:aws:iam::" + account + ":role/path/" + c.name, "policy_name": "p", "statements": allowing(action)})
	}
	c.wantFault(policy("999999999999", "s3:*").create(), model.FaultValidation, "names account 999999999999")

	own := policy(c.Account, "s3:*")
	c.script("iam.PutRolePolicy", 1, awstest.Fail(404, "NoSuchEntity", "not visible yet"))
	c.must(own.create())
	c.wantSent("GetRolePolicy PutRolePolicy PutRolePolicy")
	c.wantFault(role.delete(), model.FaultConflict, `inline policy "p"`)

	// Neither equal statements nor a write-ahead row alone prove ownership (D4).
	c.wantFault(policy(c.Account, "s3:*").create(), model.FaultAlreadyExists, "already exists")
	c.wantFault(policy(c.Account, "sqs:*").interrupted().create(), model.FaultAlreadyExists, "already exists")
	c.must(policy(c.Account, "sqs:*").interrupted().delete())
	own.wantLive(values{"statements": allowing("s3:*")})

	own.interrupted().Inputs["statements"] = allowing("sns:*") // edited between two tries
	c.must(own.create())
	own.wantLive(values{"statements": allowing("sns:*")})
}

func TestRoleThatExistsAndIsNotVisibleKeepsItsRow(t *testing.T) {
	c := newCloud(t)
	n := c.created("IamRole", values{"assumed_by": "ec2.amazonaws.com"}).interrupted()
	c.script("iam.GetRole", 0, awstest.Fail(404, "NoSuchEntity", ""))
	c.wantFault(n.create(), model.FaultPropagation, "CreateRole")
}
