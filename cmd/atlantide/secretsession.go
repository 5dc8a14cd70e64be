package main

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/providers/aws/ssm"
)

// newSecretSession gives one run access to the project's secrets. database is the path from --state,
// if any; key and store are next to it by default. It does not create a key.
func newSecretSession(p *project.Project, database string) (*secrets.Session, error) {
	settings, err := p.Secrets(database, os.Getenv)
	if err != nil {
		return nil, err
	}
	return secretSessionWith(settings, secrets.KeyFile{Path: settings.Key}, state.CommandLinePartition)
}

func secretSessionWith(settings project.Secrets, keys secrets.Keys, partition string) (*secrets.Session, error) {
	providers, err := secretProviders(settings)
	if err != nil {
		return nil, err
	}
	registry, err := secrets.NewRegistry(settings.Provider, providers...)
	if err != nil {
		return nil, err
	}
	return secrets.NewSession(secrets.Options{Registry: registry, Keys: keys, Partition: partition}), nil
}

// secretProviders returns the keyfile and env providers, and ssm if it is selected. AWS is not
// contacted until a secret is resolved (SC-6).
func secretProviders(s project.Secrets) ([]secrets.Provider, error) {
	env, err := secrets.NewEnv(s.EnvAllow, os.LookupEnv)
	if err != nil {
		return nil, err
	}
	available := []secrets.Provider{keyfile(s), env}
	switch s.Provider {
	case "", secrets.KeyfileName, secrets.EnvName:
		return available, nil
	case ssm.Name:
		parameterStore, err := ssm.FromOptions(ssm.Options(s.SSM))
		return append(available, parameterStore), err
	}
	return nil, model.Errorf(model.SecretsError, model.ClassUser, "there is no secret provider '%s'; known: %s, %s, %s",
		sourcetree.Shown(s.Provider), secrets.EnvName, secrets.KeyfileName, ssm.Name)
}

func keyfile(s project.Secrets) *secrets.Keyfile {
	return &secrets.Keyfile{Path: s.Store, Keys: secrets.KeyFile{Path: s.Key}}
}

// requireInstallKey fails if the state needs the install key and it is missing. A run would generate a
// new key, which cannot unseal the existing values (cli.md 13).
func requireInstallKey(s *secrets.Session, recorded *state.Snapshot) error {
	if !needsInstallKey(recorded) {
		return nil
	}
	_, err := s.Digest("", "")
	return err
}

// verifyInstallKey unseals every sealed value, to detect a key that exists but is the wrong one.
func verifyInstallKey(s *secrets.Session, recorded *state.Snapshot) error {
	for _, row := range recorded.RowsAndPending() {
		for _, field := range slices.Sorted(maps.Keys(row.Outputs)) {
			if _, err := s.Unseal(row.Outputs[field], row.RowUID, field); err != nil {
				return fmt.Errorf("%s: %w", row.ID, err)
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(recorded.Outputs)) {
		if _, err := s.Unseal(recorded.Outputs[key].Value, key, ""); err != nil {
			return err
		}
	}
	return nil
}

// needsInstallKey reports whether a state holds a sealed value or a keyed digest.
func needsInstallKey(s *state.Snapshot) bool {
	for _, row := range s.RowsAndPending() {
		if len(row.SecretDigests) > 0 || model.HoldsSealed(row.Outputs) {
			return true
		}
	}
	for _, out := range s.Outputs {
		if model.HoldsSealed(out.Value) {
			return true
		}
	}
	return false
}
