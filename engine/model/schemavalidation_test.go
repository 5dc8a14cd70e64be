package model

import (
	"regexp"
	"strings"
	"testing"
	"time"
)

// gateSchema is a valid schema with a value in every place that takes one.
func gateSchema() *ProviderSchema {
	gate := gateType()
	gate.PlanOnly, gate.Timeouts = "it is new", Timeouts{Create: time.Minute}
	gate.Address = &Address{Kind: AddressPath, Fields: []string{"name"}}
	gate.Policies = []PolicyBinding{{Name: "limit", Level: "advisory", Params: map[string]any{"most": int64(1), "share": 1.0}}}
	gate.Field("name").Type.Checks = []Check{{Kind: CheckPattern, Must: "be letters", Pattern: regexp.MustCompile(`^[a-z]*$`)}}
	gate.Rules = append(gate.Rules, Rule{Fields: []string{"low"}, Must: "be 0", Require: Condition{Kind: CondEquals, Field: "low", Value: int64(0)}})
	return &ProviderSchema{
		Name: "p", Version: "1.0.0", Module: "p", Types: []*ResourceType{gate},
		Constants: []Constant{{Name: "TWO", Value: 2.0}, {Name: "WIDE", Nested: gate.Field("spans").Type.Elem.Nested, Value: map[string]any{"low": int64(0)}}},
		Helpers:   []Helper{{Name: "same", Params: []string{"v"}, File: "p.py", Source: "def same(v):\n    return v\n"}},
	}
}

func TestInvalidSchemasAreRefused(t *testing.T) {
	var p *ProviderSchema
	var gate *ResourceType
	for _, c := range []struct {
		reason string
		edit   func()
		says   string
	}{
		{"a module of the language", func() { p.Module = "atlantide.core.errors" }, "which is taken"},
		{"a null type", func() { p.Types[0] = nil }, "null"},
		{"calls that would go to another provider", func() { gate.Provider = "aws" }, "do not agree"},
		{"a kind of type", func() { gate.Kind = "x" }, "unknown kind 'x'"},
		{"a negative timeout", func() { gate.Timeouts.Read = -1 }, "negative"},
		{"a field twice", func() { gate.Field("open").Name = "name" }, "p.Gate.name: the name is taken"},
		{"a default of another type", func() { gate.Field("low").Default = "1" }, "the default must be an int"},
		{"a null default that is not nullable", func() { gate.Field("low").Default = nil }, "must not be null"},
		{"a default that reads a secret", func() { gate.Field("token").Default = SecretRef{Name: "s"}.Marker() }, "holds a handle"},
		{"a structured value without a type", func() { gate.Field("extra").Type.Kind = KindNested }, "go together"},
		{"a type that contains itself", func() { p.Constants[1].Nested.Fields[0].Type = gate.Field("spans").Type }, "deeper than 32"},
		{"two structured types of one name", func() { p.Constants[1].Nested = &NestedType{Name: "Span"} }, "two structured types"},
		{"an empty union", func() { gate.Field("either").Type.Alternatives = nil }, "a union"},
		{"a kind of check", func() { gate.Field("name").Type.Checks[0].Kind = "x" }, "unknown kind of check"},
		{"no pattern", func() { gate.Field("name").Type.Checks[0].Pattern = nil }, "lacks valid parameters"},
		{"crossed bounds", func() { gate.Field("low").Type.Checks[0].Min = new(1e6) }, "lacks valid parameters"},
		{"the length of a number", func() { gate.Field("low").Type.Checks[0].Kind = CheckLength }, "not for this type"},
		{"a rule on an output", func() { gate.Rules[0].Fields[0] = "id" }, "'id', which is no input"},
		{"a kind of condition", func() { gate.Rules[0].Require.Kind = "x" }, "unknown kind of condition"},
		{"a field that the rule is not given", func() { gate.Rules[0].Require.Other = "ratio" }, "does not list"},
		{"a comparison with a list", func() { gate.Rules[1].Require.Value = []any{} }, "lacks valid parameters"},
		{"no check to pass", func() { gate.Rules[1].Require.Kind = CondPasses }, "lacks valid parameters"},
		{"a kind of address", func() { gate.Address.Kind = "x" }, "unknown kind of address"},
		{"a path without a field", func() { gate.Address.Fields = nil }, "1 text input"},
		{"an identity of no field", func() { gate.Identity = []string{"x"} }, "no input"},
		{"an id that is an input", func() { gate.IdentityField = "name" }, "no output"},
		{"a digest of nothing", func() { gate.Field("id").Derive = DeriveSHA256 }, "not from 1 text"},
		{"a fingerprint of what may be a handle", func() { gate.Field("mode").Fill = &Fill{Kind: FillText, From: "name"} }, "literal"},
		{"a kind of fingerprint", func() { gate.Field("mode").Fill = &Fill{Kind: "x", From: "name"} }, "the fill 'x'"},
		{"a number as a set", func() { gate.Field("low").Equality = EqualSet }, "the equality 'set'"},
		{"a constant that a config could change", func() { p.Constants[0].Value = []any{} }, "a constant is a scalar"},
		{"a helper that hides a class", func() { p.Helpers[0].Name = "Gate" }, "Gate: the name is taken"},
		{"a parameter twice", func() { p.Helpers[0].Params = []string{"v", "v?"} }, "parameter 'v'"},
		{"two sources of one name", func() { p.Components = []Component{{Name: "C", File: "p.py", Source: "pass"}} }, "second source"},
	} {
		p = gateSchema()
		gate = p.Types[0]
		if _, err := NewSchemas(p); err != nil {
			t.Fatalf("before the edit: %v", err)
		}
		c.edit()
		if _, err := NewSchemas(p); !IsKind(err, RegistryError) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: got %v, want a RegistryError with %q", c.reason, err, c.says)
		}
	}
}
