package apply

import (
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// checkIdentityDecrypts returns an error if a sealed value that the provider needs to locate the
// row's resource cannot be decrypted. Without that value the provider would report the resource as
// missing, and the row of a live resource would be dropped. Other unreadable values, and secrets
// that no longer resolve, do not block a delete (EX-17, X-23).
func (s Secrets) checkIdentityDecrypts(row *state.Row, schemas *model.Schemas, snapshot *state.Snapshot) error {
	schema := schemas.Type(row.Type)
	for _, name := range slices.Sorted(maps.Keys(row.Outputs)) {
		if v := row.Outputs[name]; model.IsSealed(v) && outputIdentifies(schema, name) {
			if _, err := s.unseal(v, row.RowUID, name); err != nil {
				return unreadable(row, err)
			}
		}
	}
	if schema != nil && schema.IdentityField != "" && row.Outputs[schema.IdentityField] != nil {
		return nil // located by its id, not by its inputs
	}
	for _, name := range slices.Sorted(maps.Keys(row.Properties)) {
		if schema == nil || inputIdentifies(schema, name) {
			if err := s.checkRefsDecrypt(row.Properties[name], snapshot); err != nil {
				return unreadable(row, err)
			}
		}
	}
	return nil
}

// unreadable wraps the error from decrypting a value of row.
func unreadable(row *state.Row, err error) error {
	return model.Errorf(model.KindOf(err), model.ClassOf(err), "what is recorded of %s cannot be read: %w", row.ID, err)
}

// outputIdentifies reports whether a provider may need the named output to locate a resource: it is
// the identity field or an echoed identifying input, or the type does not declare how it is
// located.
func outputIdentifies(schema *model.ResourceType, name string) bool {
	return schema == nil || name == schema.IdentityField || inputIdentifies(schema, name) ||
		schema.IdentityField == "" && schema.Address == nil
}

func inputIdentifies(schema *model.ResourceType, name string) bool {
	f := schema.Field(name)
	return f != nil && (f.Mutability == model.Immutable || f.PhysicalName)
}

// checkRefsDecrypt returns an error if v refers to a sealed output that cannot be decrypted.
func (s Secrets) checkRefsDecrypt(v any, snapshot *state.Snapshot) error {
	var failure error
	open := func(v any, owner, field string) {
		if failure == nil && model.IsSealed(v) {
			_, failure = s.unseal(v, owner, field)
		}
	}
	for _, ref := range model.References(v) {
		if row := sourceRow(snapshot, ref.NodeID); row != nil {
			open(row.Outputs[ref.Output], row.RowUID, ref.Output)
		}
	}
	model.Walk(v, func(v model.Value) bool {
		if key, ok := model.AsStackOutput(v); ok {
			open(snapshot.Outputs[key].Value, key, "")
		}
		return failure == nil
	})
	return failure
}

// sourceRow returns the row that a node's dependents were applied against: the old half until the
// new one is confirmed, and the node's row otherwise.
func sourceRow(snapshot *state.Snapshot, id string) *state.Row {
	row := snapshot.Rows[id]
	if entry := snapshot.Pending[id]; entry != nil && (row == nil || row.Status != state.StatusCreated) {
		return entry.Row
	}
	return row
}
