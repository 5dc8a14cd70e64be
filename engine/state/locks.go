package state

import (
	"context"
	"fmt"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// The command line uses a single partition with the same id in every store, so that sealed values can still be opened
// after the state moves to another store (ST-17, ST-19, SC-11).
const (
	CommandLinePartition = "89b54df4-6e70-55f4-bf18-7fceb3008ef4"
	// CommandLineInstallation distinguishes that partition from those of operators. It is not used as a resource owner;
	// see Identities.
	CommandLineInstallation = "command-line"
)

// Locks is a partition lock kept in the store itself, for callers that have no external lock. It expires unless it is
// renewed. Renewal never changes the fence.
type Locks interface {
	// TakeLock locks the partition for holder, for ttl by the store's clock, under a new epoch that fences all earlier
	// holders. If another holder's lock has not expired, it changes nothing and returns a LockError with that holder
	// and the remaining time. The same holder may call it again, for example after a lost response.
	TakeLock(ctx context.Context, partition, holder string, ttl time.Duration) (model.Fence, error)
	// RenewLock extends the lock to ttl from now. A FencedWriteError means that the lock is lost; after any other error
	// it may still be held.
	RenewLock(ctx context.Context, partition string, fence model.Fence, ttl time.Duration) error
	// ClearHolder releases the lock if fence still holds it (LS-10).
	ClearHolder(ctx context.Context, partition string, fence model.Fence) error
	// Holds lists the locks on the partition, including expired ones (LS-21).
	Holds(ctx context.Context, partition string) ([]Hold, error)
	// BreakLock fences holder with a new epoch and leaves the partition unlocked (LS-11). It reports whether holder had
	// the lock, and never breaks another holder's.
	BreakLock(ctx context.Context, partition, holder string) (held bool, err error)
}

// Hold is a lock as it is recorded.
type Hold struct {
	Node   string // what is locked; "" = the whole partition
	Holder string
	Epoch  int64
	// Expires is true if the store expires the hold. It is false if the hold mirrors an external lock.
	Expires   bool
	Remaining time.Duration // time until expiry; zero or negative once expired
}

// Expired reports whether the hold has expired.
func (h Hold) Expired() bool { return h.Expires && h.Remaining <= 0 }

// Held returns the LockError for an attempt to take the lock while h exists.
func (h Hold) Held() error {
	until := "it does not end by itself"
	switch {
	case h.Expires && h.Remaining > 0:
		until = fmt.Sprintf("it ends in %s unless it is renewed", h.Remaining.Round(time.Second))
	case h.Expires:
		until = "it has ended and may be taken in a moment"
	}
	what := "the state"
	if h.Node != "" {
		what = fmt.Sprintf("node %+.80q", h.Node)
	}
	return model.Errorf(model.LockError, model.ClassTransient, "%s is locked by '%.120s': %s; wait for it, or break it with `atlantide state unlock` when that run is dead", what, h.Holder, until)
}

// Statuses of a check (RF-27).
const (
	CheckOK   = "ok"
	CheckWarn = "warn"
	CheckFail = "fail"
	CheckSkip = "skip"
)

// Check is the result of one health check.
type Check struct {
	Name   string
	Status string
	Detail string
}
