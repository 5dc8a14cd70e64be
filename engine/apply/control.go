package apply

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// control owns the lifetime of a run: when nodes stop starting, when calls and writes are
// cancelled, and whether the lock is lost (GR-17, EX-28).
type control struct {
	*Run
	events *emitter

	outer    context.Context // the caller's context
	stopped  context.Context // ends when no further node may start
	stop     context.CancelCauseFunc
	calls    context.Context // the context of provider calls
	cutCalls context.CancelCauseFunc
	writes   context.Context // the context of state writes; only a lost lock cancels it early
	cut      context.CancelCauseFunc
	ended    chan struct{}

	mu   sync.Mutex
	lost error
}

// start makes the contexts of the run; end releases them.
func (ctl *control) start(ctx context.Context) {
	detached := context.WithoutCancel(ctx)
	ctl.outer, ctl.ended = ctx, make(chan struct{})
	ctl.stopped, ctl.stop = context.WithCancelCause(ctx)
	ctl.calls, ctl.cutCalls = context.WithCancelCause(detached)
	ctl.writes, ctl.cut = context.WithCancelCause(detached)
	go ctl.watch()
}

// check checks the lease, without I/O, and ends the run if the lock is lost.
func (ctl *control) check() error {
	if ctl.Lease.Check() != nil {
		return ctl.lose(ctl.leaseLost())
	}
	return nil
}

// loss returns the error that first showed the lock to be lost, or nil.
func (ctl *control) loss() error {
	ctl.mu.Lock()
	defer ctl.mu.Unlock()
	return ctl.lost
}

// errDrained is the cancellation cause of a call that outlasts DrainGrace.
var errDrained = errors.New("the run stopped and the call did not finish in time")

// watch cancels provider calls as soon as the lock is lost, or DrainGrace after the run stops.
func (ctl *control) watch() {
	select {
	case <-ctl.ended:
		return
	case <-ctl.Lease.Lost():
		_ = ctl.lose(ctl.leaseLost())
		return
	case <-ctl.stopped.Done():
	}
	grace := time.NewTimer(ctl.DrainGrace)
	defer grace.Stop()
	select {
	case <-ctl.ended:
		return
	case <-ctl.Lease.Lost():
		_ = ctl.lose(ctl.leaseLost())
		return
	case <-grace.C:
		ctl.cutCalls(errDrained)
	}
	select { // a rollback may still be running
	case <-ctl.ended:
	case <-ctl.Lease.Lost():
		_ = ctl.lose(ctl.leaseLost())
	}
}

func (ctl *control) end() {
	close(ctl.ended)
	ctl.stop(nil)
	ctl.cutCalls(nil)
	ctl.cut(nil)
}

// lose ends the run because it has lost the right to write (EX-28). It returns the first error that
// it was called with.
func (ctl *control) lose(err error) error {
	ctl.mu.Lock()
	first := ctl.lost == nil
	if first {
		ctl.lost = err
	}
	err = ctl.lost
	ctl.mu.Unlock()
	if first {
		ctl.events.emit(Event{Phase: lease.EventLost, Detail: map[string]any{"owner": ctl.Lease.Fence().Holder, "reason": err.Error()}})
	}
	ctl.stop(err)
	ctl.cutCalls(err)
	ctl.cut(err)
	return err
}

// leaseLost wraps the lease's error in a LeaseLostError that explains the consequences (EX-38).
func (ctl *control) leaseLost() error {
	cause := ctl.Lease.Check()
	e := model.Errorf(model.LeaseLostError, model.ClassTransient,
		"the lock was lost in the middle of the run; nothing was rolled back, and what was not confirmed is recorded as being created; "+model.AdviceRefresh)
	e.Cause = cause
	return e
}
