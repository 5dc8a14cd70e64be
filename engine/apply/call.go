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

// caller makes all mutating provider calls of a run. It checks the lock before each call, enforces
// timeouts and converts errors to *model.Error.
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

// Values of the proved parameter, which says whether a write immediately before the call has
// already verified the fence.
const (
	writtenAhead    = true
	notWrittenAhead = false
)

// errNodeTimeout is the cancellation cause when a node exceeds NodeTimeout.
var errNodeTimeout = errors.New("node timeout")

// changing is a provider operation that mutates a resource.
type changing func(p model.Operations, ctx context.Context, r *model.Request) (model.Outputs, error)

// deleting adapts Operations.Delete to the type changing.
//
//nolint:revive // the provider comes first, as in the expression of a method
func deleting(p model.Operations, ctx context.Context, r *model.Request) (model.Outputs, error) {
	return nil, p.Delete(ctx, r)
}

// mutate makes one mutating call. It checks the lock just before the call (EX-18) and gives the
// provider a guard, so that it can check again after waiting. The returned outputs are storable; if
// there is also an error, they are partial.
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

// maxProgress limits the length of a provider's progress message.
const maxProgress = 512

// progress returns a callback that emits a provider's progress messages as events until the call ends.
func (cl *caller) progress(call context.Context, op, id string) func(string) {
	return func(message string) {
		if call.Err() == nil {
			message = safetext.Clip(cl.Secrets.scrub(message), maxProgress)
			cl.events.emit(Event{Phase: EventProgress, NodeID: id, Action: op, Detail: map[string]any{"message": message}})
		}
	}
}

// checkFence verifies that the run may still mutate resources (EX-18). Unless a write-ahead has
// just done so, it has the store check the fence and its other write conditions. The lease is
// checked last, because the store may be slow.
func (cl *caller) checkFence(proved bool) error {
	if !proved {
		if err := cl.journal.probe(); err != nil {
			return err
		}
	}
	return cl.control.check()
}

// guard returns the check that a provider runs before each side effect. It also fails once ctx
// ends, so that a cancelled or abandoned call has no further effect.
func (cl *caller) guard(ctx context.Context) *model.Guard {
	return model.NewGuard(func() error {
		if err := context.Cause(ctx); err != nil {
			return err
		}
		return cl.control.check()
	})
}

// lockLossAfter returns an error if the lock was lost by the end of a call, whatever the call's
// result. A call that may have taken effect after the loss is reported as late, since the new lock
// holder may already have read the resource and would not notice (EX-18).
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

// explainCancel adds the reason to the error of a call that was cancelled by the node timeout or by
// the end of the run. Other errors are returned unchanged.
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

// failed annotates the error of a call with its node, operation and resource type (EX-32).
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

// callWithGrace runs call and converts a panic into an error. Once ctx ends, the call has grace to
// return. After that it is abandoned and returned is false (EX-33).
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

// storableOutputs returns a normalized copy of outputs, or nil and an error if a row cannot hold
// them (ST-20).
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
