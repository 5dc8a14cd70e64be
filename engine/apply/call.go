package apply

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// caller is the only way from a run to a provider. It passes the gate before each call, bounds
// the call, and types what comes back.
type caller struct {
	*Run
	plan      *plan.Plan
	events    *emitter
	control   *control
	ledger    *ledger
	resolver  *resolver
	journal   *journal
	addresses *addresses
	sessions  *sessions
}

// Whether the write right before a call, with nothing in between, has proved the right to
// it.
const (
	writtenAhead    = true
	notWrittenAhead = false
)

// errNodeTimeout cuts the work of a node that takes too long.
var errNodeTimeout = errors.New("node timeout")

// changing is an operation that changes the world.
type changing func(p model.Operations, ctx context.Context, r *model.Request) (model.Outputs, error)

// deleting is a delete as a changing operation.
//
//nolint:revive // the provider comes first, as in the expression of a method
func deleting(p model.Operations, ctx context.Context, r *model.Request) (model.Outputs, error) {
	return nil, p.Delete(ctx, r)
}

// mutate makes one changing call, with the guard right before it (EX-18), and in it: the
// provider may wait as well. What comes back can be stored; outputs beside an error are
// partial.
func (cl *caller) mutate(ctx context.Context, op string, row *state.Row, proved bool, request *model.Request, call changing) (model.Outputs, error) {
	operations, err := cl.sessions.route(ctx, op, row, request)
	if err != nil {
		return nil, failed(err, op, row)
	}
	if err := cl.checkFence(proved); err != nil {
		return nil, err
	}
	ctx, cancel := cl.sessions.deadline(ctx, op, row)
	defer cancel()
	guard := cl.guard(ctx)
	request.Guard, request.Progress = guard, cl.progress(ctx, op, row.ID)
	outputs, returned, err := callWithGrace(ctx, cl.DrainGrace, func(ctx context.Context) (model.Outputs, error) { return call(operations, ctx, request) })
	if !returned {
		cl.ledger.note(func() { cl.ledger.report.Abandoned = append(cl.ledger.report.Abandoned, row.ID) })
	}
	if lost := cl.lockLossAfter(guard, op, row); lost != nil {
		return nil, lost
	}
	if err != nil {
		err = failedCall(ctx, cl.explainCancel(ctx, err, op, row), op, row, request)
	}
	clean, bad := storableOutputs(outputs)
	if bad != nil && err == nil {
		err = failed(model.Errorf(model.ProviderError, model.ClassUnknown,
			"%s %s of '%s' succeeded, but its outputs cannot be recorded: %w", row.Provider, op, row.Type, bad), op, row)
	}
	return clean, err
}

// maxProgress bounds what a provider reports of a call.
const maxProgress = 512

// progress turns what a provider reports into events, as long as its call lasts.
func (cl *caller) progress(call context.Context, op, id string) func(string) {
	return func(message string) {
		if call.Err() == nil {
			message = safetext.Clip(cl.Secrets.scrub(message), maxProgress)
			cl.events.emit(Event{Phase: EventProgress, NodeID: id, Action: op, Detail: map[string]any{"message": message}})
		}
	}
}

// checkFence is the gate before a mutation: the fence, with all that the store looks at beside
// it, unless a write-ahead has just proved it, and last the guard of the lock, for the store
// may have taken its time (EX-18).
func (cl *caller) checkFence(proved bool) error {
	if !proved {
		if err := cl.journal.probe(); err != nil {
			return err
		}
	}
	return cl.control.check()
}

// guard is what a call asks before each of its effects. It ends with the call's context as
// well: what was cut short or given up on does nothing more.
func (cl *caller) guard(ctx context.Context) *model.Guard {
	return model.NewGuard(func() error {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		return cl.control.check()
	})
}

// lockLossAfter is the loss of the lock, if the run lost it by the end of a call, whatever came of
// that. A call that may have changed something since is named: nobody else learns of it, for
// who holds the lock now may have looked before (EX-18).
func (cl *caller) lockLossAfter(guard *model.Guard, op string, row *state.Row) error {
	if cl.Lease.Check() == nil && cl.control.loss() == nil {
		return nil
	}
	lost := cl.control.lose(cl.control.leaseLost())
	if guard.MayBeLate() {
		cl.ledger.note(func() { cl.ledger.report.Late = append(cl.ledger.report.Late, row.ID) })
		cl.events.emit(Event{Phase: EventLate, NodeID: row.ID, Action: op, Detail: map[string]any{"reason": lost.Error()}})
	}
	return lost
}

// explainCancel says why a call failed: by itself, by its time, or because the run ended.
func (cl *caller) explainCancel(ctx context.Context, err error, op string, row *state.Row) error {
	switch cause := context.Cause(ctx); {
	case cause == nil, errors.As(cause, new(timeoutError)):
		return err
	case errors.Is(cause, errNodeTimeout):
		return model.Errorf(model.ProviderError, model.ClassTransient,
			"%s %s of '%s' failed: it did not finish within %s, the time of one node: %w", row.Provider, op, row.Type, cl.NodeTimeout, err)
	case errors.Is(cause, errDrained):
		return model.Errorf(model.InterruptedRunError, model.ClassUnknown,
			"%s %s of '%s' was cut short %s after the run stopped; its outcome is not known: %w", row.Provider, op, row.Type, cl.DrainGrace, err)
	default:
		return cause // the lock is lost
	}
}

// failed gives an error of a call its node, operation and type (EX-32).
func failed(err error, op string, row *state.Row) error {
	var typed *model.Error
	if !errors.As(err, &typed) {
		typed = model.Errorf(model.ProviderError, model.ClassOf(err), "%s %s of '%s' failed: %w", row.Provider, op, row.Type, err)
	}
	e := *typed
	if e.NodeID == "" {
		e.NodeID = row.ID
	}
	if e.Op == "" {
		e.Op = op
	}
	if e.ResourceType == "" {
		e.ResourceType = row.Type
	}
	return &e
}

// callWithGrace makes a call that may neither hang nor panic: once ctx has ended, the call has
// the grace to return; after it, returned is false and the call is left to itself
// (EX-33).
func callWithGrace[T any](ctx context.Context, grace time.Duration, call func(context.Context) (T, error)) (result T, returned bool, err error) {
	type answer struct {
		result T
		err    error
	}
	answers := make(chan answer, 1)
	go func() {
		var a answer
		defer func() {
			if p := recover(); p != nil {
				a.err = fmt.Errorf("the provider panicked: %v", p)
			}
			answers <- a
		}()
		a.result, a.err = call(ctx)
	}()
	select {
	case a := <-answers:
		return a.result, true, a.err
	case <-ctx.Done():
	}
	timer := time.NewTimer(grace)
	defer timer.Stop()
	select {
	case a := <-answers:
		return a.result, true, a.err
	case <-timer.C:
		return result, false, errors.New("the provider did not return after it was told to stop; the call may still be running")
	}
}

// storableOutputs are outputs in the form in which rows keep them; nil with the reason
// when they have none (ST-20).
func storableOutputs(outputs model.Outputs) (map[string]any, error) {
	clean := make(map[string]any, len(outputs))
	for name, v := range outputs {
		n, err := model.NormalizeJSON(v)
		if err != nil {
			return nil, fmt.Errorf("output %+.60q: %w", name, err)
		}
		if err := cmp.Or(state.CheckStorable(name), state.CheckStorable(n)); err != nil {
			return nil, fmt.Errorf("output %+.60q %w", name, err)
		}
		clean[name] = model.Clone(n)
	}
	if err := state.CheckDocument(clean); err != nil {
		return nil, fmt.Errorf("together they have too much: %w", err)
	}
	return clean, nil
}
