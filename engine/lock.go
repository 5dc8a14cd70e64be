package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// withLock runs work under the lock; the engine takes locks nowhere else. It emits events for
// acquisition, renewals, loss and a failed release (EX-39). It always releases the lock, unless a
// provider call may still be in flight (LS-10).
func (e *Engine) withLock(ctx context.Context, locker lease.Locker, events func(apply.Event), work func(h *heldLock) error) error {
	handle, err := locker.Acquire(ctx)
	if err != nil {
		return err
	}
	h := &heldLock{Handle: handle, dispatcher: e.newDispatcher(events), inFlight: true} // until the work has returned
	defer func() {
		if h.inFlight {
			h.Abandon()
		}
	}()
	h.dispatcher.emitLock(h, lease.EventAcquire, map[string]any{"owner": h.Fence().Holder})
	h.dispatcher.watchRenewals(handle)
	err = work(h)
	if lost := h.loss(); lost != nil { // the dispatcher drops the event if work already emitted it
		h.dispatcher.emitLock(h, lease.EventLost, map[string]any{"owner": h.Fence().Holder, "reason": lost.Error()})
	}
	if h.inFlight = h.abandoned; h.inFlight {
		return err
	}
	return h.release(ctx, err)
}

// underLock takes the lock, loads the state and calls work with it.
func (e *Engine) underLock(ctx context.Context, at Place, work func(h *heldLock, current *state.Snapshot) error) error {
	return e.withLock(ctx, at.Locker, nil, func(h *heldLock) error {
		current, err := at.Load(ctx)
		if err != nil {
			return err
		}
		return work(h, current)
	})
}

// heldLock is an acquired lock, for the duration of withLock.
type heldLock struct {
	lease.Handle
	dispatcher *dispatcher
	refused    error // a fenced write, which may reveal the loss before the lease does
	abandoned  bool  // the work left a call that may still be in flight
	inFlight   bool
}

// fenced returns err, and remembers it if it shows that another run holds the lock.
func (h *heldLock) fenced(err error) error {
	if model.IsKind(err, model.FencedWriteError) {
		h.refused = err
	}
	return err
}

// loss returns the reason why the lock was lost, or nil if it is held.
func (h *heldLock) loss() error {
	if err := h.Check(); err != nil {
		return err
	}
	return h.refused
}

// releaseTimeout limits the release of a lock. An unreleased lock expires.
const releaseTimeout = 15 * time.Second

// release releases the lock and returns err. A failed release is attached to err but never turns a
// success into a failure, because the lock expires anyway.
func (h *heldLock) release(ctx context.Context, err error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
	defer cancel()
	released := h.Release(ctx)
	if released == nil {
		return err
	}
	h.dispatcher.emitLock(h, lease.EventRelease, map[string]any{"error": released.Error()})
	var typed *model.Error
	if !errors.As(err, &typed) {
		return err
	}
	joined := *typed
	joined.AlsoFailed = append(slices.Clone(typed.AlsoFailed), model.Errorf(model.LockError, model.ClassTransient,
		"the lock could not be released and lapses by itself: %w", released))
	return &joined
}
