package main

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	awsschema "github.com/atlantide-org/atlantide-operator/providers/aws/schema"
)

// providerFlags are the flags of every command that calls providers.
type providerFlags struct{ region string }

func (f *providerFlags) register(cmd *cobra.Command) {
	cmd.Flags().Var(nonEmptyValue{&f.region}, "region", "the AWS `REGION` of types that have none of their own (default aws_region of "+project.FileName+")")
}

// access gives each provider its settings from the project file and the flags, and lets it use
// the credentials of whoever runs the command.
func (f *providerFlags) access(p *project.Project) apply.Access {
	awsSettings := p.AWS()
	awsSettings.Region = cmp.Or(f.region, awsSettings.Region)
	settings := map[string]model.Settings{awsschema.Name: awsSettings.Values()}
	return func(_ context.Context, provider string) (model.Settings, model.Credentials, error) {
		return settings[provider], model.Credentials{Ambient: true}, nil
	}
}
