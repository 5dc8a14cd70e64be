package apply

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/resolve"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// undo is a completed step of a run, with the data needed to reverse it (EX-25).
type undo struct {
	id    string
	kind  undoKind
	prior *state.Row // the row before the step; nil for a create
	made  *state.Row // the row after a create or update, unsealed; otherwise nil
	node  *ir.Node   // kept instead of the inputs, which may be large and are resolved again
}

type undoKind int

const (
	undoCreated       undoKind = iota // delete the object and its row
	undoUpdated                       // update to the old inputs, write the old row back
	undoReplaced                      // delete the new half, create the old one again
	undoReplacedFirst                 // delete the new half; the old one is still there
	undoDestroyed                     // recreate the old half that phase 0 destroyed
	undoRow                           // write the old row back
)

// undo reverses one step. Undoing the update of a data source only restores its row.
func (s *saga) undo(ctx context.Context, u undo) error {
	proved, err := s.poison(u)
	if err != nil {
		return err
	}
	data := u.made != nil && u.made.Kind == model.KindData
	switch u.kind {
	case undoCreated:
		return s.undoCreate(ctx, u, proved)
	case undoUpdated:
		if !data {
			return s.undoUpdate(ctx, u, proved)
		}
	case undoReplaced:
		return s.undoReplace(ctx, u)
	case undoReplacedFirst:
		if err := s.deleteCreated(ctx, u, proved); err != nil {
			return err
		}
		if err := s.journal.commit(state.Batch{PutRows: []*state.Row{u.prior}, DeletePending: []string{u.id}}); err != nil {
			return err
		}
		s.ledger.note(func() { delete(s.ledger.old, u.id) })
		return nil
	case undoDestroyed:
		return s.undoDestroy(ctx, u)
	case undoRow:
	}
	return s.journal.commit(state.Batch{PutRows: []*state.Row{u.prior}})
}

// undoCreate deletes a created object, using the outputs of its create (T-105). If the delete fails
// without being cancelled, the object is known to exist, and its row is written back confirmed but
// poisoned.
func (s *saga) undoCreate(ctx context.Context, u undo, proved bool) error {
	if err := s.deleteCreated(ctx, u, proved); err != nil {
		if outcomeUnknown(ctx, err) {
			return err
		}
		row := *u.made
		row.InputHash = ""
		return s.journal.commitAfterFailure(err, state.Batch{PutRows: []*state.Row{&row}})
	}
	return s.journal.commit(state.Batch{DeleteRows: []string{u.id}})
}

// deleteCreated deletes the object that this run created.
func (s *saga) deleteCreated(ctx context.Context, u undo, proved bool) error {
	if u.made.Kind == model.KindData {
		return nil
	}
	made := s.appliedInputs(u)
	request := s.caller.madeRequest(u.made, made, made)
	_, err := s.caller.mutate(ctx, "delete", u.made, proved, request, deleting)
	return err
}

// appliedInputs resolves the inputs that the step was applied with, omitting those that no longer
// resolve. The values are unchanged, because the rollback keeps the outputs of recreated nodes
// separately.
func (s *saga) appliedInputs(u undo) map[string]any {
	values := s.resolver.valuesFor(u.node)
	inputs, err := values.Concrete(u.node.Properties)
	if err != nil {
		return values.Lenient(u.node.Properties)
	}
	return inputs
}

// undoUpdate updates the resource to its old inputs, resolved with rollbackValues (T-107), and
// restores the old row.
func (s *saga) undoUpdate(ctx context.Context, u undo, proved bool) error {
	inputs, err := s.rollbackValues().Concrete(u.prior.Properties)
	if err != nil {
		return err
	}
	request := s.caller.madeRequest(u.made, inputs, s.appliedInputs(u))
	if outputs, err := s.caller.mutate(ctx, "update", u.made, proved, request, model.Operations.Update); err != nil {
		if len(outputs) == 0 {
			return err
		}
		row := *u.made
		row.InputHash, row.Outputs = "", overlaid(outputsOf(u.made), outputs)
		return s.journal.commitAfterFailure(err, state.Batch{PutRows: []*state.Row{&row}})
	}
	row := *u.prior
	if s.rotated(u.prior) {
		row.InputHash = ""
	}
	return s.journal.confirm(&row)
}

// rotated reports whether a secret of row has changed since the row was written. An undo then
// applies the new value, so the resource does not match the row.
func (s *saga) rotated(row *state.Row) bool {
	if s.Secrets.Digests == nil || s.Secrets.Resolve == nil {
		return false
	}
	for field, v := range row.Properties {
		recorded := row.SecretDigests[field]
		if recorded == "" || !model.HoldsSecret(v) {
			continue
		}
		text, err := plan.SecretText(v, s.resolver.secret)
		if err != nil {
			return true
		}
		if same, err := s.Secrets.Digests.Matches(recorded, text, row.RowUID+":"+field, row.ID+":"+field); err != nil || !same {
			return true
		}
	}
	return false
}

// undoReplace deletes the new half and recreates the old one. It first writes the old row ahead,
// with the new half as its pending destroy.
func (s *saga) undoReplace(ctx context.Context, u undo) error {
	inputs, row, err := s.prepareRecreate(u)
	if err != nil {
		return err
	}
	entry := &state.PendingDestroy{NodeID: u.id, Row: u.made, Mode: state.DestroyBeforeCreate}
	if err := s.journal.ahead(state.Batch{PutRows: []*state.Row{row}, PutPending: []*state.PendingDestroy{entry}}); err != nil {
		return err
	}
	if err := s.deleteCreated(ctx, u, writtenAhead); err != nil {
		return err
	}
	if err := s.journal.commit(state.Batch{DeletePending: []string{u.id}}); err != nil {
		return err
	}
	return withDeletedHint(s.recreate(ctx, u, row, inputs, notWrittenAhead), u.prior)
}

// undoDestroy recreates an old half that phase 0 destroyed. It fails if the create of the new half
// failed: that object may exist and keeps the row (EX-26), and one row cannot track both.
func (s *saga) undoDestroy(ctx context.Context, u undo) error {
	if row := s.journal.row(u.id); row != nil && s.ledger.tried[u.id] {
		return model.Errorf(model.ProviderError, model.ClassUnknown,
			"%s was destroyed before its replacement, which failed and may exist; apply again to finish the replace", u.id)
	}
	inputs, row, err := s.prepareRecreate(u)
	if err != nil {
		return err
	}
	if err := s.journal.ahead(state.Batch{PutRows: []*state.Row{row}}); err != nil {
		return err
	}
	return withDeletedHint(s.recreate(ctx, u, row, inputs, writtenAhead), u.prior)
}

// prepareRecreate returns the inputs and the write-ahead row for recreating an old half. The inputs
// use the outputs of nodes that were recreated before it.
func (s *saga) prepareRecreate(u undo) (inputs map[string]any, row *state.Row, err error) {
	if inputs, err = s.rollbackValues().Concrete(u.prior.Properties); err != nil {
		return nil, nil, err
	}
	ahead := *u.prior
	ahead.Status, ahead.Attempt, ahead.Outputs, ahead.UpdatedAt = state.StatusCreating, s.NewID(), map[string]any{}, s.Now()
	ahead.WasConfirmed = false
	return inputs, &ahead, nil
}

// recreate creates an old half again and confirms its prior row with the new outputs.
func (s *saga) recreate(ctx context.Context, u undo, row *state.Row, inputs map[string]any, proved bool) error {
	if err := s.caller.create(ctx, row, inputs, nil, proved); err != nil {
		return err
	}
	node := &ir.Node{ID: row.ID, Type: row.Type, Properties: row.Properties}
	digests, err := plan.RefDigests(node, s.Schemas, s.rollbackValues(), s.journal.sealer().isSecretOutput, s.Secrets.salt())
	if err != nil {
		return err
	}
	row.Status, row.InputHash, row.RefDigests = state.StatusCreated, u.prior.InputHash, digests
	if s.rotated(u.prior) {
		row.InputHash = ""
	}
	s.restored[u.id] = row.Outputs
	var stale []*state.Row
	same := s.sameOutputs(u.prior, row.Outputs)
	if !same {
		stale = s.staleDependents(u.id)
	}
	if err := s.journal.confirm(row, stale...); err != nil {
		return err
	}
	s.remade[u.id] = !same
	return nil
}

// rollbackValues returns the values at the start of the run, overridden by the outputs of recreated nodes.
func (s *saga) rollbackValues() resolve.Values {
	values := s.resolver.before
	values.Output = func(ref model.Reference) (any, bool) {
		if outputs, ok := s.restored[ref.NodeID]; ok {
			v, ok := outputs[ref.Output]
			return v, ok
		}
		return s.resolver.before.Output(ref)
	}
	return values
}
