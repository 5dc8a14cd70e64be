package apply

import (
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// prepare resolves a node's inputs, makes its next row and takes its address (EX-15).
func (t *task) prepare(c *plan.Change) (inputs map[string]any, row *state.Row, err error) {
	if inputs, row, err = t.resolved(c); err == nil {
		err = t.addresses.claim(c, inputs)
	}
	return inputs, row, err
}

// resolved are a node's inputs and its next row.
func (t *task) resolved(c *plan.Change) (inputs map[string]any, row *state.Row, err error) {
	n := c.Desired
	values := t.resolver.valuesFor(n)
	inputs, err = values.Concrete(n.Properties)
	if err != nil {
		if sealed := t.Secrets.legible(n.Properties, t.plan.Snapshot); sealed != nil {
			err = sealed // rather than that there is no value
		}
		return nil, nil, model.Errorf(model.KindOf(err), model.ClassOf(err), "%s: %w", n.ID, err)
	}
	row = rowOf(c, t.NewID)
	row.UpdatedAt = t.Now()
	if row.SecretDigests, err = t.Secrets.secretDigests(c, row.RowUID, t.plan.Snapshot.Outputs, t.resolver.secret); err != nil {
		return nil, nil, err
	}
	if row.RefDigests, err = plan.RefDigests(n, t.Schemas, values, t.journal.sealer().covert, t.Secrets.salt()); err != nil {
		return nil, nil, err
	}
	return inputs, row, nil
}

// rowOf is the next row of a node, as far as it needs no value of another.
func rowOf(c *plan.Change, newID func() string) *state.Row {
	n := c.Desired
	row := &state.Row{
		ID:                  n.ID,
		Type:                n.Type,
		Kind:                n.Kind,
		Environment:         n.Environment,
		Provider:            n.Provider,
		ProviderVersion:     n.ProviderVersion,
		InputHash:           c.DesiredHash,
		Outputs:             map[string]any{},
		Properties:          n.Properties,
		Dependencies:        n.Dependencies,
		DependsOn:           plan.RecordedOrder(n),
		PreventDestroy:      n.PreventDestroy,
		CreateBeforeDestroy: n.CreateBeforeDestroy,
		Status:              state.StatusCreated,
	}
	switch {
	case c.Prior != nil && c.Prior.RowUID != "":
		row.RowUID = c.Prior.RowUID
	case c.PendingDestroy != nil && c.PendingDestroy.Row.RowUID != "":
		row.RowUID = c.PendingDestroy.Row.RowUID
	default:
		row.RowUID = newID()
	}
	return row
}

func outputsOf(row *state.Row) map[string]any {
	if row.Outputs == nil {
		return map[string]any{}
	}
	return row.Outputs
}
