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

// deletePhase destroys what is not declared any more and did not have to go earlier,
// dependents first, in the order that the rows recorded (EX-2).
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

// delete destroys a recorded node and forgets it (EX-17), or the old half that an
// interrupted replace left.
//
// The row is marked before the call, as one that may or may not stand for something:
// if the run dies and the config wants the node again, the next plan creates it instead
// of taking it for unchanged. The write proves the fence as well (EX-18).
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
			return err // cut short: the mark stays, for nobody knows
		}
		return t.journal.commitAfterFailure(err, state.Batch{PutRows: []*state.Row{row}})
	}
	t.ledger.note(func() {
		t.ledger.gone[row.ID] = true
		t.ledger.report.Deleted = append(t.ledger.report.Deleted, row.ID)
	})
	t.releaseSlot(row)
	return t.journal.commit(state.Batch{DeleteRows: []string{row.ID}})
}

// destroyPending destroys an old half that an earlier run left behind and reports it as a
// delete; nothing for nil.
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

// recordedGraph is the graph of the rows and of the old halves that are left, over
// what they recorded; an edge to what is gone is dropped (EX-2, RF-18). An old half
// goes after whatever was recorded to depend on its node.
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
		// Rows of different runs may contradict each other; they must go all the same.
		for _, cycle := range e.Cycles {
			for _, member := range cycle {
				edges[member] = slices.DeleteFunc(edges[member], func(to string) bool { return slices.Contains(cycle, to) })
			}
		}
		return graph.Build(edges)
	}
	return g, err
}
