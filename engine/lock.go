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

// withLock does work under a lock and is the only way to one: it tells that the lock was
// taken, of its renewals, of its loss and of a release that failed (EX-39), and gives it
// back whatever happens, unless a call may still be in flight (LS-10).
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
	if lost := h.loss(); lost != nil { // the narrator drops it if the work has reported it already
		h.dispatcher.emitLock(h, lease.EventLost, map[string]any{"owner": h.Fence().Holder, "reason": lost.Error()})
	}
	if h.inFlight = h.abandoned; h.inFlight {
		return err
	}
	return h.release(ctx, err)
}

// underLock does work with the state of a place as it is under its lock.
func (e *Engine) underLock(ctx context.Context, at Place, work func(h *heldLock, current *state.Snapshot) error) error {
	return e.withLock(ctx, at.Locker, nil, func(h *heldLock) error {
		current, err := at.Load(ctx)
		if err != nil {
			return err
		}
		return work(h, current)
	})
}

// heldLock is a lock while work is done under it.
type heldLock struct {
	lease.Handle
	dispatcher *dispatcher
	refused    error // by the fence of the store, before the guard knew of the loss
	abandoned  bool  // the work left a call that may still be in flight
	inFlight   bool
}

// fenced notes a write that the fence refused: the lock is another's.
func (h *heldLock) fenced(err error) error {
	if model.IsKind(err, model.FencedWriteError) {
		h.refused = err
	}
	return err
}

// loss is why the lock is lost; nil while it is not.
func (h *heldLock) loss() error {
	if err := h.Check(); err != nil {
		return err
	}
	return h.refused
}

// releaseTimeout bounds the release of a lock; what is not released lapses.
const releaseTimeout = 15 * time.Second

// release gives the lock back. A release that fails goes with the error of the work and never
// replaces a result, for the lock ends by itself.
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
