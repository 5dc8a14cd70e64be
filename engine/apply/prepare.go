package apply

import (
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// prepare resolves a node's inputs, builds its next row and claims its address (EX-15).
func (t *task) prepare(c *plan.Change) (inputs map[string]any, row *state.Row, err error) {
	if inputs, row, err = t.resolved(c); err == nil {
		err = t.accept(c, inputs)
	}
	return inputs, row, err
}

// accept validates the resolved inputs of a node and claims its address. It must precede any write
// or call for the node (providers.md D15).
func (t *task) accept(c *plan.Change, inputs map[string]any) error {
	n := c.Desired
	if schema := t.Schemas.Type(n.Type); schema != nil {
		if err := schema.CheckInputs(inputs, keptFields(n, t.resolver.declared(n.ID))...); err != nil {
			e := model.Errorf(model.ProviderError, model.ClassUser, "%s: %w", n.ID, err)
			e.NodeID, e.Op, e.ResourceType = n.ID, string(c.Action), n.Type
			return e
		}
	}
	return t.addresses.claim(c, inputs)
}

// keptFields returns the ignored fields that hold their recorded value instead of the config's
// (DF-28). A refresh may have recorded a value that no config could declare.
func keptFields(n, declared *ir.Node) []string {
	var kept []string
	for _, field := range n.IgnoredProperties() {
		if !ir.Equal(n.Properties[field], declared.Properties[field]) {
			kept = append(kept, field)
		}
	}
	return kept
}

// resolved returns a node's inputs and its next row. The inputs are coerced only when they are put
// into a request, because the digests in rows and plans cover the uncoerced values.
func (t *task) resolved(c *plan.Change) (inputs map[string]any, row *state.Row, err error) {
	n := c.Desired
	values := t.resolver.valuesFor(n)
	inputs, err = values.Concrete(n.Properties)
	if err != nil {
		if sealed := t.Secrets.checkRefsDecrypt(n.Properties, t.plan.Snapshot); sealed != nil {
			err = sealed // more specific than "no value"
		}
		return nil, nil, model.Errorf(model.KindOf(err), model.ClassOf(err), "%s: %w", n.ID, err)
	}
	row = rowOf(c, t.NewID)
	row.UpdatedAt = t.Now()
	if err := t.sessions.recordAccount(t.control.stopped, row, inputs, t.plan.Snapshot.Rows[n.ID]); err != nil {
		return nil, nil, failed(err, string(c.Action), row)
	}
	if row.SecretDigests, err = t.Secrets.secretDigests(c, row.RowUID, t.plan.Snapshot.Outputs, t.resolver.secret); err != nil {
		return nil, nil, err
	}
	if row.RefDigests, err = plan.RefDigests(n, t.Schemas, values, t.journal.sealer().isSecretOutput, t.Secrets.salt()); err != nil {
		return nil, nil, err
	}
	return inputs, row, nil
}

// rowOf builds the next row of a node, without the parts that need resolved values.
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
