// Package equality owns the normal forms behind model.Equality: two values of a field are
// equal for drift when their normal forms are. A value of an unexpected shape is left as it
// is, so that it shows as drift. The package must never know a resource type or an SDK.
package equality

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Normalize returns the normal form of a resolved value of a field; v itself if f is nil. It is for comparing only, and
// v is not changed.
func Normalize(f *model.Field, v model.Value) model.Value {
	if f == nil {
		return v
	}
	v = normalizeParts(&f.Type, f.Type.Coerce(v))
	switch f.Equality {
	case model.EqualSet:
		return set(elements(v))
	case model.EqualMap:
		if v == nil {
			return map[string]any{}
		}
	case model.EqualDNSName:
		return setOf(v, onText(func(name string) string { return strings.ToLower(strings.TrimSuffix(name, ".")) }))
	case model.EqualJSON:
		return inJSON(v, func(document any) any { return document })
	case model.EqualPolicy:
		return policy(v)
	case model.EqualRules:
		return rules(v)
	}
	return v
}

// normalizeParts applies the equalities of the fields of structured values within v.
func normalizeParts(t *model.FieldType, v any) any {
	part := func(v any) any { return normalizeParts(t.Elem, v) }
	if list, ok := v.([]any); ok && t.Elem != nil {
		return mapped(list, part)
	}
	if t.Elem != nil {
		return mapValues(v, part)
	}
	members, ok := v.(map[string]any)
	if !ok || t.Nested == nil {
		return v
	}
	members = maps.Clone(members)
	for i := range t.Nested.Fields {
		f := &t.Nested.Fields[i]
		if member, present := members[f.Name]; present {
			members[f.Name] = Normalize(f, member)
		}
	}
	return members
}

// elements reads null as no element and anything but a list as one.
func elements(v any) []any {
	if list, ok := v.([]any); ok || v == nil {
		return list
	}
	return []any{v}
}

// set returns the distinct items in the order of their JSON.
func set(items []any) []any {
	distinct := make(map[string]any, len(items))
	for _, item := range items {
		key, err := json.Marshal(item)
		if err != nil {
			return items
		}
		distinct[string(key)] = item
	}
	out := make([]any, 0, len(distinct))
	for _, key := range slices.Sorted(maps.Keys(distinct)) {
		out = append(out, distinct[key])
	}
	return out
}

func setOf(v any, normalize func(any) any) []any { return set(mapped(elements(v), normalize)) }

func mapped(items []any, normalize func(any) any) []any {
	out := make([]any, len(items))
	for i, item := range items {
		out[i] = normalize(item)
	}
	return out
}

func mapValues(v any, normalize func(any) any) any {
	members, ok := v.(map[string]any)
	if !ok {
		return v
	}
	out := make(map[string]any, len(members))
	for key, member := range members {
		out[key] = normalize(member)
	}
	return out
}

// onText normalizes texts and leaves other values alone.
func onText(normalize func(string) string) func(any) any {
	return func(v any) any {
		if text, ok := v.(string); ok {
			return normalize(text)
		}
		return v
	}
}

// inJSON normalizes the document in a JSON text. The result is a text again, so that it cannot
// be mistaken for a value that was not JSON.
func inJSON(v any, normalize func(any) any) any {
	text, _ := v.(string)
	document, err := model.DecodeJSON([]byte(text))
	if err != nil {
		return v
	}
	encoded, err := json.Marshal(normalize(document))
	if err != nil {
		return v
	}
	return string(encoded)
}
