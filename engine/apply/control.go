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

	outer    context.Context // ends when the run is told to end
	stopped  context.Context // ends when no further node may start
	stop     context.CancelCauseFunc
	calls    context.Context // what provider calls run in
	cutCalls context.CancelCauseFunc
	writes   context.Context // what state writes run in: it ends with the lock alone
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

// check asks the guard of the lock, and ends the run if the lock is lost. It costs no I/O.
func (ctl *control) check() error {
	if ctl.Lease.Check() != nil {
		return ctl.lose(ctl.leaseLost())
	}
	return nil
}

// loss is the error that first showed the lock to be lost; nil until then.
func (ctl *control) loss() error {
	ctl.mu.Lock()
	defer ctl.mu.Unlock()
	return ctl.lost
}

// errDrained cuts a call because the run stopped.
var errDrained = errors.New("the run stopped and the call did not finish in time")

// watch cuts calls when the lock is lost, at once, and when the run has been stopped
// for the drain grace.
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
	select { // a rollback may still be at work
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

// lose ends the run because it may not write any more (EX-28). It returns the error
// that showed it first.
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

// leaseLost is the guard's error with what follows from it (EX-38).
func (ctl *control) leaseLost() error {
	cause := ctl.Lease.Check()
	e := model.Errorf(model.LeaseLostError, model.ClassTransient,
		"the lock was lost in the middle of the run; nothing was rolled back, and what was not confirmed is recorded as being created; "+model.AdviceRefresh)
	e.Cause = cause
	return e
}
