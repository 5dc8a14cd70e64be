package apply

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Record writes the results of a refresh or an import under a held lock.
type Record struct {
	Store     state.Writer
	Partition string
	Lease     lease.Handle
	Timeout   time.Duration // of one write
	Now       func() time.Time
	Events    func(Event) // may be nil
}

// commit checks the lease, seals and writes batch, and emits an event per row. It replaces the rows
// in batch with those written, and does nothing if batch is empty. Cancelling ctx does not
// interrupt the write.
func (r *Record) commit(ctx context.Context, action string, seal sealer, batch state.Batch) error {
	if len(batch.PutRows) == 0 && len(batch.DeleteRows) == 0 {
		return nil
	}
	if err := r.Lease.Check(); err != nil {
		return err
	}
	fence := r.Lease.Fence()
	for i, row := range batch.PutRows {
		sealed, err := seal.row(row)
		if err != nil {
			return err
		}
		batch.PutRows[i] = sealed.Clone()
		batch.PutRows[i].Epoch, batch.PutRows[i].UpdatedAt = fence.Epoch, r.Now()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.Timeout)
	defer cancel()
	if err := r.Store.Commit(ctx, r.Partition, fence, batch); err != nil {
		return stateError(err)
	}
	for _, row := range batch.PutRows {
		r.emit(row.ID, action)
	}
	for _, id := range batch.DeleteRows {
		r.emit(id, action)
	}
	return nil
}

// Event actions for rows written by a refresh or an import (EX-41).
const (
	actionRefresh = "refresh"
	actionImport  = "import"
)

// emit emits the event for a written row. A panic in the sink is ignored.
func (r *Record) emit(id, action string) {
	if r.Events == nil {
		return
	}
	defer func() { _ = recover() }()
	r.Events(Event{RunID: r.Lease.Fence().Holder, At: r.Now(), Phase: "node_finish", NodeID: id, Action: action, Detail: map[string]any{}})
}

// batch returns the write for one refreshed row. It is empty unless the read changes the row (RF-7, RF-8).
func (r *Refresh) batch(seal sealer, row *state.Row, outputs map[string]any, exists bool, changed map[string]any) state.Batch {
	switch {
	case !exists && row.Status != state.StatusCreated:
		return state.Batch{} // the create may still be in progress
	case !exists && r.Prune:
		return state.Batch{DeleteRows: []string{row.ID}}
	case !exists && row.InputHash == "", exists && len(changed) == 0:
		return state.Batch{}
	}
	next := *row
	if !exists {
		next.InputHash = ""
		return state.Batch{PutRows: []*state.Row{&next}}
	}
	next.Outputs, next.Properties = maps.Clone(row.Outputs), maps.Clone(row.Properties)
	if next.Outputs == nil {
		next.Outputs = map[string]any{}
	}
	var moved []string
	for key, now := range changed {
		property, input := row.Properties[key]
		// Leave the hash of an unconfirmed row alone. It is planned as a create anyway, and without
		// a hash it would look like an interrupted delete.
		if input && row.Status == state.StatusCreated {
			next.InputHash = ""
			if !symbolic(property) && !seal.containsSecret(now) && !containsAny(now, formsOfAll(seal.upstreamSecrets(row.Properties))) {
				next.Properties[key] = now
			}
		}
		if _, output := outputs[key]; output || !input {
			next.Outputs[key] = now
			moved = append(moved, key)
		}
	}
	if len(moved) == 0 && row.Status != state.StatusCreated {
		return state.Batch{}
	}
	next.RefreshedOutputs = slices.Compact(slices.Sorted(slices.Values(slices.Concat(row.RefreshedOutputs, moved))))
	return state.Batch{PutRows: []*state.Row{&next}}
}

// symbolic reports whether v contains a handle or a combinator, at any depth. A refresh never
// overwrites such a property with the live value.
func symbolic(v any) bool {
	found := false
	model.Walk(v, func(v model.Value) bool {
		found = found || model.IsHandle(v)
		return !found
	})
	return found
}
