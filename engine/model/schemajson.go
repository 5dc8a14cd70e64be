package model

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// Limits of an encoded schema.
const (
	maxSchemaBytes = 32 << 20
	maxSchemaDepth = 128 // of JSON arrays and objects
)

// DecodeSchema decodes a ProviderSchema written by encoding/json; NewSchemas validates the result. The error is a
// RegistryError. Unknown keys are rejected, since they may be constraints from a later release.
func DecodeSchema(data []byte) (*ProviderSchema, error) {
	p := &ProviderSchema{}
	err := checkSchemaText(data)
	if err == nil {
		err = decodeStrictly(data, p)
	}
	if err != nil {
		return nil, Errorf(RegistryError, ClassUser, "a provider's schema cannot be read: %w; use a provider built for this release", err)
	}
	return p, nil
}

// checkSchemaText requires one JSON document within the limits.
func checkSchemaText(data []byte) error {
	if len(data) > maxSchemaBytes {
		return fmt.Errorf("it has more than %d bytes", maxSchemaBytes)
	}
	v, err := DecodeJSON(data)
	if err == nil && depthOf(v) > maxSchemaDepth {
		return fmt.Errorf("it is nested deeper than %d levels", maxSchemaDepth)
	}
	return err
}

func depthOf(v Value) (depth int) {
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			depth = max(depth, 1+depthOf(item))
		}
	case map[string]any:
		for _, member := range v {
			depth = max(depth, 1+depthOf(member))
		}
	}
	return depth
}

func decodeStrictly(data []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	return d.Decode(into)
}

// exactValue points at a Value in a declaration and keeps 1 and 1.0 apart, which encoding/json does
// not. Each declaration that holds a Value has a wire method that puts an exact in its place.
type exactValue[T any] struct{ value *T }

func (e exactValue[T]) IsZero() bool {
	m, isMap := any(*e.value).(map[string]any)
	return any(*e.value) == nil || isMap && m == nil
}

func (e exactValue[T]) MarshalJSON() ([]byte, error) { return EncodeJSON(*e.value) }

func (e *exactValue[T]) UnmarshalJSON(data []byte) error {
	v, err := DecodeJSON(data)
	if err != nil || v == nil {
		return err
	}
	var ok bool
	if *e.value, ok = v.(T); !ok {
		return errors.New("a value has the wrong type")
	}
	return nil
}

func (f *Field) wire() any {
	type plain Field
	return &struct {
		*plain
		Default exactValue[Value] `json:"default,omitzero"`
	}{(*plain)(f), exactValue[Value]{&f.Default}}
}

// MarshalJSON implements json.Marshaler.
func (f Field) MarshalJSON() ([]byte, error) { return json.Marshal(f.wire()) }

// UnmarshalJSON implements json.Unmarshaler.
func (f *Field) UnmarshalJSON(data []byte) error { return decodeStrictly(data, f.wire()) }

func (c *Constant) wire() any {
	type plain Constant
	return &struct {
		*plain
		Value exactValue[Value] `json:"value,omitzero"`
	}{(*plain)(c), exactValue[Value]{&c.Value}}
}

// MarshalJSON implements json.Marshaler.
func (c Constant) MarshalJSON() ([]byte, error) { return json.Marshal(c.wire()) }

// UnmarshalJSON implements json.Unmarshaler.
func (c *Constant) UnmarshalJSON(data []byte) error { return decodeStrictly(data, c.wire()) }

func (c *Condition) wire() any {
	type plain Condition
	return &struct {
		*plain
		Value exactValue[Value] `json:"value,omitzero"`
	}{(*plain)(c), exactValue[Value]{&c.Value}}
}

// MarshalJSON implements json.Marshaler.
func (c Condition) MarshalJSON() ([]byte, error) { return json.Marshal(c.wire()) }

// UnmarshalJSON implements json.Unmarshaler.
func (c *Condition) UnmarshalJSON(data []byte) error { return decodeStrictly(data, c.wire()) }

func (b *PolicyBinding) wire() any {
	type plain PolicyBinding
	return &struct {
		*plain
		Params exactValue[map[string]any] `json:"params,omitzero"`
	}{(*plain)(b), exactValue[map[string]any]{&b.Params}}
}

// MarshalJSON implements json.Marshaler.
func (b PolicyBinding) MarshalJSON() ([]byte, error) { return json.Marshal(b.wire()) }

// UnmarshalJSON implements json.Unmarshaler.
func (b *PolicyBinding) UnmarshalJSON(data []byte) error { return decodeStrictly(data, b.wire()) }

var (
	mutabilityNames = []string{Mutable: "mutable", Immutable: "immutable", Computed: "computed"}
	typeKindNames   = []string{
		KindString: "string", KindInt: "integer", KindFloat: "float", KindBool: "boolean", KindAny: "any",
		KindList: "list", KindMap: "map", KindNested: "nested", KindSecret: "secret_ref", KindUnion: "union",
	}
)

// MarshalText implements encoding.TextMarshaler.
func (m Mutability) MarshalText() ([]byte, error) { return enumName(mutabilityNames, int(m)) }

// UnmarshalText implements encoding.TextUnmarshaler.
func (m *Mutability) UnmarshalText(text []byte) error {
	return parseEnum(mutabilityNames, text, (*int)(m))
}

// MarshalText implements encoding.TextMarshaler.
func (k TypeKind) MarshalText() ([]byte, error) { return enumName(typeKindNames, int(k)) }

// UnmarshalText implements encoding.TextUnmarshaler.
func (k *TypeKind) UnmarshalText(text []byte) error { return parseEnum(typeKindNames, text, (*int)(k)) }

func enumName(names []string, i int) ([]byte, error) {
	if i < 0 || i >= len(names) {
		return nil, fmt.Errorf("%d stands for none of %v", i, names)
	}
	return []byte(names[i]), nil
}

func parseEnum(names []string, text []byte, into *int) error {
	if *into = slices.Index(names, string(text)); *into < 0 {
		return fmt.Errorf("'%.40s' is none of %v", text, names)
	}
	return nil
}
