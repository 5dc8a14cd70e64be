package apply

import (
	"context"
	"errors"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// create creates a node that has no confirmed row (EX-9). An interrupted create with the same
// identity is retried with the same attempt. If the identity differs, its object is destroyed
// first.
func (t *task) create(ctx context.Context, c *plan.Change) error {
	inputs, row, err := t.prepare(c)
	if err != nil {
		return err
	}
	left := t.plan.Snapshot.Rows[c.NodeID]
	t.ledger.note(func() {
		if t.ledger.gone[c.NodeID] { // in phase 0
			left = nil
		}
	})
	err = t.createOver(ctx, row, inputs, left)
	return t.done(row, err, &t.ledger.report.Created, undo{kind: undoCreated, node: c.Desired})
}

// createOver creates a node. left is the row of an earlier, unconfirmed create, or nil.
func (t *task) createOver(ctx context.Context, row *state.Row, inputs map[string]any, left *state.Row) error {
	if left != nil && t.resolver.cannotResume(left, row, inputs) {
		if err := t.caller.deletable(left); err != nil {
			return err
		}
		return t.destroyThenCreate(ctx, row, inputs, left)
	}
	if err := t.journal.writeAhead(row, left); err != nil {
		return err
	}
	return t.caller.create(ctx, row, inputs, left, writtenAhead)
}

// replace destroys and recreates a node, in the order that the plan specifies.
func (t *task) replace(ctx context.Context, c *plan.Change) error {
	inputs, row, err := t.prepare(c)
	if err != nil {
		return err
	}
	return t.replaceWith(ctx, c, inputs, row)
}

// replaceWith is like replace, with the inputs and the next row already prepared.
func (t *task) replaceWith(ctx context.Context, c *plan.Change, inputs map[string]any, row *state.Row) error {
	if t.ledger.early[c.NodeID] == nil {
		if err := t.caller.deletable(oldHalf(c)); err != nil {
			return err
		}
	}
	switch {
	case c.CreateBeforeDestroy && c.PendingDestroy != nil:
		return t.resumeCreateFirst(ctx, c, inputs, row)
	case c.CreateBeforeDestroy:
		return t.replaceCreateFirst(ctx, c, inputs, row)
	case t.ledger.early[c.NodeID] != nil:
		return t.replaceEarly(ctx, c, inputs, row)
	case c.PendingDestroy != nil:
		return t.resumeReplace(ctx, c, inputs, row)
	}
	err := t.destroyPending(ctx, c.NodeID, t.plan.Snapshot.Pending[c.NodeID])
	if err == nil {
		err = t.destroyThenCreate(ctx, row, inputs, c.Prior)
	}
	return t.done(row, err, &t.ledger.report.Replaced, undo{kind: undoReplaced, prior: c.Prior, node: c.Desired})
}

// replaceEarly creates the new half of a replace whose old half was destroyed in phase 0. That
// destroy has its own undo.
func (t *task) replaceEarly(ctx context.Context, c *plan.Change, inputs map[string]any, row *state.Row) error {
	ahead := t.ledger.early[c.NodeID]
	var err error
	if c.PendingDestroy != nil && t.plan.Snapshot.Rows[c.NodeID] != nil { // an earlier run may have tried it
		err = t.createOver(ctx, row, inputs, ahead)
	} else if err = t.journal.writeAhead(row, ahead); err == nil {
		err = t.caller.create(ctx, row, inputs, nil, writtenAhead)
	}
	return t.done(row, err, &t.ledger.report.Replaced, undo{kind: undoCreated, node: c.Desired})
}

// resumeReplace completes an interrupted replace from its pending destroy, destroying first (EX-13).
func (t *task) resumeReplace(ctx context.Context, c *plan.Change, inputs map[string]any, row *state.Row) error {
	primary, entry := t.plan.Snapshot.Rows[c.NodeID], t.plan.Snapshot.Pending[c.NodeID]
	var err error
	if primary != nil && t.resolver.cannotResume(primary, row, inputs) {
		// The config changed after the interruption: there may be two old halves.
		if err = t.caller.destroyOld(ctx, entry, notWrittenAhead); err == nil {
			err = t.destroyThenCreate(ctx, row, inputs, primary)
		}
	} else if err = t.journal.writeAhead(row, primary); err == nil {
		if err = t.caller.destroyOld(ctx, entry, writtenAhead); err == nil {
			err = withDeletedHint(t.caller.create(ctx, row, inputs, primary, notWrittenAhead), entry.Row)
		}
	}
	return t.done(row, err, &t.ledger.report.Replaced, undo{kind: undoReplaced, prior: entry.Row, node: c.Desired})
}

// oldHalf returns the row that a replace destroys: that of the pending destroy for an interrupted
// replace, and Prior otherwise (EX-13).
func oldHalf(c *plan.Change) *state.Row {
	if c.PendingDestroy != nil {
		return c.PendingDestroy.Row
	}
	return c.Prior
}

// destroyThenCreate records the pending destroy and the new row in one write, then destroys the old
// object and creates the new one (EX-11).
func (t *task) destroyThenCreate(ctx context.Context, row *state.Row, inputs map[string]any, old *state.Row) error {
	row.Status, row.Attempt = state.StatusCreating, t.NewID()
	entry := &state.PendingDestroy{NodeID: row.ID, Row: old, Mode: state.DestroyBeforeCreate}
	if err := t.journal.ahead(state.Batch{PutRows: []*state.Row{row}, PutPending: []*state.PendingDestroy{entry}}); err != nil {
		return err
	}
	if err := t.caller.destroyOld(ctx, entry, writtenAhead); err != nil {
		return err
	}
	return withDeletedHint(t.caller.create(ctx, row, inputs, nil, notWrittenAhead), old)
}

// withDeletedHint adds to the error of a create a hint that the old object is already deleted
// (EX-11). It returns nil if err is nil.
func withDeletedHint(err error, old *state.Row) error {
	if err == nil || old.Kind == model.KindData {
		return err
	}
	return withHint(err, "the old object of "+old.ID+" is deleted already; the next apply makes the node again")
}

// withHint returns a copy of err with hint appended to its hints.
func withHint(err error, hint string) *model.Error {
	e := *asError(err)
	if e.Hint != "" {
		hint = e.Hint + "; " + hint
	}
	e.Hint = hint
	return &e
}

// update changes a node in place and merges the returned outputs into the recorded ones (EX-10).
func (t *task) update(ctx context.Context, c *plan.Change) error {
	inputs, row, err := t.resolved(c)
	if err != nil {
		return err
	}
	if c.Prior.InputHash == "" && t.resolver.identityChanged(c.Prior, row, inputs) {
		return t.putOff(c)
	}
	if err := t.accept(c, inputs); err != nil {
		return err
	}
	return t.updateWith(ctx, c, inputs, row)
}

// putOff skips an update that turns out to need a replace, which the reviewed plan did not show.
// The node keeps its address and its poisoned row, so the next plan shows the replace.
func (t *task) putOff(c *plan.Change) error {
	if err := t.addresses.claim(c, t.resolver.inputsOf(c.Prior)); err != nil {
		return err
	}
	t.ledger.note(func() {
		t.ledger.report.Postponed[c.NodeID] = "it needs a replace that this plan did not show; plan again"
		t.ledger.report.Noop = append(t.ledger.report.Noop, c.NodeID)
	})
	return nil
}

// updateWith runs an update. It poisons the row before the call, so that if the run crashes and the
// config is reverted, the next plan still updates the node. That write also verifies the fence
// (EX-18).
func (t *task) updateWith(ctx context.Context, c *plan.Change, inputs map[string]any, row *state.Row) error {
	if field := t.resolver.movedIgnored(c, row, inputs); field != "" {
		return failed(model.Errorf(model.ProviderError, model.ClassUser,
			"%s ignores changes of '%s', which cannot change in place, and what that field refers to has another value now; "+
				"replace the node, or take the field out of ignore_changes", row.ID, field), "update", row)
	}
	before, err := t.Secrets.plainOutputs(c.Prior)
	if err != nil {
		return err
	}
	poisoned := *c.Prior
	poisoned.InputHash, poisoned.UpdatedAt = "", t.Now()
	if err := t.journal.ahead(state.Batch{PutRows: []*state.Row{&poisoned}}); err != nil {
		return err
	}
	request := t.caller.request(row, inputs, c.Prior)
	outputs, err := t.caller.mutate(ctx, "update", row, writtenAhead, request, model.Operations.Update)
	merged := overlaid(before, outputs)
	if err != nil {
		return t.recordFailedUpdate(ctx, err, c.Prior, merged)
	}
	delete(merged, model.FormerOwnerOutput)
	row.Outputs, row.Attempt = merged, c.Prior.Attempt
	return t.done(row, nil, &t.ledger.report.Updated, undo{kind: undoUpdated, prior: c.Prior, node: c.Desired})
}

// recordFailedUpdate restores the prior row, with any returned outputs, so that the next plan
// retries the update. If the call was cancelled its effect is unknown, and the row stays poisoned.
func (t *task) recordFailedUpdate(ctx context.Context, failure error, prior *state.Row, outputs map[string]any) error {
	row := *prior
	row.Outputs = outputs
	if outcomeUnknown(ctx, failure) {
		row.InputHash = ""
	}
	return t.journal.commitAfterFailure(failure, state.Batch{PutRows: []*state.Row{&row}})
}

// done publishes a node's outputs, registers its undo, adds it to list and confirms its row, in
// that order (EX-9, EX-14). If err is not nil, done only returns it.
func (t *task) done(row *state.Row, err error, list *[]string, u undo) error {
	if err != nil {
		return err
	}
	row.Status, row.WasConfirmed, row.UpdatedAt = state.StatusCreated, false, t.Now()
	u.id, u.made = row.ID, row
	t.resolver.publish(row.ID, row.Outputs)
	t.ledger.note(func() {
		t.ledger.undos = append(t.ledger.undos, u)
		*list = append(*list, row.ID)
	})
	t.releaseSlot(row)
	if err := t.journal.confirm(row); err != nil || t.Retain == nil {
		return err
	}
	if err := t.Retain(t.control.stopped, model.HeapSize(row.Outputs)); err != nil {
		e := model.Errorf(model.KindOf(err), model.ClassOf(err), "the outputs of %s were recorded, and the run ends with it: %w", row.ID, err)
		e.Cause = errors.Join(errNotRetained, err)
		return e
	}
	return nil
}
