// Package lease defines the lock contract: how a run acquires the right to write a partition, how it learns that it has
// lost that right, and the guard checked before every provider call.
//
// It must never know how a lock is stored. The operator uses a Kubernetes Lease with an epoch from Postgres
// (controllers/internal/lease).
package lease

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Locker acquires the lock of one partition. If the lock is held, Acquire changes nothing and returns a LockError that
// names the holder.
type Locker interface {
	Acquire(ctx context.Context) (Handle, error)
}

// Handle is a held lock. It renews itself until it is released or lost.
type Handle interface {
	// Fence returns the token that every state write of this run must carry.
	Fence() model.Fence
	// Check is the guard. It returns nil while the run may act, and a LeaseLostError ever after (ST-14). It does no
	// I/O.
	Check() error
	// Lost is closed when Check starts to fail.
	Lost() <-chan struct{}
	// Release releases the lock. It must be called only when no provider call is in flight (LS-10). If the lock was
	// lost, it stops renewing and returns nil.
	Release(ctx context.Context) error
	// Abandon stops renewing and lets the lock expire. Use it if a call may still be in flight.
	Abandon()
}

// Phases of the lock events that a run emits (EX-39).
const (
	EventAcquire = "lease_acquire"
	EventRenew   = "lease_renew"
	EventLost    = "lease_lost"
	EventRelease = "lease_release" // emitted if the release failed
)

// Observable is a Handle that reports its renewals (EX-39). The sink is called on the renewal goroutine and must not
// block. A panic in it is ignored.
type Observable interface {
	Observe(sink func(Renewal))
}

// Renewal is the result of one renewal attempt. Err is nil on success.
type Renewal struct{ Err error }

// Successor is a Handle that knows the previous holder. TookOver returns the holder whose lock expired without being
// released, or "" if the lock was free (LS-17).
type Successor interface {
	TookOver() (holder string)
}
