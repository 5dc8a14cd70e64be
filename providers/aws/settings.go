package aws

import (
	"encoding/json"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Settings say which accounts a run reaches and how (providers.md 1.10). They hold no secret.
type Settings struct {
	// Account is the one of resources without a provider_alias.
	Account
	// Aliases are the other accounts, by name. An alias inherits the region and nothing else.
	Aliases map[string]Account `json:"aliases,omitempty"`
}

// Account is the way to one AWS account. Every field is optional.
type Account struct {
	// Region is used for types that have no region of their own.
	Region string `json:"region,omitempty"`
	// Profile names a profile of the shared configuration files. It needs ambient credentials.
	Profile string `json:"profile,omitempty"`
	// Endpoint is the URL of every service, for an emulator or a proxy.
	Endpoint string `json:"endpoint,omitempty"`
	// RoleARN is assumed with the credentials. A web identity token needs it.
	RoleARN string `json:"role_arn,omitempty"`
	// ExternalID is sent when the role is assumed with access keys or ambient credentials.
	ExternalID string `json:"external_id,omitempty"`
	// AllowedAccountIDs, unless empty, are the only accounts that the credentials may belong to.
	AllowedAccountIDs []string `json:"allowed_account_ids,omitempty"`
}

// The names under which model.Credentials.Retrieve gives an identity: access keys, or a web
// identity token. If it gives no value at all, the ambient identity is used where that is allowed.
const (
	AccessKeyID      = "AWS_ACCESS_KEY_ID"
	SecretAccessKey  = "AWS_SECRET_ACCESS_KEY"
	SessionToken     = "AWS_SESSION_TOKEN"
	WebIdentityToken = "AWS_WEB_IDENTITY_TOKEN"
)

// Values are the settings in the form that the engine hands to Open.
func (s Settings) Values() model.Settings {
	var values model.Settings
	text, _ := json.Marshal(s) // strings, and lists and maps of them, always encode and decode
	_ = json.Unmarshal(text, &values)
	return values
}
