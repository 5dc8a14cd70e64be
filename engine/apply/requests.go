package apply

import (
	"context"
	"errors"
	"maps"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// create calls create for a row that is written ahead; proved says whether that write came
// right before. left is what an earlier try of this very create recorded. Outputs beside an
// error stay on the row.
func (cl *caller) create(ctx context.Context, row *state.Row, inputs map[string]any, left *state.Row, proved bool) error {
	return cl.createOrWithdraw(ctx, row, inputs, left, proved, state.Batch{DeleteRows: []string{row.ID}})
}

// createReplacement is make for the new half of a create-first replace. If nothing is made, old is
// the row of the node again.
func (cl *caller) createReplacement(ctx context.Context, row *state.Row, inputs map[string]any, left, old *state.Row) error {
	return cl.createOrWithdraw(ctx, row, inputs, left, writtenAhead, state.Batch{PutRows: []*state.Row{old}, DeletePending: []string{row.ID}})
}

// createOrWithdraw writes withdrawal if the create made nothing, because the object is somebody else's
// (providers.md 1.7, rule 3) or because its first try had no effect.
func (cl *caller) createOrWithdraw(ctx context.Context, row *state.Row, inputs map[string]any, left *state.Row, proved bool, withdrawal state.Batch) error {
	cl.ledger.note(func() { cl.ledger.tried[row.ID] = true })
	request := cl.request(row, inputs, left)
	request.Attempt = row.Attempt // a row of an older release may have none
	outputs, err := cl.mutate(ctx, "create", row, proved, request, model.Operations.Create)
	fault := model.FaultOf(err)
	foreign := fault != nil && fault.Kind == model.FaultAlreadyExists
	untouched := left == nil && errors.As(err, new(model.NoEffectError))
	switch {
	case err == nil:
		row.Outputs = outputs
		return nil
	case len(outputs) > 0:
		row.Outputs = overlaid(outputsOf(row), outputs) // an earlier try may have got further
		return cl.journal.commitAfterFailure(err, state.Batch{PutRows: []*state.Row{row}})
	case !foreign && !untouched:
		return err
	case outputs == nil: // there were some, which cannot be stored
		return err
	case foreign:
		err = withHint(err, "nothing was made; import the object that exists, or choose another name")
	}
	cl.ledger.note(func() {
		delete(cl.ledger.tried, row.ID)
		if len(row.Outputs) > 0 {
			cl.ledger.report.orphan(row.ID, "what an earlier run recorded of it is forgotten: its provider says that the object is somebody else's")
		}
	})
	return cl.journal.commitAfterFailure(err, withdrawal)
}

// request is the argument of a call; recorded is nil for a node without a row. Recorded
// outputs that do not open are absent: what the call cannot do without was looked at before.
func (cl *caller) request(row *state.Row, inputs map[string]any, recorded *state.Row) *model.Request {
	schema := cl.Schemas.Type(row.Type)
	r := &model.Request{Node: model.NodeOf(row.ID), Attempt: row.Attempt, Inputs: schema.Coerce(inputs), Source: cl.Source}
	if recorded != nil {
		outputs, _ := cl.Secrets.plainOutputs(recorded)
		r.Attempt = recorded.Attempt
		r.Prior = &model.Prior{
			Outputs: model.Clone(outputs).(map[string]any), Inputs: schema.Coerce(cl.resolver.inputsOf(recorded)), Unconfirmed: recorded.Unconfirmed(),
		}
	}
	return r
}

// madeRequest is a request about what this run made or changed.
func (cl *caller) madeRequest(row *state.Row, made, inputs map[string]any) *model.Request {
	schema := cl.Schemas.Type(row.Type)
	return &model.Request{
		Node: model.NodeOf(row.ID), Attempt: row.Attempt, Inputs: schema.Coerce(made), Source: cl.Source,
		Prior: &model.Prior{Outputs: model.Clone(outputsOf(row)).(map[string]any), Inputs: schema.Coerce(model.Clone(inputs).(map[string]any))},
	}
}

// destroyOld destroys the old half of a replace; its entry goes once that is confirmed
// and before anything is made that could bear the same identity (EX-13).
func (cl *caller) destroyOld(ctx context.Context, entry *state.PendingDestroy, proved bool) error {
	if err := cl.destroy(ctx, entry.Row, proved); err != nil {
		return err
	}
	return cl.journal.commit(state.Batch{DeletePending: []string{entry.NodeID}})
}

// destroy calls the provider for a recorded half, rebuilt from its row against what
// was recorded when the run started; inputs that cannot be resolved any more are
// absent. A data source is only forgotten.
func (cl *caller) destroy(ctx context.Context, row *state.Row, proved bool) error {
	if row.Kind == model.KindData {
		return nil
	}
	if cl.Schemas.Type(row.Type) == nil {
		e := model.Errorf(model.ProviderError, model.ClassUser,
			"the type '%s' of %s is unknown; use a release that has it", row.Type, row.ID)
		e.NodeID, e.Op, e.ResourceType = row.ID, "delete", row.Type
		return e
	}
	if err := cl.deletable(row); err != nil {
		return err
	}
	request := cl.request(row, cl.resolver.inputsOf(row), row)
	if err := cl.addresses.shared(row, request.Inputs); err != nil {
		return err
	}
	_, err := cl.mutate(ctx, "delete", row, proved, request, deleting)
	return err
}

// deletable is an error if what a row stands for could not be found because something that
// is recorded of it does not open. It is asked before anything is written as well, so that
// the row stays as it is.
func (cl *caller) deletable(row *state.Row) error {
	if row.Kind == model.KindData {
		return nil
	}
	if err := cl.Secrets.checkIdentityDecrypts(row, cl.Schemas, cl.plan.Snapshot); err != nil {
		return failed(err, "delete", row)
	}
	return nil
}

// overlaid is a copy of recorded outputs with those of a call laid over them.
func overlaid(recorded, outputs map[string]any) map[string]any {
	merged := maps.Clone(recorded)
	maps.Copy(merged, outputs)
	return merged
}
