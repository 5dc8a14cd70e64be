package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/ssocreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/smithy-go/logging"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	provider "github.com/atlantide-org/atlantide-operator/providers/aws"
)

// baseConfig returns the configuration with the identity that a run starts from. Unless that is
// the ambient one, neither the environment nor a file is read.
func (p *Pool) baseConfig(ctx context.Context, login Login, values map[string]string) (aws.Config, error) {
	settings := login.Settings
	base := aws.Config{Region: settings.Region, HTTPClient: p.options.HTTPClient}
	if settings.Endpoint != "" {
		base.BaseEndpoint = &settings.Endpoint
	}
	switch {
	case values[provider.WebIdentityToken] != "":
		if settings.RoleARN == "" {
			return base, missingCredentials("a web identity token needs the ARN of a role to assume")
		}
	case values[provider.AccessKeyID] != "" && values[provider.SecretAccessKey] != "":
		// Keys are read once per run: new ones could belong to an account that was not checked.
		base.Credentials = credentials.NewStaticCredentialsProvider(values[provider.AccessKeyID], values[provider.SecretAccessKey], values[provider.SessionToken])
	case len(values) > 0:
		return base, missingCredentials("the credentials need both %s and %s", provider.AccessKeyID, provider.SecretAccessKey)
	case login.Credentials.Ambient:
		return p.ambientConfig(ctx, settings)
	default:
		return base, missingCredentials("no credentials are given, and those of the process may not be used")
	}
	return base, nil
}

// ambientConfig follows the SDK's chain: variables, profile, web identity, container, instance.
func (p *Pool) ambientConfig(ctx context.Context, settings provider.Account) (aws.Config, error) {
	loaded, err := config.LoadDefaultConfig(ctx,
		config.WithRegion(settings.Region), config.WithDefaultRegion(defaultRegion), config.WithSharedConfigProfile(settings.Profile),
		config.WithBaseEndpoint(settings.Endpoint), config.WithHTTPClient(p.options.HTTPClient), config.WithLogger(logging.Nop{}))
	if err != nil {
		return loaded, missingCredentials("the AWS configuration cannot be used: %v; correct it or choose another profile", err)
	}
	chain := loaded.Credentials
	loaded.Credentials = aws.CredentialsProviderFunc(func(ctx context.Context) (aws.Credentials, error) {
		found, err := chain.Retrieve(ctx)
		if err != nil && ctx.Err() == nil {
			err = ambientFault(err)
		}
		return found, err
	})
	return loaded, nil
}

// ambientFault explains why the SDK's chain gave no credentials.
func ambientFault(err error) error {
	fault := faultOf("signing in", err)
	switch {
	case errors.As(err, new(*processcreds.ProviderError)): // its text quotes the output, keys included
		return missingCredentials("the credential_process of the profile failed; run it by hand to see why")
	case errors.As(err, new(*ssocreds.InvalidTokenError)):
		return &model.Fault{Kind: model.FaultCredentialsExpired, Message: "the SSO session has expired; run 'aws sso login'"}
	case fault.Code != "":
		return fault
	}
	return missingCredentials("no AWS credentials were found; set AWS_PROFILE, or %s and %s (last tried: %v)",
		provider.AccessKeyID, provider.SecretAccessKey, err)
}

// assumeRole returns the credentials of the login's role, which renew themselves before they expire.
func assumeRole(api *sts.Client, login Login, values map[string]string) aws.CredentialsProvider {
	role, name := login.Settings.RoleARN, sessionName(login.Owner)
	var source aws.CredentialsProvider = stscreds.NewAssumeRoleProvider(api, role, func(o *stscreds.AssumeRoleOptions) {
		o.RoleSessionName, o.Duration = name, time.Hour
		if login.Settings.ExternalID != "" {
			o.ExternalID = &login.Settings.ExternalID
		}
	})
	if values[provider.WebIdentityToken] != "" {
		tokens := &identityTokens{login: login, first: values[provider.WebIdentityToken]}
		source = stscreds.NewWebIdentityRoleProvider(api, role, tokens, func(o *stscreds.WebIdentityRoleOptions) { o.RoleSessionName = name })
	}
	return aws.NewCredentialsCache(source, func(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = 5 * time.Minute })
}

// sessionName shows the owner in CloudTrail. AWS allows 64 characters.
func sessionName(owner model.Owner) string {
	return fmt.Sprintf("%.64s", "atlantide@"+cmp.Or(owner.Namespace, owner.Installation)+"."+owner.Partition)
}

// identityTokens gives the token that the run started with, then a new one for each renewal. The
// credentials cache calls it from one goroutine at a time.
type identityTokens struct {
	login Login
	first string
}

func (t *identityTokens) GetIdentityToken() ([]byte, error) {
	if token := t.first; token != "" {
		t.first = ""
		return []byte(token), nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute) // the SDK hands no context in
	defer cancel()
	values, err := t.login.retrieve(ctx)
	if err != nil {
		return nil, &model.Fault{Kind: model.FaultCredentialsExpired, Message: "the web identity token could not be renewed: " + err.Error()}
	}
	return []byte(values[provider.WebIdentityToken]), nil
}

func (l Login) retrieve(ctx context.Context) (map[string]string, error) {
	if l.Credentials.Retrieve == nil {
		return nil, nil
	}
	return l.Credentials.Retrieve(ctx, l.Alias)
}

func missingCredentials(format string, args ...any) error {
	return &model.Fault{Kind: model.FaultCredentialsMissing, Message: fmt.Sprintf(format, args...)}
}
