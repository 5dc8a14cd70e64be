package apply

import (
	"context"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// changePhase runs creates, updates and replaces. It also rewrites the rows of state-only and
// unsynced changes.
func (x *execution) changePhase(ctx context.Context) error {
	pending := slices.ContainsFunc(x.plan.Changes, func(c plan.Change) bool { return c.Action != plan.Delete && c.Pending() })
	if pending || x.plan.Unsynced() {
		if err := x.enterPhase(ctx, PhaseChange); err != nil {
			return err
		}
		if err := x.syncMetadata(); err != nil {
			return err
		}
	}
	if x.plan.Compilation == nil {
		return nil // a destroy does not report untouched nodes
	}
	if !pending {
		x.ledger.report.Noop = append(x.ledger.report.Noop, x.plan.Graph.IDs()...)
		return nil
	}
	ahead := &lookahead{}
	err := x.walk(x.plan.Graph, false, func(t *task, id string) error { return t.change(x.changes[id], ahead) })
	return ahead.withdraw(x.journal, err)
}

// change runs phase 1 for one node.
func (t *task) change(c *plan.Change, ahead *lookahead) error {
	switch {
	case c.Action == plan.Create:
		return ahead.create(t, c)
	case c.Action == plan.Update:
		return t.node(c, t.update)
	case c.Action == plan.Replace && c.Conditional:
		return t.node(c, t.conditionalReplace)
	case c.Action == plan.Replace:
		return t.node(c, t.replace)
	case c.StateOnly:
		return t.node(c, t.rewrite)
	}
	if t.slot.Wait() {
		t.ledger.note(func() { t.ledger.report.Noop = append(t.ledger.report.Noop, c.NodeID) })
	}
	return nil
}

// conditionalReplace decides whether a conditional replace is needed, before any write or call for
// the node, and then runs the resulting replace, update or noop (DF-20).
func (t *task) conditionalReplace(ctx context.Context, c *plan.Change) error {
	inputs, row, err := t.resolved(c)
	if err != nil {
		return err
	}
	action, _, err := plan.ReplaceCheck{Schemas: t.Schemas, Digests: t.Secrets.Digests, Before: t.resolver.before, Now: t.resolver.values()}.Decide(c)
	if err != nil {
		return err
	}
	if action != plan.Replace {
		c = c.Collapsed()
		if inputs, row, err = t.resolved(c); err != nil {
			return err
		}
	}
	if err := t.accept(c, inputs); err != nil {
		return err
	}
	switch action {
	case plan.Replace:
		if c.Protected() {
			e := model.Errorf(model.PreventDestroyError, model.ClassUser,
				"prevent_destroy protects %s, and what it refers to has changed so that it would have to be replaced; "+
					"undo that change, or remove the flag and plan again", c.NodeID)
			e.Nodes = []string{c.NodeID}
			return e
		}
		return t.replaceWith(ctx, c, inputs, row)
	case plan.Update:
		t.ledger.note(func() { t.ledger.report.Downgraded[c.NodeID] = string(plan.Update) })
		return t.updateWith(ctx, c, inputs, row)
	default:
		t.ledger.note(func() { t.ledger.report.Downgraded[c.NodeID] = string(plan.Noop) })
		return t.collapse(c, row)
	}
}

// collapse updates the row of a node whose replace proved unnecessary. The resource is not touched
// (DF-20, EX-43).
func (t *task) collapse(c *plan.Change, row *state.Row) error {
	prior := c.Prior
	row.Outputs, row.ProviderVersion, row.SecretDigests = prior.Outputs, prior.ProviderVersion, prior.SecretDigests
	row.Attempt, row.Status, row.RefreshedOutputs = prior.Attempt, prior.Status, prior.RefreshedOutputs
	row.Account, row.Region, row.WasConfirmed = prior.Account, prior.Region, prior.WasConfirmed
	t.ledger.note(func() {
		t.ledger.report.Noop = append(t.ledger.report.Noop, c.NodeID)
		t.ledger.undos = append(t.ledger.undos, undo{id: c.NodeID, kind: undoRow, prior: prior})
	})
	t.releaseSlot(row)
	return t.journal.commit(state.Batch{PutRows: []*state.Row{row}})
}

// rewrite updates the row of an unchanged node to match the config, without a provider call (PL-3, EX-43).
func (t *task) rewrite(_ context.Context, c *plan.Change) error {
	t.ledger.note(func() {
		t.ledger.report.Noop = append(t.ledger.report.Noop, c.NodeID)
		t.ledger.report.StateOnly = append(t.ledger.report.StateOnly, c.NodeID)
		t.ledger.undos = append(t.ledger.undos, undo{id: c.NodeID, kind: undoRow, prior: c.Prior})
	})
	row, err := t.resolver.rewritten(c)
	if err != nil {
		return err
	}
	t.releaseSlot(row)
	return t.journal.commit(state.Batch{PutRows: []*state.Row{row}})
}

// syncMetadata rewrites the rows of all unsynced changes in one write.
func (x *execution) syncMetadata() error {
	var rows []*state.Row
	for i := range x.plan.Changes {
		if c := &x.plan.Changes[i]; c.Unsynced() {
			row, err := x.resolver.rewritten(c)
			if err != nil {
				return err
			}
			rows = append(rows, row)
		}
	}
	if len(rows) == 0 {
		return nil
	}
	return x.journal.commit(state.Batch{PutRows: rows})
}
