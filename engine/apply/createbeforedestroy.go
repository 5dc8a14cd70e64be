package apply

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// replaceCreateFirst makes the new half of a node beside the old one, which is recorded in the
// same write as the new row and left to the clean-up after the phase (EX-12, EX-13).
func (t *task) replaceCreateFirst(ctx context.Context, c *plan.Change, inputs map[string]any, row *state.Row) error {
	if t.resolver.sameObject(c.Prior, inputs) {
		return failed(model.Errorf(model.ProviderError, model.ClassUser,
			"the replacement of %s would be the same object as the old one, which could not be destroyed after it; "+
				"give it another name, or drop create_before_destroy", row.ID), "create", row)
	}
	err := t.destroyPending(ctx, c.NodeID, t.plan.Snapshot.Pending[c.NodeID])
	if err == nil {
		row.Status, row.Attempt = state.StatusCreating, t.NewID()
		err = t.journal.ahead(state.Batch{PutRows: []*state.Row{row}, PutPending: []*state.PendingDestroy{createFirstEntry(c.Prior)}})
	}
	if err == nil {
		err = t.caller.createReplacement(ctx, row, inputs, nil, c.Prior)
	}
	return t.doneCreateFirst(row, err, c.Prior, c.Prior, c.Desired)
}

// resumeCreateFirst goes on with a create-first replace that an earlier run began. The config may
// have changed since: what the interruption may have left of another identity is destroyed
// at once, as nothing was made from what was never confirmed; and where the config went
// back to the old half, that is taken back.
func (t *task) resumeCreateFirst(ctx context.Context, c *plan.Change, inputs map[string]any, row *state.Row) error {
	primary, old := t.plan.Snapshot.Rows[c.NodeID], c.PendingDestroy.Row
	back, known := t.resolver.sameIdentity(old, row, inputs)
	switch {
	case back && old.Status != state.StatusCreated, // it may be gone, and its attempt spent
		!back && !known, // the new half might take the old one over, which then goes
		!back && t.resolver.sameObject(old, inputs):
		return t.resumeReplace(ctx, c, inputs, row)
	}
	if primary != nil && t.resolver.cannotResume(primary, row, inputs) {
		if err := t.caller.destroy(ctx, primary, notWrittenAhead); err != nil {
			return err
		}
		primary = nil
	}
	if back {
		return t.restoreOldHalf(ctx, c, inputs, row)
	}
	err := t.journal.writeAhead(row, primary)
	if err == nil {
		err = t.caller.createReplacement(ctx, row, inputs, primary, t.journal.markDeleting(old))
	}
	// A clean-up of an earlier run may have got to the old half: if this is undone, that is
	// looked at again rather than trusted.
	return t.doneCreateFirst(row, err, old, t.journal.markDeleting(old), c.Desired)
}

// restoreOldHalf makes the old half of an interrupted replace the node's own again. It is created
// over, as what an interrupted delete leaves is: a clean-up may have got to it.
func (t *task) restoreOldHalf(ctx context.Context, c *plan.Change, inputs map[string]any, row *state.Row) error {
	old := c.PendingDestroy.Row
	outputs, err := t.Secrets.plainOutputs(old)
	if err != nil {
		return unreadable(old, err)
	}
	row.Outputs, row.WasConfirmed = outputs, true
	row.Status, row.Attempt = state.StatusCreating, t.NewID()
	if err := t.journal.ahead(state.Batch{PutRows: []*state.Row{row}, DeletePending: []string{c.NodeID}}); err != nil {
		return err
	}
	t.ledger.note(func() { t.ledger.report.Downgraded[c.NodeID] = string(plan.Update) })
	err = t.caller.create(ctx, row, inputs, old, writtenAhead)
	return t.done(row, err, &t.ledger.report.Updated, undo{kind: undoUpdated, prior: old, node: c.Desired})
}

func createFirstEntry(old *state.Row) *state.PendingDestroy {
	return &state.PendingDestroy{NodeID: old.ID, Row: old, Mode: state.CreateBeforeDestroy}
}

// doneCreateFirst leaves the old half to the clean-up and confirms the new one. back is the row
// that an undo writes.
func (t *task) doneCreateFirst(row *state.Row, err error, old, back *state.Row, node *ir.Node) error {
	if err == nil {
		t.ledger.note(func() { t.ledger.old[row.ID] = createFirstEntry(old) })
	}
	return t.done(row, err, &t.ledger.report.Replaced, undo{kind: undoReplacedFirst, prior: back, node: node})
}
