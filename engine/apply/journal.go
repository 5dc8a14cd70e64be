package apply

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// journal is the only way from a run into the store. It fences, seals and retries every
// write, and remembers what was written.
type journal struct {
	*Run
	plan     *plan.Plan
	control  *control
	resolver *resolver
	sessions *sessions
	scope    map[string]bool // ids that may be written

	unwritable  atomic.Bool // the store did not take a write, and need not take the next one
	storeFailed atomic.Bool // it has failed or refused a request: no proof is shared any more

	mu       sync.Mutex
	written  map[string]*state.Row // rows that this run wrote, as they are now; nil = deleted
	provedAt time.Time             // when the store last let the run through the gate
}

// commit writes state under the run's fence. The guard is asked first, and a refusal
// by the fence is a lost lock (EX-28). A write ends with the lock, never with the run:
// what a provider did must be recorded. The rows are copied, so that a caller may go
// on changing them.
func (j *journal) commit(batch state.Batch) error {
	if err := j.control.check(); err != nil {
		return err
	}
	if err := j.inScope(batch); err != nil {
		return err
	}
	fence := j.Lease.Fence()
	if err := j.seal(&batch, fence.Epoch); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(j.control.writes, j.NodeTimeout)
	defer cancel()
	err := j.retry(ctx, func() error { return j.Store.Commit(ctx, j.Partition, fence, batch) })
	if model.IsKind(err, model.FencedWriteError) {
		return j.control.lose(err)
	}
	if err != nil && j.control.writes.Err() != nil {
		return j.lockLossDuring(err)
	}
	switch {
	case err == nil:
		j.keep(batch)
	case isStoreFailure(err):
		j.unwritable.Store(true)
	}
	return stateError(err)
}

// confirm writes the row of a create or an update that succeeded, and others with it, once its
// provider has made that durable. Otherwise the row is left to be created, with its outputs.
func (j *journal) confirm(row *state.Row, others ...*state.Row) error {
	err := j.sessions.flush(j.control.writes, row)
	if err == nil {
		return j.commit(state.Batch{PutRows: append([]*state.Row{row}, others...)})
	}
	unconfirmed := *row
	stored := j.row(row.ID)
	unconfirmed.Status, unconfirmed.WasConfirmed = state.StatusCreating, stored != nil && !stored.Unconfirmed()
	return j.commitAfterFailure(err, state.Batch{PutRows: append([]*state.Row{&unconfirmed}, others...)})
}

// isStoreFailure reports whether a write failed for the store and not for what was written.
func isStoreFailure(err error) bool {
	return errors.Is(err, state.ErrUnavailable) || errors.Is(err, state.ErrUnwritable)
}

// lockLossDuring is that the lock ended while a write was tried, with why the write did not succeed
// until then: a store that takes no write takes no renewal either.
func (j *journal) lockLossDuring(err error) error {
	lost := context.Cause(j.control.writes)
	if !isStoreFailure(err) || errors.Is(err, context.Canceled) {
		return lost
	}
	return grouped(asError(lost), []*model.Error{asError(stateError(err))})
}

// ahead writes what precedes a change of the world, and thereby proves the right to it
// (EX-18).
func (j *journal) ahead(batch state.Batch) error {
	batch.Ahead = true
	return j.prove(func() error { return j.commit(batch) })
}

// proofLifetime is how long the store's answer to the gate serves calls whose rows were written
// ahead of their slots. A call that comes later probes first (EX-18).
const proofLifetime = 250 * time.Millisecond

// prove asks the store for the gate and remembers that it passed. The answer is no younger than
// the question.
func (j *journal) prove(ask func() error) error {
	asked := j.Now()
	if err := ask(); err != nil {
		return err
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if asked.After(j.provedAt) {
		j.provedAt = asked
	}
	return nil
}

// recentlyProved reports whether a call may go without a probe of its own.
func (j *journal) recentlyProved() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	age := j.Now().Sub(j.provedAt)
	return !j.storeFailed.Load() && 0 <= age && age < proofLifetime
}

// retry asks the store, and asks again while it is not available and the lock is held
// (LS-22): every try proves the fence anew, and a write whose answer was lost may be
// repeated. Once the run was told to end it is asked only once: what is not confirmed then is
// recorded as being made, as if the process had died.
func (j *journal) retry(ctx context.Context, ask func() error) error {
	for attempt := 0; ; attempt++ {
		err := ask()
		if err != nil {
			j.storeFailed.Store(true)
		}
		if err == nil || j.Backoff == nil || !errors.Is(err, state.ErrUnavailable) || j.Lease.Check() != nil {
			return err
		}
		wait, again := j.Backoff(attempt)
		if !again {
			return err
		}
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-j.control.outer.Done():
			timer.Stop()
			return err
		case <-ctx.Done():
			timer.Stop()
			return err
		}
	}
}

// seal gives a batch rows of its own, with what is sensitive encrypted: nothing is written
// on any other way.
func (j *journal) seal(batch *state.Batch, epoch int64) error {
	rows, entries := slices.Clone(batch.PutRows), slices.Clone(batch.PutPending)
	seal := j.sealer()
	for i, row := range rows {
		sealed, err := seal.row(row)
		if err != nil {
			return err
		}
		rows[i] = sealed.Clone()
		rows[i].Epoch = epoch
	}
	for i, entry := range entries {
		sealed, err := seal.row(entry.Row)
		if err != nil {
			return err
		}
		entries[i] = &state.PendingDestroy{NodeID: entry.NodeID, Row: sealed.Clone(), Mode: entry.Mode}
	}
	batch.PutRows, batch.PutPending = rows, entries
	return nil
}

// sealer is what decides what of the run is a secret.
func (j *journal) sealer() sealer {
	return sealer{Secrets: j.Secrets, schemas: j.Schemas, secrecy: j.plan.Secrecy(), values: j.resolver.values(), stored: j.row, outputs: j.plan.Snapshot.Outputs}
}

// keep remembers what is written: the fence keeps everybody else from writing, so that
// a rollback need not read it back.
func (j *journal) keep(batch state.Batch) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, id := range batch.DeleteRows {
		j.written[id] = nil
	}
	for _, row := range batch.PutRows {
		j.written[row.ID] = row
	}
}

// row is the row of a node as it is now; nil without one.
func (j *journal) row(id string) *state.Row {
	j.mu.Lock()
	defer j.mu.Unlock()
	if row, ok := j.written[id]; ok {
		return row
	}
	return j.plan.Snapshot.Rows[id]
}

// writableIDs is what a run of the plan may write: the nodes that it has a verdict on and the
// old halves that it found (LS-2).
func writableIDs(p *plan.Plan) map[string]bool {
	ids := make(map[string]bool, len(p.Changes))
	for i := range p.Changes {
		c := &p.Changes[i]
		if c.PendingDestroy != nil {
			ids[c.PendingDestroy.NodeID] = true
			continue
		}
		ids[c.NodeID] = true
	}
	return ids
}

// inScope refuses a write of what the plan is not about, which is a mistake of the
// engine.
func (j *journal) inScope(batch state.Batch) error {
	ids := slices.Concat(batch.DeleteRows, batch.DeletePending)
	for _, row := range batch.PutRows {
		ids = append(ids, row.ID)
	}
	for _, entry := range batch.PutPending {
		ids = append(ids, entry.NodeID, entry.Row.ID)
	}
	for _, id := range ids {
		if !j.scope[id] {
			return model.Errorf(model.AtlantideError, model.ClassUnknown,
				"nothing was written: %s is not part of the plan that runs; report this as a bug", id)
		}
	}
	return nil
}

// commitAfterFailure writes what a failure leaves to record and returns the failure; a write
// that fails too goes with it.
func (j *journal) commitAfterFailure(failure error, batch state.Batch) error {
	err := j.commit(batch)
	if err == nil {
		return failure
	}
	if model.IsKind(err, model.LeaseLostError) || model.IsKind(err, model.FencedWriteError) {
		return err
	}
	e := *asError(failure)
	e.AlsoFailed = append(e.AlsoFailed, asError(err))
	return &e
}

// stateError types an error of the store.
func stateError(err error) error {
	var typed *model.Error
	if err == nil || errors.As(err, &typed) {
		return err
	}
	return model.Errorf(model.StateError, model.ClassTransient, "the state could not be written: %w", err)
}

// probe asks the store whether a write would commit.
func (j *journal) probe() error {
	if err := j.control.check(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(j.control.writes, j.NodeTimeout)
	defer cancel()
	err := j.prove(func() error {
		return j.retry(ctx, func() error { return j.Store.CheckFence(ctx, j.Partition, j.Lease.Fence()) })
	})
	switch {
	case model.IsKind(err, model.FencedWriteError):
		return j.control.lose(err)
	case err != nil && j.control.writes.Err() != nil:
		return context.Cause(j.control.writes)
	}
	return stateError(err)
}

// writeAhead records that a create is about to be called.
func (j *journal) writeAhead(row, left *state.Row) error {
	row.Status, row.Attempt = state.StatusCreating, ""
	if left != nil {
		outputs, err := j.Secrets.plainOutputs(left)
		if err != nil {
			return unreadable(left, err) // the row would lose what it knows of an earlier try
		}
		row.Attempt, row.Outputs, row.WasConfirmed = left.Attempt, outputs, !left.Unconfirmed()
	}
	if row.Attempt == "" {
		row.Attempt = j.NewID()
	}
	return j.ahead(state.Batch{PutRows: []*state.Row{row}})
}

// markDeleting is a row as it is while a delete may or may not have got to what it stands for. If
// that is known by its outputs, a later create is another attempt: providers refuse to use
// the token of something that is gone.
func (j *journal) markDeleting(row *state.Row) *state.Row {
	marked := *row
	if row.Status == state.StatusCreated {
		marked.Attempt, marked.WasConfirmed = "", true
	}
	marked.Status, marked.InputHash, marked.UpdatedAt = state.StatusCreating, "", j.Now()
	return &marked
}

// dependents are the present rows by what they were made from.
func (j *journal) dependents() map[string][]*state.Row {
	j.mu.Lock()
	defer j.mu.Unlock()
	dependents := map[string][]*state.Row{}
	add := func(row *state.Row) {
		if row == nil || !j.scope[row.ID] {
			return
		}
		for _, up := range slices.Concat(row.Dependencies, row.DependsOn) {
			dependents[up] = append(dependents[up], row)
		}
	}
	for id, row := range j.plan.Snapshot.Rows {
		if _, written := j.written[id]; !written {
			add(row)
		}
	}
	for _, row := range j.written {
		add(row)
	}
	return dependents
}
