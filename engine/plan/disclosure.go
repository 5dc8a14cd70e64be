package plan

import (
	"maps"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Disclosure says which values a published plan shows (operator.md 1.16). A value that is
// withheld appears as the start of its digest, so that a change is still visible. Secrets and
// what is derived from them never appear, not even as a digest.
type Disclosure string

const (
	// DiscloseAll shows every field, input and output.
	DiscloseAll Disclosure = "All"
	// DisclosePrintable shows the fields that their type does not declare opaque. Inputs and
	// outputs are withheld: they have no schema, and may repeat an opaque field.
	DisclosePrintable Disclosure = "Printable"
	// DiscloseNone shows no value. An unknown Disclosure means the same.
	DiscloseNone Disclosure = "None"
)

// withholds reports whether some values that are no secrets are replaced by digests.
func (d Disclosure) withholds() bool { return d != "" && d != DiscloseAll }

// publicFields is like Fields for a declared node, but withholds values according to d. An empty d
// withholds nothing.
func (p *Plan) publicFields(c *Change, d Disclosure) (changes []FieldChange, omitted int) {
	return p.fieldsInto(&valueDiff{isSecret: p.isSecret, public: d, schema: schemaOf(p.schemas, c.Desired.Type)}, c)
}

// conceals reports whether a published plan hides a whole field because a part of one side is
// secret: the other side may hold the same secret as a literal, under any key or index.
func (w *valueDiff) conceals(before, after side) bool {
	return w.public != "" && (holdsSecretOrSealed(before.value) || holdsSecretOrSealed(after.value) || w.isSecret(before.value) || w.isSecret(after.value))
}

// opaque reports whether the whole value of a field is shown as a digest. Under DisclosePrintable
// that includes fields that the schema no longer declares.
func (w *valueDiff) opaque(field string) bool {
	if !w.public.withholds() {
		return false
	}
	if w.public != DisclosePrintable || w.schema == nil {
		return true
	}
	f := w.schema.Field(field)
	return f == nil || f.Opaque
}

// masked returns the value of a printable field with its opaque members replaced by digests.
func (w *valueDiff) masked(field string, v any) any {
	if !w.public.withholds() || w.opaque(field) {
		return v
	}
	return mask(&w.schema.Field(field).Type, v)
}

func mask(t *model.FieldType, v any) any {
	if t.Elem == nil && t.Nested == nil {
		return v
	}
	if value, ok := foldConstants(v); ok {
		v = value
	}
	if items, ok := v.([]any); ok && t.Elem != nil {
		out := make([]any, len(items))
		for i, item := range items {
			out[i] = mask(t.Elem, item)
		}
		return out
	}
	members, ok := object(sideOf(v))
	if !ok {
		return v
	}
	out := maps.Clone(members)
	if t.Nested == nil {
		for key, value := range members {
			out[key] = mask(t.Elem, value)
		}
		return out
	}
	for i := range t.Nested.Fields {
		f := &t.Nested.Fields[i]
		switch value := members[f.Name]; {
		case blank(value):
		case f.Opaque:
			out[f.Name] = formatDigest(value)
		default:
			out[f.Name] = mask(&f.Type, value)
		}
	}
	return out
}
