package lease

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Records is the lock API of a state store. Every acquisition gets a new, larger epoch, which renewals do not change.
type Records interface {
	TakeLock(ctx context.Context, partition, holder string, ttl time.Duration) (model.Fence, error)
	// RenewLock returns a FencedWriteError if the lock is lost. After any other error it may still be held.
	RenewLock(ctx context.Context, partition string, fence model.Fence, ttl time.Duration) error
	ClearHolder(ctx context.Context, partition string, fence model.Fence) error
}

// StoreLocker is a Locker backed by the partition's state store, as used by the command line. It is safe for concurrent use,
// including by several processes.
type StoreLocker struct {
	Records   Records
	Partition string
	Times     Times
	Owner     func() string // names an acquisition; nil = NewOwner

	Now  func() time.Time // monotonic; nil = time.Now
	Wall func() time.Time // wall clock; nil = time.Now without its monotonic reading
}

// Acquire implements Locker.
func (l *StoreLocker) Acquire(ctx context.Context) (Handle, error) {
	owner := l.owner()
	h, err := l.take(ctx, owner)
	if err != nil && model.ClassOf(err) == model.ClassTransient && !model.IsKind(err, model.LockError) && ctx.Err() == nil {
		h, err = l.take(ctx, owner) // its answer may have been lost
	}
	if err != nil {
		return nil, err
	}
	if err := h.Check(); err != nil { // acquiring took longer than the lock lasts
		return nil, errors.Join(err, l.Records.ClearHolder(ctx, l.Partition, h.Fence()))
	}
	h.Start()
	return h, nil
}

func (l *StoreLocker) take(ctx context.Context, owner string) (*storedHandle, error) {
	clock := storedClock{now: l.Now, wall: l.Wall}
	asked := MomentOf(clock)
	fence, err := l.Records.TakeLock(ctx, l.Partition, owner, l.Times.TTL)
	if err != nil {
		return nil, err
	}
	return &storedHandle{lock: l, Keeper: NewKeeper(KeeperConfig{
		Fence: fence, Times: l.Times, Clock: clock,
		Renew: func(ctx context.Context, _ time.Time) error { return l.renew(ctx, fence) },
		Text: func(why string) string {
			return "the lock was lost: " + why + "; the run stops, nothing is rolled back: run a refresh, then plan again"
		},
	}, asked)}, nil
}

func (l *StoreLocker) renew(ctx context.Context, fence model.Fence) error {
	err := l.Records.RenewLock(ctx, l.Partition, fence, l.Times.TTL)
	if model.IsKind(err, model.FencedWriteError) {
		return GoneError("another run took it, or it was broken")
	}
	return err
}

func (l *StoreLocker) owner() string {
	if l.Owner != nil {
		return l.Owner()
	}
	return NewOwner()
}

// storedClock is the system clock with optional overrides of Now and Wall.
type storedClock struct {
	systemClock
	now, wall func() time.Time
}

func (c storedClock) Now() time.Time {
	if c.now != nil {
		return c.now()
	}
	return c.systemClock.Now()
}

func (c storedClock) Wall() time.Time {
	if c.wall != nil {
		return c.wall()
	}
	return c.systemClock.Wall()
}

// NewOwner returns a holder name that is unique per acquisition, not per process: "{host}-{pid}-{12 hex}" (ST-12).
func NewOwner() string {
	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}
	return fmt.Sprintf("%s-%d-%s", host, os.Getpid(), uuid.NewString()[24:])
}

// storedHandle is a held lock.
type storedHandle struct {
	*Keeper
	lock *StoreLocker
	end  sync.Once
}

var (
	_ Handle     = (*storedHandle)(nil)
	_ Observable = (*storedHandle)(nil)
)

// Release implements Handle (LS-10).
func (h *storedHandle) Release(ctx context.Context) (err error) {
	h.end.Do(func() {
		lost := h.End("it was given back")
		// Clear even a lost lock, so that the next holder need not wait. This is a no-op if another run has taken it.
		if err = h.lock.Records.ClearHolder(ctx, h.lock.Partition, h.Fence()); lost {
			err = nil
		}
	})
	return err
}

// Abandon implements Handle. The lock is left to expire.
func (h *storedHandle) Abandon() { h.end.Do(func() { h.End("it was abandoned") }) }
