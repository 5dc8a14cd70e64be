package engine

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Place is the state that a request works on: one partition of a store, the lock that
// guards it, and the secrets session that opens and seals its values.
type Place struct {
	Partition string
	Store     state.Store
	Locker    lease.Locker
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
