package apply

import (
	"context"
	"errors"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// deletePhase runs the deletes that earlier phases did not, dependents first according to the
// recorded dependencies (EX-2).
func (x *execution) deletePhase(ctx context.Context) error {
	due := map[string]*plan.Change{}
	for i := range x.plan.Changes {
		if c := &x.plan.Changes[i]; x.ledger.deletes(c) {
			due[c.NodeID] = c
		}
	}
	if len(due) == 0 {
		return nil
	}
	if err := x.enterPhase(ctx, PhaseDelete); err != nil {
		return err
	}
	g, err := recordedGraph(x.plan.Snapshot)
	if err != nil {
		return err
	}
	return x.destroyAll(g, due)
}

// delete destroys a recorded node and removes its row (EX-17), or destroys the old half of an
// interrupted replace.
//
// The row is marked unconfirmed before the call, so that if the run crashes and the node is
// declared again, the next plan creates it. That write also verifies the fence (EX-18).
func (t *task) delete(ctx context.Context, c *plan.Change) error {
	if c.PendingDestroy != nil {
		return t.destroyPending(ctx, c.PendingDestroy.NodeID, c.PendingDestroy)
	}
	row := c.Prior
	proved := notWrittenAhead
	if err := t.caller.deletable(row); err != nil {
		return err
	}
	if row.Kind != model.KindData {
		marked := t.journal.markDeleting(row)
		if err := t.journal.ahead(state.Batch{PutRows: []*state.Row{marked}}); err != nil {
			return err
		}
		proved = writtenAhead
	}
	if err := t.caller.destroy(ctx, row, proved); err != nil {
		if outcomeUnknown(ctx, err) {
			return err // the object may be gone, so the row stays marked
		}
		return t.journal.commitAfterFailure(err, state.Batch{PutRows: []*state.Row{row}})
	}
	t.ledger.note(func() {
		t.ledger.gone[row.ID] = true
		if c.Action == plan.Delete {
			t.ledger.report.Deleted = append(t.ledger.report.Deleted, row.ID)
		}
	})
	t.releaseSlot(row)
	return t.journal.commit(state.Batch{DeleteRows: []string{row.ID}})
}

// destroyPending destroys an old half left by an earlier run and reports it as deleted. It does
// nothing if entry is nil.
func (t *task) destroyPending(ctx context.Context, id string, entry *state.PendingDestroy) error {
	if entry == nil {
		return nil
	}
	if err := t.caller.destroyOld(ctx, entry, notWrittenAhead); err != nil {
		return err
	}
	t.ledger.note(func() {
		t.ledger.gone[id+plan.PendingSuffix] = true
		t.ledger.report.Deleted = append(t.ledger.report.Deleted, id+plan.PendingSuffix)
	})
	return nil
}

// recordedGraph builds the graph of the rows and pending destroys from their recorded dependencies,
// dropping edges to missing nodes (EX-2, RF-18). A node's dependents also depend on its old half,
// so they are destroyed before it.
func recordedGraph(s *state.Snapshot) (*graph.Graph, error) {
	edges := make(map[string][]string, len(s.Rows)+len(s.Pending))
	add := func(from string, row *state.Row) {
		targets := []string{}
		for _, to := range slices.Concat(row.Dependencies, row.DependsOn) {
			if s.Rows[to] != nil && to != row.ID {
				targets = append(targets, to)
			}
			if s.Pending[to] != nil && to != row.ID {
				targets = append(targets, to+plan.PendingSuffix)
			}
		}
		edges[from] = targets
	}
	for id, row := range s.Rows {
		add(id, row)
	}
	for id, entry := range s.Pending {
		add(id+plan.PendingSuffix, entry.Row)
	}
	g, err := graph.Build(edges)
	var e *model.Error
	if errors.As(err, &e) && e.Kind == model.CycleError {
		// Rows written by different runs can form cycles. Break them so that the rows can still be deleted.
		for _, cycle := range e.Cycles {
			for _, member := range cycle {
				edges[member] = slices.DeleteFunc(edges[member], func(to string) bool { return slices.Contains(cycle, to) })
			}
		}
		return graph.Build(edges)
	}
	return g, err
}
