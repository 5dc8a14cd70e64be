package model

import (
	"maps"
	"math"
)

// Coerce converts resolved inputs to their declared types, as compilation does for literals. It never fails and adds no
// input, so that rows recorded under other rules can still be read and deleted (providers.md D20). It does not modify
// inputs, and returns them unchanged if t is nil.
func (t *ResourceType) Coerce(inputs map[string]any) map[string]any {
	if t == nil {
		return inputs
	}
	out := maps.Clone(inputs)
	for i := range t.Fields {
		f := &t.Fields[i]
		if v, given := out[f.Name]; given {
			out[f.Name] = f.Type.Coerce(v)
		}
	}
	return out
}

// Coerce converts a resolved value to the type at every depth, and fills in the defaults of
// structured values. A part that cannot be converted stays as it is; v is not changed.
func (t *FieldType) Coerce(v Value) Value {
	if a := t.alternative(v); a != nil {
		t = a
	}
	switch v := v.(type) {
	case []any:
		if t.Kind != KindList || t.Elem == nil {
			return v
		}
		out := make([]any, len(v))
		for i, item := range v {
			out[i] = t.Elem.Coerce(item)
		}
		return out
	case map[string]any:
		if IsHandle(v) {
			return v
		}
		return t.coerceMap(v)
	}
	if coerced := CoerceScalar(t.Kind, v); canonicalScalar(coerced) {
		return coerced
	}
	return v
}

func (t *FieldType) coerceMap(members map[string]any) map[string]any {
	out := make(map[string]any, len(members))
	maps.Copy(out, members)
	switch {
	case t.Kind == KindMap && t.Elem != nil:
		for key, v := range members {
			out[key] = t.Elem.Coerce(v)
		}
	case t.Kind == KindNested:
		for i := range t.Nested.Fields {
			f := &t.Nested.Fields[i]
			if v, given := members[f.Name]; given {
				out[f.Name] = f.Type.Coerce(v)
			} else if !f.Required {
				out[f.Name] = f.Type.Coerce(Clone(f.Default))
			}
		}
	}
	return out
}

// alternative returns the member of a union that has the shape of v, list or not; nil without one.
func (t *FieldType) alternative(v Value) *FieldType {
	_, isList := v.([]any)
	for i := range t.Alternatives {
		if a := &t.Alternatives[i]; isList == (a.Kind == KindList) {
			return a
		}
	}
	return nil
}

// MaxSafeInteger is the largest magnitude of an integer that has a canonical form (RFC 8785).
const MaxSafeInteger = 1<<53 - 1

// canonicalScalar reports whether v is a scalar that a config could have written.
func canonicalScalar(v any) bool {
	switch v := v.(type) {
	case string, bool:
		return true
	case int64:
		return -MaxSafeInteger <= v && v <= MaxSafeInteger
	case float64:
		return !math.IsNaN(v) && !math.IsInf(v, 0)
	}
	return false
}
