// Package sts implements aws.AwsCallerIdentity (providers.md 2.24).
//
// It must never know another service.
package sts

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/resource"
)

// CallerIdentity returns the type aws.AwsCallerIdentity. It makes no request: the run has asked
// when it signed in.
func CallerIdentity() resource.Type {
	return resource.DataSource(func(_ context.Context, c *resource.Call) (model.Outputs, error) {
		return model.Outputs{"account_id": c.Caller.ID, "arn": c.Caller.CallerARN, "user_id": c.Caller.UserID}, nil
	})
}
