package model

import (
	"bytes"
	"encoding/json"
	"reflect"
	"regexp"
	"strings"
	"testing"
)

// Nothing that a schema can hold is code, or is lost in JSON.
func TestSchemaIsData(t *testing.T) {
	seen := map[reflect.Type]bool{reflect.TypeFor[regexp.Regexp](): true} // is written as its text
	var visit func(typ reflect.Type, at string)
	visit = func(typ reflect.Type, at string) {
		if seen[typ] {
			return
		}
		seen[typ] = true
		switch typ.Kind() {
		case reflect.String, reflect.Bool, reflect.Int, reflect.Int64, reflect.Float64:
		case reflect.Pointer, reflect.Slice, reflect.Map:
			visit(typ.Elem(), at)
		case reflect.Struct:
			for f := range typ.Fields() {
				if tag := f.Tag.Get("json"); tag == "" || tag == "-" {
					t.Errorf("%s.%s has no JSON name", at, f.Name)
				}
				visit(f.Type, at+"."+f.Name)
			}
		default:
			if typ != reflect.TypeFor[Value]() {
				t.Errorf("%s is a %s", at, typ)
			}
		}
	}
	visit(reflect.TypeFor[ProviderSchema](), "ProviderSchema")
}

func encodeSchema(t testing.TB, p *ProviderSchema) []byte {
	t.Helper()
	data, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestSchemaRoundTrips(t *testing.T) {
	data := encodeSchema(t, gateSchema())
	if got, err := DecodeSchema(data); err != nil || !reflect.DeepEqual(got, gateSchema()) {
		t.Errorf("%s\nis read as %s, %v", data, encodeSchema(t, got), err)
	}
}

func TestDecodeSchemaRefuses(t *testing.T) {
	field := func(members string) string { return `{"types":[{"fields":[{` + members + `}]}]}` }
	for _, c := range []struct{ reason, text, says string }{
		{"an unknown key", `{"x":1}`, `"x"`},
		{"an unknown key of a field", field(`"sensitiv":true`), `"sensitiv"`},
		{"an unknown kind", field(`"type":{"kind":"tuple"}`), "'tuple' is none of"},
		{"a pattern that does not compile", field(`"type":{"checks":[{"pattern":"("}]}`), "regexp"},
		{"parameters that are no map", `{"types":[{"policies":[{"params":1}]}]}`, "wrong type"},
		{"a second document", `{} {}`, "after the end"},
		{"too deep", strings.Repeat("[", 200) + strings.Repeat("]", 200), "deeper than 128"},
		{"too large", strings.Repeat(" ", maxSchemaBytes+1), "more than"},
	} {
		if _, err := DecodeSchema([]byte(c.text)); !IsKind(err, RegistryError) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: got %v, want a RegistryError with %q", c.reason, err, c.says)
		}
	}
}

// A schema that is accepted can be used without a panic, and written again.
func FuzzDecodeSchema(f *testing.F) {
	f.Add(encodeSchema(f, gateSchema()))
	f.Fuzz(func(t *testing.T, data []byte) {
		p, err := DecodeSchema(data)
		if err != nil {
			return
		}
		if _, err := NewSchemas(p); err != nil {
			return
		}
		for _, typ := range p.Types {
			inputs := map[string]any{}
			for _, field := range typ.Fields {
				if field.Mutability != Computed {
					inputs[field.Name] = field.Default
				}
				typ.Derived(field.Name, inputs)
			}
			_ = typ.CheckInputs(inputs)
			typ.ObjectAddress(inputs)
		}
		written := encodeSchema(t, p)
		if again, err := DecodeSchema(written); err != nil || !bytes.Equal(encodeSchema(t, again), written) {
			t.Errorf("%s is not read back: %v", written, err)
		}
	})
}
