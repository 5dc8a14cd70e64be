package apply

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// earlyPhase destroys the dependents that a destroy-first replace must wait for, in reverse
// dependency order (EX-42). Those that are being replaced are recreated in phase 1.
func (x *execution) earlyPhase(ctx context.Context) error {
	early := x.plan.EarlyDestroys()
	if len(early) == 0 {
		return nil
	}
	if err := x.enterPhase(ctx, PhaseEarly); err != nil {
		return err
	}
	due := make(map[string]*plan.Change, len(early))
	for _, c := range early {
		if err := x.replaceable(c); err != nil {
			return err
		}
		due[recordedAs(c)] = c
	}
	g, err := recordedGraph(x.plan.Snapshot)
	if err != nil {
		return err
	}
	return x.walk(g, true, func(t *task, id string) error {
		switch c := due[id]; {
		case c == nil:
			return nil
		case c.Action == plan.Delete:
			return t.node(c, t.delete)
		case c.Action == plan.Create:
			return t.timed(c, t.delete) // what an interrupted create left
		default:
			return t.timed(c, t.deleteHalf) // its start is reported with the create
		}
	})
}

// replaceable refuses to destroy an old half whose replacement is certain to be invalid, although
// its inputs cannot be resolved yet (providers.md D15).
func (x *execution) replaceable(c *plan.Change) error {
	schema := x.Schemas.Type(model.TypeOf(c.NodeID))
	if c.Action != plan.Replace || schema == nil {
		return nil
	}
	wrong := schema.CheckShapes(c.Desired.Properties)
	if wrong == nil {
		return nil
	}
	e := model.Errorf(model.ProviderError, model.ClassUser, "%s: field '%s' %s; nothing was destroyed, correct the field", c.NodeID, wrong.Path, wrong.Text)
	e.NodeID, e.Op, e.ResourceType = c.NodeID, string(c.Action), schema.Name
	return e
}

// recordedAs returns the id in recordedGraph of the row that c destroys.
func recordedAs(c *plan.Change) string {
	if c.Action == plan.Replace && c.PendingDestroy != nil {
		return c.NodeID + plan.PendingSuffix
	}
	return c.NodeID
}

// deleteHalf writes the row of a replace's new half ahead and destroys the old half (EX-42). The
// new half's references cannot be resolved yet, so the create adds their digests.
func (t *task) deleteHalf(ctx context.Context, c *plan.Change) error {
	old, row := oldHalf(c), rowOf(c, t.NewID)
	if err := t.caller.deletable(old); err != nil {
		return err
	}
	row.UpdatedAt = t.Now()
	entry := t.plan.Snapshot.Pending[c.NodeID]
	if c.PendingDestroy == nil {
		if err := t.destroyPending(ctx, c.NodeID, entry); err != nil {
			return err
		}
		row.Status, row.Attempt = state.StatusCreating, t.NewID()
		entry = &state.PendingDestroy{NodeID: row.ID, Row: old, Mode: state.DestroyBeforeCreate}
		if err := t.journal.ahead(state.Batch{PutRows: []*state.Row{row}, PutPending: []*state.PendingDestroy{entry}}); err != nil {
			return err
		}
	} else if primary := t.plan.Snapshot.Rows[c.NodeID]; primary != nil {
		// Keep the interrupted run's row, since its object may exist.
		row = primary
		if err := t.journal.ahead(state.Batch{PutRows: []*state.Row{row}}); err != nil {
			return err
		}
	} else if err := t.journal.writeAhead(row, nil); err != nil {
		return err
	}
	if err := t.caller.destroyOld(ctx, entry, writtenAhead); err != nil {
		return err
	}
	t.ledger.note(func() {
		t.ledger.early[c.NodeID] = row
		t.ledger.undos = append(t.ledger.undos, undo{id: c.NodeID, kind: undoDestroyed, prior: old})
	})
	return nil
}
