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

// journal makes all state writes of a run. It fences, seals and retries each write, and remembers
// the written rows.
type journal struct {
	*Run
	plan     *plan.Plan
	control  *control
	resolver *resolver
	sessions *sessions
	scope    map[string]bool // ids that may be written

	unwritable  atomic.Bool // a write failed because of the store, so the next may too
	storeFailed atomic.Bool // a store request failed, so calls no longer share a fence check

	mu       sync.Mutex
	written  map[string]*state.Row // rows that this run wrote, as they are now; nil = deleted
	provedAt time.Time             // start of the last successful fence check
}

// commit checks the lease and writes batch under the run's fence. A write that the fence refuses
// counts as a lost lock (EX-28). Losing the lock cancels a write but stopping the run does not,
// because provider results must be recorded. The rows are copied, so the caller may keep modifying
// them.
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

// confirm flushes the provider and then writes the row of a successful create or update, together
// with others. If the flush fails, the row is written with its outputs but left unconfirmed.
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

// isStoreFailure reports whether a write failed because of the store and not because of its content.
func isStoreFailure(err error) bool {
	return errors.Is(err, state.ErrUnavailable) || errors.Is(err, state.ErrUnwritable)
}

// lockLossDuring returns the error for a lock that was lost during a write. A store failure is
// attached as the likely cause, since a store that rejects writes also rejects renewals.
func (j *journal) lockLossDuring(err error) error {
	lost := context.Cause(j.control.writes)
	if !isStoreFailure(err) || errors.Is(err, context.Canceled) {
		return lost
	}
	return grouped(asError(lost), []*model.Error{asError(stateError(err))})
}

// ahead commits a write-ahead batch. Its success also verifies the fence for the call that follows
// (EX-18).
func (j *journal) ahead(batch state.Batch) error {
	batch.WriteAhead = true
	return j.prove(func() error { return j.commit(batch) })
}

// proofLifetime is how long a fence check stays valid for calls whose rows the lookahead wrote. A
// later call checks the fence again (EX-18).
const proofLifetime = 250 * time.Millisecond

// prove runs ask, a store request that checks the fence, and records its success. It records the
// time at which the request started, since the check may have happened that early.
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

// retry calls ask until the store is available, for as long as the lock is held and Backoff allows
// (LS-22). Retrying is safe: each attempt checks the fence, and a write whose response was lost can
// be repeated. A cancelled run does not retry; its rows then stay unconfirmed, as after a crash.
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

// seal replaces the rows of batch with copies whose sensitive outputs are encrypted. Every write
// goes through it.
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

// sealer returns the sealer for the run's current values.
func (j *journal) sealer() sealer {
	return sealer{Secrets: j.Secrets, schemas: j.Schemas, secrecy: j.plan.Secrecy(), values: j.resolver.values(), stored: j.row, outputs: j.plan.Snapshot.Outputs}
}

// keep remembers the written rows. The fence excludes other writers, so a rollback need not read
// them back.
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

// row returns the current row of a node, or nil.
func (j *journal) row(id string) *state.Row {
	j.mu.Lock()
	defer j.mu.Unlock()
	if row, ok := j.written[id]; ok {
		return row
	}
	return j.plan.Snapshot.Rows[id]
}

// writableIDs returns the ids that a run of p may write: those of its changes and its pending
// destroys (LS-2).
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

// inScope returns an error if batch writes an id outside the plan, which would be a bug in the engine.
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

// commitAfterFailure commits batch and returns failure. If the commit fails too, its error is
// attached to failure, or replaces it if the lock was lost.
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

// stateError wraps an untyped store error in a transient StateError.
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
			return unreadable(left, err) // the row would lose the outputs of an earlier attempt
		}
		row.Attempt, row.Outputs, row.WasConfirmed = left.Attempt, outputs, !left.Unconfirmed()
	}
	if row.Attempt == "" {
		row.Attempt = j.NewID()
	}
	return j.ahead(state.Batch{PutRows: []*state.Row{row}})
}

// markDeleting returns a copy of row for the duration of a delete: unconfirmed and without a hash.
// If the row was confirmed, its attempt is cleared so that a later create gets a new one. Providers
// reject the idempotency token of a deleted object.
func (j *journal) markDeleting(row *state.Row) *state.Row {
	marked := *row
	if row.Status == state.StatusCreated {
		marked.Attempt, marked.WasConfirmed = "", true
	}
	marked.Status, marked.InputHash, marked.UpdatedAt = state.StatusCreating, "", j.Now()
	return &marked
}

// dependents returns the current rows, indexed by each id that they depend on.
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
