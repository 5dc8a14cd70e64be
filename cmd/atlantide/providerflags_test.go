package main

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws"
)

const awsProject = `aws_region = "eu-north-1"
aws_profile = "dev"
aws_endpoint = "http://localhost:4566"

[aws]
role_arn = "arn:aws:iam::111111111111:role/deploy"
external_id = "one"
allowed_account_ids = ["111111111111"]

[aws.aliases.dns]
profile = "dns"

[profile.prod.aws]
allowed_account_ids = ["022222222222"]

[profile.prod.aws.aliases.dns]
region = "us-east-1"
endpoint = "https://proxy.example"
`

func TestProviderAccess(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	write(t, project.FileName, awsProject)
	settings := func(region, account string, dns aws.Account) model.Settings {
		return aws.Settings{
			Account: aws.Account{
				Region: region, Profile: "dev", Endpoint: "http://localhost:4566",
				RoleARN: "arn:aws:iam::111111111111:role/deploy", ExternalID: "one", AllowedAccountIDs: []string{account},
			},
			Aliases: map[string]aws.Account{"dns": dns},
		}.Values()
	}
	for _, c := range []struct {
		reason, provider, profile, region string
		want                              model.Settings
	}{
		{"an alias has only its own keys", "aws", "", "", settings("eu-north-1", "111111111111", aws.Account{Profile: "dns"})},
		{"--region overrides the file", "aws", "", "eu-west-1", settings("eu-west-1", "111111111111", aws.Account{Profile: "dns"})},
		{
			"a profile replaces lists and merges aliases", "aws", "prod", "",
			settings("eu-north-1", "022222222222", aws.Account{Profile: "dns", Region: "us-east-1", Endpoint: "https://proxy.example"}),
		},
		{"other providers get no AWS settings", "local", "", "eu-west-1", nil},
	} {
		t.Run(c.reason, func(t *testing.T) {
			p, err := project.Open(dir, c.profile)
			if err != nil {
				t.Fatal(err)
			}
			flags := providerFlags{region: c.region}
			got, credentials, err := flags.access(p)(t.Context(), c.provider)
			if err != nil || !credentials.Ambient {
				t.Fatalf("ambient credentials: %t, error: %v", credentials.Ambient, err)
			}
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
