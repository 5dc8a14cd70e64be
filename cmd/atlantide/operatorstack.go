package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// joinOperator reopens the store as the installation of the target's Stack and sets up its lock.
// That lock lies on the partition, where the operator claims each Lease that it takes, so the two
// exclude each other without the command line reaching the cluster.
func (o *stateOpener) joinOperator(ctx context.Context, p *project.Project, t *target, wait time.Duration, messages terminal.Screen) error {
	times, err := lease.TimesOf(t.settings.LockTTL, t.settings.LockRenew)
	if err != nil {
		return err
	}
	closePrevious := t.close
	if err := o.openStore(ctx, p, t, messages); err != nil {
		return err
	}
	closePrevious()
	t.Locker = o.waiting(&lease.StoreLocker{Records: t.store, Partition: t.Partition, Times: times}, wait)
	return nil
}

// operatorOnly returns the providers whose resources cannot be read from here: the files of a
// Stack are on the operator's volume, and its random values exist in its state alone.
func (t *target) operatorOnly() []string {
	if t.stack == nil {
		return nil
	}
	return []string{"local", "random"}
}

// restrict keeps the providers of operatorOnly from being opened.
func (t *target) restrict(access apply.Access) apply.Access {
	return func(ctx context.Context, provider string) (model.Settings, model.Credentials, error) {
		if slices.Contains(t.operatorOnly(), provider) {
			return nil, model.Credentials{}, model.Errorf(model.ProviderError, model.ClassUser, "only the operator reaches its resources; let the Stack create them")
		}
		return access(ctx, provider)
	}
}

// secretSession is newSecretSession for a target that may be a Stack.
func (t *target) secretSession(ctx context.Context, p *project.Project) (*secrets.Session, error) {
	if t.stack == nil {
		return newSecretSession(p, t.database)
	}
	settings, err := p.Secrets(t.database, os.Getenv)
	if err != nil {
		return nil, err
	}
	key := operatorKey{file: secrets.KeyFile{Path: settings.Key}}
	if keys, ok := t.store.(state.SealingKeys); ok {
		if key.id, err = keys.SealingKey(ctx); err != nil {
			return nil, err
		}
	}
	return secretSessionWith(settings, key, t.Partition)
}

// operatorKey is a key file that must hold the operator's sealing key: the operator could not
// open what another key seals. It is read only when a value needs it.
type operatorKey struct {
	file secrets.KeyFile
	id   string
}

// Load implements secrets.Keys.
func (k operatorKey) Load() (*secrets.Keyring, error) {
	ring, err := k.file.Load()
	if errors.Is(err, fs.ErrNotExist) || err == nil && !slices.Contains(ring.IDs(), k.id) {
		return nil, model.Errorf(model.SecretsError, model.ClassUser,
			"this needs the operator's sealing key, which has the id %+.40q; name a file with it in ATLANTIDE_SECRETS_KEY", k.id)
	}
	return ring, err
}

// Make implements secrets.Keys; it never makes a key.
func (k operatorKey) Make() (*secrets.Keyring, error) { return k.Load() }
