package apply

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Run is one execution of a plan under a held lock. Every field is set by the caller;
// a Run is used once.
type Run struct {
	Provider    func(name string) (Provider, bool)
	Schemas     *model.Schemas
	Store       state.Writer
	Partition   string
	Lease       lease.Handle
	Owner       model.Owner
	Access      Access
	Source      fs.FS // model.Request.Source of every call; may be nil
	Parallelism int   // maximum number of nodes in a provider call
	// NodeTimeout bounds the work of one node (EX-3).
	NodeTimeout time.Duration
	// Backoff returns the delay before a write to an unavailable store is retried, and whether to
	// retry. If it is nil, writes are not retried.
	Backoff func(attempt int) (time.Duration, bool)
	// DrainGrace is how long calls in flight may go on once the run stops, and again
	// how long a cancelled call may take to return before it is abandoned (GR-17,
	// EX-33).
	DrainGrace time.Duration
	Now        func() time.Time
	NewID      func() string
	Events     func(Event) // may be nil
	Gate       Gate        // may be nil
	Secrets    Secrets
	// Retain, if set, is called with the memory size of each node's outputs, which the run holds
	// until it ends. An error ends the run; the node has been recorded by then.
	Retain func(ctx context.Context, bytes int64) error
}

// Gate is called before a phase starts work. An error ends the run (AP-25).
type Gate func(ctx context.Context, phase Phase, p *plan.Plan) error

// ErrHandOver is the cancellation cause for a run that another process will continue. Nothing is
// rolled back, regardless of the plan's failure mode (EX-37).
var ErrHandOver = errors.New("the run is handed over")

// Apply runs the plan. It returns a report even on error (EX-34).
//
// A failure, a lost lock or the cancellation of ctx stops the run: no new node starts, and calls in
// flight may finish and are recorded. Phases 0 and 1 are then rolled back if the plan asks for it
// (EX-23), unless the lock is lost (EX-28) or the cause is ErrHandOver. The failed node keeps its
// write-ahead row (EX-26).
//
// Cancellation returns an InterruptedRunError. A lost lock returns a LeaseLostError, or the
// FencedWriteError that revealed it.
func (r *Run) Apply(ctx context.Context, p *plan.Plan) (*Report, error) {
	x := r.begin(ctx, p)
	defer x.control.end()
	defer x.sessions.close()
	actionable := 0
	for i := range p.Changes {
		if p.Changes[i].Actionable() {
			actionable++
		}
	}
	x.events.emit(Event{Phase: "run_start", Detail: map[string]any{"planned": len(p.Changes), "actionable": actionable}})
	err := x.Secrets.scrubbed(x.ledger.withLateWrites(x.phases(ctx)))
	x.scrubReport()
	x.events.emit(Event{Phase: "run_finish", Detail: map[string]any{
		"created": len(x.ledger.report.Created), "updated": len(x.ledger.report.Updated), "replaced": len(x.ledger.report.Replaced),
		"deleted": len(x.ledger.report.Deleted), "rolled_back": len(x.ledger.report.RolledBack),
	}})
	return x.ledger.report, err
}

// execution runs the phases of a plan in their order.
type execution struct {
	*parts
	changes map[string]*plan.Change
}

// parts holds the components shared by phases, tasks and the saga. Each synchronizes its own state
// and uses only those listed before it.
type parts struct {
	*Run
	plan      *plan.Plan
	events    *emitter
	control   *control
	ledger    *ledger
	resolver  *resolver
	sessions  *sessions
	journal   *journal
	addresses *addresses
	caller    *caller
}

// begin starts a run.
func (r *Run) begin(ctx context.Context, p *plan.Plan) *execution {
	x := newExecution(r, p)
	x.claimUnchanged()
	x.control.start(ctx)
	return x
}

// newExecution assembles the parts of a run without starting it.
func newExecution(r *Run, p *plan.Plan) *execution {
	r = r.withRedactor()
	x := &execution{parts: &parts{Run: r, plan: p}, changes: make(map[string]*plan.Change, len(p.Changes))}
	for i := range p.Changes {
		x.changes[p.Changes[i].NodeID] = &p.Changes[i]
	}
	x.events = &emitter{Run: r}
	x.control = &control{Run: r, events: x.events}
	x.ledger = newLedger(p)
	x.resolver = newResolver(r, p, x.control)
	x.sessions = &sessions{
		find: r.Provider, access: r.Access, owner: r.Owner, schemas: r.Schemas, secrets: r.Secrets, timeout: r.NodeTimeout, grace: r.DrainGrace,
	}
	x.journal = &journal{Run: r, plan: p, control: x.control, resolver: x.resolver, sessions: x.sessions, scope: writableIDs(p), written: map[string]*state.Row{}}
	x.addresses = &addresses{schemas: r.Schemas, owners: map[string]string{}}
	x.caller = &caller{
		Run: r, plan: p, events: x.events, control: x.control, ledger: x.ledger, resolver: x.resolver,
		journal: x.journal, addresses: x.addresses, sessions: x.sessions,
	}
	return x
}

// claimUnchanged claims the addresses of the unchanged nodes. Other nodes claim theirs once their
// inputs are resolved.
func (x *execution) claimUnchanged() {
	for i := range x.plan.Changes {
		c := &x.plan.Changes[i]
		if row := x.plan.Snapshot.Rows[c.NodeID]; row != nil && c.Action == plan.Noop {
			x.addresses.own(row.ID, row.Type, plan.RecordedInputs(row, x.resolver.recorded, x.Secrets.Digests))
		}
	}
}

// withRedactor returns a copy of r whose Secrets have a new redactor.
func (r *Run) withRedactor() *Run {
	out := *r
	out.Secrets = r.Secrets.withRedactor()
	return &out
}

// phases runs the phases in order and stops at the first failure (EX-1). Only the first two can be
// rolled back.
func (x *execution) phases(ctx context.Context) error {
	if err := x.openProviders(); err != nil {
		return err
	}
	for _, phase := range []func(context.Context) error{x.earlyPhase, x.changePhase} {
		if err := phase(ctx); err != nil {
			return x.ledger.orphaned(newSaga(x.parts).rollback(ctx, err))
		}
	}
	for _, phase := range []func(context.Context) error{x.cleanupPhase, x.deletePhase, x.outputPhase} {
		if err := phase(ctx); err != nil {
			return err
		}
	}
	return nil
}

// openProviders opens every provider that the plan calls, so that wrong settings or missing
// credentials end the run before it has changed anything. If the run is stopped meanwhile, its
// first phase says why.
func (x *execution) openProviders() error {
	withAccounts := map[string]bool{}
	for i := range x.plan.Changes {
		c := &x.plan.Changes[i]
		schema := x.Schemas.Type(model.TypeOf(c.NodeID))
		if !c.Actionable() || schema == nil || c.Action == plan.Delete && schema.Kind == model.KindData {
			continue
		}
		session, err := x.sessions.get(x.control.stopped, schema.Provider)
		if err == nil {
			err = cmp.Or(checkAliases(session.Accounts, schema, c), x.checkInputs(session, schema, c))
		}
		if err != nil && x.control.stopped.Err() == nil {
			return err
		}
		if x.sessions.accounts(x.control.stopped, schema.Provider) != nil {
			withAccounts[schema.Provider] = true
		}
	}
	if len(withAccounts) == 0 {
		return nil
	}
	// Unchanged rows count too, or a new node would be made in another account than its neighbours.
	rows := slices.DeleteFunc(x.plan.Snapshot.RowsAndPending(), func(row *state.Row) bool { return !withAccounts[row.Provider] })
	return x.sessions.checkAccounts(x.control.stopped, rows, x.resolver.before)
}

// checkInputs asks the provider whether a create or an update is bound to fail.
func (x *execution) checkInputs(session *model.Session, schema *model.ResourceType, c *plan.Change) error {
	if session.Check == nil || c.Desired == nil {
		return nil
	}
	err := session.Check(&model.Request{Node: model.NodeOf(c.NodeID), Owner: x.sessions.owner, Inputs: c.Desired.Properties})
	if err == nil {
		return nil
	}
	e := model.Errorf(model.ProviderError, model.ClassOf(err), "%s: %w; nothing was changed", c.NodeID, err)
	e.NodeID, e.Op, e.ResourceType = c.NodeID, string(c.Action), schema.Name
	return e
}

// enterPhase checks ctx, the lock and the gate before a phase begins.
func (x *execution) enterPhase(ctx context.Context, phase Phase) error {
	if ctx.Err() != nil {
		return interrupted(ctx)
	}
	if err := x.control.check(); err != nil {
		return err
	}
	if x.Gate == nil {
		return nil
	}
	return x.Gate(ctx, phase, x.plan)
}

// walk runs work for each node of g. It returns a lost lock in preference to node failures, and
// those in preference to an interruption.
func (x *execution) walk(g *graph.Graph, reverse bool, work func(t *task, id string) error) error {
	err := g.Pipeline(x.control.stopped, x.Parallelism, lookaheadFor(x.Parallelism), reverse, func(id string, slot *graph.Slot) error {
		err := work(&task{parts: x.parts, slot: slot}, id)
		if err != nil {
			x.control.stop(err)
		}
		return err
	})
	switch lost := x.control.loss(); {
	case lost != nil:
		return grouped(asError(lost), x.ledger.failures)
	case len(x.ledger.failures) > 0:
		return grouped(x.ledger.failures[0], x.ledger.failures[1:])
	case err != nil && x.control.stopped.Err() != nil:
		return interrupted(x.control.stopped)
	}
	return err
}

// grouped returns a copy of first with others attached, except for lock losses. If first is a store
// failure, other store failures are dropped too, since every running node reports one.
func grouped(first *model.Error, others []*model.Error) error {
	e := *first
	e.AlsoFailed = slices.Clone(first.AlsoFailed)
	for _, other := range others {
		if isStoreFailure(first) && isStoreFailure(other) {
			continue
		}
		if other != first && other.Kind != model.LeaseLostError && other.Kind != model.FencedWriteError {
			e.AlsoFailed = append(e.AlsoFailed, other)
		}
	}
	return &e
}

// asError returns the *model.Error in err's chain, or wraps err in a new one.
func asError(err error) *model.Error {
	if e, ok := errors.AsType[*model.Error](err); ok {
		return e
	}
	return model.Errorf(model.AtlantideError, model.ClassUnknown, "%w", err)
}

// interrupted returns the error of a cancelled run. A rollback replaces its message.
func interrupted(ctx context.Context) *model.Error {
	e := model.Errorf(model.InterruptedRunError, model.ClassUnknown,
		"the run was interrupted; what was done is recorded and nothing was undone; plan again to see what is left")
	e.Cause = context.Cause(ctx)
	return e
}

// scrubReport takes the secrets of the run out of the reasons in its report.
func (x *execution) scrubReport() {
	for _, reasons := range []map[string]string{x.ledger.report.RollbackFailed, x.ledger.report.PoisonFailed, x.ledger.report.Orphaned} {
		for id, reason := range reasons {
			reasons[id] = x.Secrets.scrub(reason)
		}
	}
}
