package model

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// gateType is a valid type with fields of every kind.
func gateType() *ResourceType {
	port := FieldType{Kind: KindInt, Checks: []Check{{Kind: CheckRange, Must: "be a port", Max: new(65535.0)}}}
	ordered := func() []Rule {
		return []Rule{{Fields: []string{"low", "high"}, Must: "be in order", Require: Condition{Kind: CondAtMost, Field: "low", Other: "high"}}}
	}
	span := &NestedType{Name: "Span", Rules: ordered(), Fields: []Field{
		{Name: "low", Type: port, Required: true}, {Name: "high", Type: port, Default: int64(100)},
	}}
	return &ResourceType{Name: "p.Gate", Provider: "p", Class: "Gate", Kind: KindResource, Rules: ordered(), Fields: []Field{
		{Name: "name", Default: "", Mutability: Immutable},
		{Name: "low", Type: port, Default: int64(0)},
		{Name: "high", Type: port, Default: int64(100)},
		{Name: "mode", Type: FieldType{OneOf: []string{"ro", "rw"}, Nullable: true}},
		{Name: "open", Type: FieldType{Kind: KindBool}, Default: false},
		{Name: "ratio", Type: FieldType{Kind: KindFloat}, Default: 1.0},
		{Name: "token", Type: FieldType{Kind: KindSecret, Nullable: true}},
		{Name: "extra", Type: FieldType{Kind: KindAny}},
		{Name: "ports", Type: FieldType{Kind: KindMap, Elem: &port}, Default: map[string]any{}},
		{Name: "either", Type: FieldType{Kind: KindUnion, Nullable: true, Alternatives: []FieldType{port, {Kind: KindList, Elem: &port}}}},
		{Name: "spans", Type: FieldType{Kind: KindList, Elem: &FieldType{Kind: KindNested, Nested: span}}, Default: []any{}},
		{Name: "id", Mutability: Computed, DerivedFrom: []string{}},
	}}
}

func object(t *testing.T, text string) map[string]any {
	t.Helper()
	v, err := DecodeJSON([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return v.(map[string]any)
}

func TestCoerceResolvedInputs(t *testing.T) {
	for _, c := range []struct{ reason, inputs, want string }{
		{"scalars", `{"low":"80","open":"yes","ratio":2}`, `{"low":80,"open":true,"ratio":2.0}`},
		{"inside maps and unions", `{"ports":{"a":"1"},"either":["2"]}`, `{"ports":{"a":1},"either":[2]}`},
		{"the scalar of a union", `{"either":"2"}`, `{"either":2}`},
		{"a structured value gets its defaults", `{"spans":[{"low":"1"}]}`, `{"spans":[{"low":1,"high":100}]}`},
		{"secrets and untyped values stay", `{"token":"1","extra":["1"]}`, `{"token":"1","extra":["1"]}`},
		{"what an older release recorded stays", `{"low":"x","gone":1,"spans":{}}`, `{"low":"x","gone":1,"spans":{}}`},
	} {
		inputs := object(t, c.inputs)
		if diff := cmp.Diff(object(t, c.want), gateType().Coerce(inputs)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.reason, diff)
		}
		if !cmp.Equal(inputs, object(t, c.inputs)) {
			t.Errorf("%s: the argument became %v", c.reason, inputs)
		}
	}
}

func TestCheckInputs(t *testing.T) {
	for _, c := range []struct{ reason, inputs, exempt, says string }{
		{reason: "what can be coerced", inputs: `{"low":"80","mode":null}`},
		{reason: "the plaintext of a secret", inputs: `{"token":"hunter2"}`},
		{reason: "a secret is a text", inputs: `{"token":["hunter2"]}`, says: "'token' must be a str"},
		{reason: "a text that is no number", inputs: `{"low":"hunter2"}`, says: "'low' must be an int"},
		{reason: "a number is no text", inputs: `{"name":1}`, says: "'name' must be a str"},
		{reason: "an integer without a canonical form", inputs: `{"low":"-9007199254740993"}`, says: "'low' must be an int"},
		{reason: "a float without one", inputs: `{"ratio":"inf"}`, says: "'ratio' must be a float"},
		{reason: "null", inputs: `{"name":null}`, says: "'name' must not be null"},
		{reason: "outside a closed set", inputs: `{"mode":"hunter2"}`, says: "'mode' must be one of ro, rw"},
		{reason: "a check sees the coerced value", inputs: `{"ports":{"hunter2":"70000"}}`, says: "'ports.*' must be a port"},
		{reason: "an unknown key", inputs: `{"spans":[{"low":1,"hunter2":1}]}`, says: "'spans.0.*' is not a field of Span"},
		{reason: "a missing key", inputs: `{"spans":[{}]}`, says: "'spans.0.low' is required"},
		{reason: "a nested rule sees defaults", inputs: `{"spans":[{"low":"101"}]}`, says: "'spans.0.low, high' must be in order"},
		{reason: "a rule of the type", inputs: `{"low":"2","high":1}`, says: "'low, high' must be in order"},
		{reason: "an exempt field, and its rule", inputs: `{"low":70000,"high":1}`, exempt: "low"},
	} {
		switch err := gateType().CheckInputs(object(t, c.inputs), c.exempt); {
		case (err == nil) != (c.says == ""):
			t.Errorf("%s: got %v, want %q", c.reason, err, c.says)
		case err == nil:
		case ClassOf(err) != ClassUser || !strings.Contains(err.Error(), c.says) || strings.Contains(err.Error(), "hunter2"):
			t.Errorf("%s: got %v, want a user error with %q and without the secret", c.reason, err, c.says)
		}
	}
}
