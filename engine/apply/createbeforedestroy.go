package apply

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// replaceCreateFirst creates the new object while the old one still exists. The old half is
// recorded in the same write as the new row, and destroyed in the cleanup phase (EX-12, EX-13).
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

// resumeCreateFirst completes an interrupted create-first replace. The config may have changed
// since. An unconfirmed new half with a different identity is destroyed at once, as nothing can
// depend on it. If the config again describes the old half, that half is restored.
func (t *task) resumeCreateFirst(ctx context.Context, c *plan.Change, inputs map[string]any, row *state.Row) error {
	primary, old := t.plan.Snapshot.Rows[c.NodeID], c.PendingDestroy.Row
	back, known := t.resolver.sameIdentity(old, row, inputs)
	switch {
	case back && old.Status != state.StatusCreated, // the old half may be deleted, and its attempt used up
		!back && !known, // the create might adopt the old object, which the cleanup would delete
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
	// An earlier run's cleanup may have deleted the old half, so an undo restores its row as unconfirmed.
	return t.doneCreateFirst(row, err, old, t.journal.markDeleting(old), c.Desired)
}

// restoreOldHalf makes the old half of an interrupted replace the node's row again. It calls
// create, as after an interrupted delete, because a cleanup may have deleted the object.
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

// doneCreateFirst queues the old half for cleanup and confirms the new one. back is the row that an
// undo restores.
func (t *task) doneCreateFirst(row *state.Row, err error, old, back *state.Row, node *ir.Node) error {
	if err == nil {
		t.ledger.note(func() { t.ledger.old[row.ID] = createFirstEntry(old) })
	}
	return t.done(row, err, &t.ledger.report.Replaced, undo{kind: undoReplacedFirst, prior: back, node: node})
}
