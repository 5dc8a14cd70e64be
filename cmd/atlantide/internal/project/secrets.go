package project

import (
	"path/filepath"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/tomltext"
)

// Default file names.
const (
	defaultState = "atlantide.db"
	defaultKey   = "atlantide.key"
	defaultStore = "atlantide.secrets"
)

// Secrets are the project's secret settings (cli.md 2). Relative paths start at the working directory.
type Secrets struct {
	Key, Store string
	Provider   string   // the default secret provider; may be empty
	EnvAllow   []string // patterns of the variables that may be read
	SSM        SSM
}

// SSM holds the settings for AWS Parameter Store. Empty fields fall back on the AWS SDK's configuration.
type SSM struct{ Prefix, Region, Profile, Endpoint string }

// envSecretsKey is the variable that names an install key anywhere on this machine.
const envSecretsKey = "ATLANTIDE_SECRETS_KEY"

// Secrets returns the secret settings. By default key and store are next to the local database: state
// if not empty, else the project's. Key and Store are filled in even if there is an error.
func (p *Project) Secrets(state string, getenv func(string) string) (Secrets, error) {
	key, err := p.secretsPath("secrets_key", defaultKey, state, "name a key that lies elsewhere in "+envSecretsKey)
	if given := getenv(envSecretsKey); given != "" {
		key, err = p.displayPath(p.Abs(given)), nil
	}
	store, storeErr := p.secretsPath("secrets_store", defaultStore, state, "put the store into the project")
	s := Secrets{Key: key, Store: store}
	if err == nil {
		err = storeErr
	}
	if err != nil {
		return s, err
	}
	table, _ := p.settings.table("secrets")
	s.Provider, _ = table.text("provider")
	s.SSM = p.ssm(table)
	env, _ := table.table("env")
	allow, found := env["allow"]
	if !found {
		return s, nil
	}
	list, ok := allow.([]any)
	if !ok {
		return s, p.badAllow(allow)
	}
	for _, item := range list {
		pattern, ok := item.(string)
		if !ok {
			return s, p.badAllow(item)
		}
		s.EnvAllow = append(s.EnvAllow, pattern)
	}
	return s, nil
}

// secretsPath returns the path of the key or the store: as configured, else next to the local
// database. The path must be inside the project. Next to a database from --state, it must only not
// escape through a link.
func (p *Project) secretsPath(setting, otherwise, state, next string) (string, error) {
	if name, ok := p.settings.text(setting); ok && name != "" {
		path := p.fromRoot(name)
		return p.displayPath(path), p.checkInside(model.SecretsError, setting+" in "+p.File+":", path, next)
	}
	path := filepath.Join(p.secretsFolder(state), otherwise)
	if state == "" {
		if table, _ := p.settings.table("state"); table == nil {
			if err := p.CheckLocalState(); err != nil {
				return p.displayPath(path), err // this error names the actual cause
			}
		}
		return p.displayPath(path), p.checkInside(model.SecretsError, "the file of secrets", path, next)
	}
	return p.displayPath(path), p.CheckNoEscape(model.SecretsError, "the file of secrets", p.displayPath(path))
}

// ssm reads the Parameter Store settings, falling back on the top-level aws_* keys (cli.md 2).
func (p *Project) ssm(table section) SSM {
	setting := func(key string) string {
		if text, ok := table.text(key); ok {
			return text
		}
		text, _ := p.settings.text("aws_" + key)
		return text
	}
	prefix, _ := table.text("prefix")
	return SSM{Prefix: prefix, Region: setting("region"), Profile: setting("profile"), Endpoint: setting("endpoint")}
}

// badAllow returns the error for a malformed allow list. Access to variables is never guessed (SC-4).
func (p *Project) badAllow(v any) error {
	return model.Errorf(model.SecretsError, model.ClassUser, "[secrets.env] 'allow' in %s must be a list of patterns, as [\"APP_*\"], not %s", p.File, tomltext.TypeName(v))
}

// secretsFolder returns the folder of the local database, or the root if the backend is remote.
func (p *Project) secretsFolder(state string) string {
	if state != "" {
		return filepath.Dir(p.Abs(state))
	}
	table, _ := p.settings.table("state")
	if backend, ok := table.text("backend"); ok && backend != BackendLocal {
		return p.Root
	}
	return filepath.Dir(p.LocalState())
}

// displayPath returns a path for messages: relative if it is inside the project, else absolute.
func (p *Project) displayPath(path string) string {
	if rel, err := filepath.Rel(p.Root, path); err != nil || !filepath.IsLocal(rel) {
		return path
	}
	return p.shown(path)
}

// fromRoot makes a path from the project file absolute.
func (p *Project) fromRoot(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(p.Root, name)
}
