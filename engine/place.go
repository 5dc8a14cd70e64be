package engine

import (
	"cmp"
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Place is the state that a request works on: one partition of a store, the lock that
// guards it, and the secrets session that opens and seals its values.
type Place struct {
	Partition string
	Store     state.Store
	Locker    lease.Locker
	// Identities is set for a state that is an installation by itself, as on the command line. Its
	// first run gives it an id, which from then on replaces the Installation of a request's Owner.
	Identities state.Identities
	// Stacks lets refresh and import ask who else owns an object. If it is nil they can only warn.
	Stacks apply.Stacks
	// Secrets may be nil: then no handle resolves and nothing is sealed or opened. State
	// administration needs them only to move sealed values between partitions.
	Secrets Secrets
	// Label names the place in errors of state administration, without credentials (RF-28).
	Label string
}

// WithSecrets returns a copy of the place that uses the given session. A store and its lock
// outlive a run; a session does not.
func (p Place) WithSecrets(s Secrets) Place {
	p.Secrets = s
	return p
}

// Load reads the current state of the partition.
func (p Place) Load(ctx context.Context) (*state.Snapshot, error) {
	return p.Store.Load(ctx, p.Partition)
}

// recordedOwner returns the owner for provider calls that change nothing.
func recordedOwner(owner model.Owner, s *state.Snapshot) model.Owner {
	if s != nil {
		owner.Installation = cmp.Or(s.InstallationID, owner.Installation)
	}
	return owner
}

// ensureOwner returns the owner for provider calls that change resources. It runs under the lock,
// so that neither a concurrent first run nor a restore can change the installation id afterwards.
func (p Place) ensureOwner(ctx context.Context, owner model.Owner, fence model.Fence, newID func() string) (_ model.Owner, err error) {
	if p.Identities != nil {
		owner.Installation, err = p.Identities.EnsureInstallationID(ctx, p.Partition, fence, newID())
	}
	return owner, err
}
