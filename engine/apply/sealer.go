package apply

import (
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/resolve"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// sealer decides which outputs are secret and encrypts them.
type sealer struct {
	Secrets
	schemas *model.Schemas
	secrecy *plan.Secrecy
	values  resolve.Values
	// stored returns a row as it is in the store, or nil. outputs holds the committed stack outputs.
	stored  func(id string) *state.Row
	outputs map[string]state.Output
}

// row returns row with its secret outputs encrypted, without modifying the argument (SC-9, SC-10).
// An output is secret if it is sensitive, derives from a secret, contains a secret of the run or of
// the node's inputs, or is sealed in the stored row. Values that are already sealed are left alone.
//
// Without a Recorder nothing is encrypted, but the values are still added to the redactor, since
// they may appear in an error.
func (s sealer) row(row *state.Row) (*state.Row, error) {
	var outputs map[string]any
	was := s.stored(row.ID)
	secret := s.secretOf(row)
	for name, v := range row.Outputs {
		if model.IsSealed(v) || !secret(name, v) && (was == nil || !model.IsSealed(was.Outputs[name])) {
			continue
		}
		s.redactor.add(v)
		if s.Recorder == nil {
			continue
		}
		sealed, err := s.Recorder.Seal(v, row.RowUID, name)
		if err != nil {
			return nil, err
		}
		if outputs == nil {
			outputs = maps.Clone(row.Outputs)
		}
		outputs[name] = sealed
	}
	if outputs == nil {
		return row, nil
	}
	out := *row
	out.Outputs = outputs
	return &out, nil
}

// secretOf returns a predicate for the secret outputs of row. All outputs of an unknown type are secret.
func (s sealer) secretOf(row *state.Row) func(name string, v any) bool {
	schema := s.schemas.Type(row.Type)
	if schema == nil {
		return func(string, any) bool { return true }
	}
	forms := s.secretForms(schema, row, row.Outputs)
	return func(name string, v any) bool {
		f := schema.Field(name) // a sensitive copy of a config file is hidden, so it is sealed too (SC-9)
		return f != nil && f.Sensitive || s.derived(schema, name, row) || s.containsSecret(v) || containsAny(v, forms)
	}
}

// derived reports whether an output of row derives from a secret input (SC-9).
func (s sealer) derived(schema *model.ResourceType, name string, row *state.Row) bool {
	return plan.Derived(schema, name, row.Properties, func(v any) bool {
		found := s.namesSecret(v)
		model.Walk(v, func(v model.Value) bool {
			if ref, ok := model.AsReference(v); ok {
				found = found || s.isSecretOutput(ref) && !fromSource(s.schemas, ref)
			}
			return !found
		})
		return found
	})
}

// fromSource reports whether an output is a copy of one of the config's files. Such an output is
// stored sealed but is no more secret than the config.
func fromSource(schemas *model.Schemas, ref model.Reference) bool {
	schema := schemas.Type(model.TypeOf(ref.NodeID))
	return schema != nil && schema.Field(ref.Output) != nil && schema.Field(ref.Output).FromSource
}

// hiddenFields returns a predicate for the fields of row that a report must hide: those that are
// sensitive, derive from a sensitive value, are sealed or contain a secret. all holds the known
// values of the row, by field.
func (s sealer) hiddenFields(row *state.Row, all ...map[string]any) func(field string, values ...any) bool {
	schema := s.schemas.Type(row.Type)
	if schema == nil {
		return func(string, ...any) bool { return true }
	}
	forms := s.secretForms(schema, row, all...)
	return func(field string, values ...any) bool {
		f := schema.Field(field)
		return f != nil && f.Sensitive || model.IsSealed(row.Outputs[field]) || s.sensitive(row.Properties[field]) || s.derived(schema, field, row) ||
			slices.ContainsFunc(values, func(v any) bool { return s.containsSecret(v) || containsAny(v, forms) })
	}
}

// secretForms returns all encodings of the secrets that a row's values may contain: its own
// sensitive values and those that it reads from upstream.
func (s sealer) secretForms(schema *model.ResourceType, row *state.Row, all ...map[string]any) []string {
	known := s.upstreamSecrets(row.Properties)
	for _, values := range all {
		for name, v := range values {
			if declaredSensitive(schema, name) && !model.IsSealed(v) {
				known = append(known, redactableTexts(v)...)
			}
		}
	}
	return formsOfAll(known)
}

// declaredSensitive reports whether the schema declares a field sensitive. Copies of the config's
// files do not count, being no more secret than the config.
func declaredSensitive(schema *model.ResourceType, field string) bool {
	f := schema.Field(field)
	return f != nil && f.Sensitive && !f.FromSource
}

// upstreamSecrets returns the values of the secret node outputs and stack outputs that properties read.
func (s sealer) upstreamSecrets(properties map[string]any) []string {
	var texts []string
	model.Walk(properties, func(v model.Value) bool {
		if ref, ok := model.AsReference(v); ok && s.isSecretOutput(ref) {
			if value, known := s.values.Output(ref); known {
				texts = append(texts, redactableTexts(value)...)
			}
		}
		if key, ok := model.AsStackOutput(v); ok && s.outputs[key].Sensitive {
			if value, known := s.values.StackOutput(key); known {
				texts = append(texts, redactableTexts(value)...)
			}
		}
		return true
	})
	return texts
}

// isSecretOutput reports whether an output is declared sensitive, belongs to an unknown type,
// derives from a secret or is stored sealed.
func (s sealer) isSecretOutput(ref model.Reference) bool {
	schema := s.schemas.Type(model.TypeOf(ref.NodeID))
	if schema == nil || declaredSensitive(schema, ref.Output) || s.secrecy.Output(ref) {
		return true
	}
	row := s.stored(ref.NodeID)
	return row != nil && model.IsSealed(row.Outputs[ref.Output])
}

// sensitive reports whether v reads a sensitive field, an unknown type, a secret or a sensitive
// stack output (EX-19).
func (s sealer) sensitive(v any) bool {
	found := s.namesSecret(v)
	model.Walk(v, func(v model.Value) bool {
		if ref, ok := model.AsReference(v); ok {
			schema := s.schemas.Type(model.TypeOf(ref.NodeID))
			found = found || s.isSecretOutput(ref) || schema.Field(ref.Output) != nil && schema.Field(ref.Output).Sensitive
		}
		return !found
	})
	return found
}

// namesSecret reports whether v contains a secret handle or reads a sensitive stack output.
func (s sealer) namesSecret(v any) bool {
	found := model.HoldsSecret(v)
	model.Walk(v, func(v model.Value) bool {
		if key, ok := model.AsStackOutput(v); ok {
			found = found || s.outputs[key].Sensitive || model.HoldsSealed(s.outputs[key].Value)
		}
		return !found
	})
	return found
}
