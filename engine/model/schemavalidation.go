package model

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
)

// validateSchema refuses a schema that the engine could not act on. A schema may come from a
// plugin; the rest of the engine relies on what is checked here.
func validateSchema(p *ProviderSchema) error {
	v := schemaValidator{exports: map[string]bool{}, nested: map[string]*NestedType{}}
	for _, t := range p.Types {
		if v.require(t != nil, "types", "one is null") {
			v.resourceType(p, t)
		}
	}
	for i := range p.Constants {
		v.export(p.Constants[i].Name)
	}
	v.constants(p.Constants)
	for i := range p.Helpers {
		v.helper(&p.Helpers[i])
	}
	for _, c := range p.Components {
		v.export(c.Name)
		v.require(c.File != "" && c.Source != "", c.Name, "a component needs a file name and source")
	}
	if v.problem != "" {
		return Errorf(RegistryError, ClassUser, "provider '%s' has an invalid schema: %s; use another version of the provider", p.Name, v.problem)
	}
	return nil
}

// schemaValidator keeps the first problem of a schema.
type schemaValidator struct {
	problem string
	exports map[string]bool
	nested  map[string]*NestedType
}

// require notes a problem unless ok, and reports whether the schema is valid so far.
func (v *schemaValidator) require(ok bool, at, format string, args ...any) bool {
	if !ok && v.problem == "" {
		v.problem = at + ": " + fmt.Sprintf(format, args...)
	}
	return v.problem == ""
}

// export reserves a name in the provider's module.
func (v *schemaValidator) export(name string) {
	v.require(isIdentifier(name) && !v.exports[name], name, "the name is taken or no identifier")
	v.exports[name] = true
}

func isIdentifier(name string) bool { return ValidName(name) && !strings.Contains(name, "-") }

func (v *schemaValidator) resourceType(p *ProviderSchema, t *ResourceType) {
	v.export(t.Class)
	v.require(t.Name == p.Name+"."+t.Class && t.Provider == p.Name, t.Name, "name and provider do not agree with the schema and the class")
	v.require(t.Kind == KindResource || t.Kind == KindData, t.Name, "unknown kind '%s'", t.Kind)
	v.require(min(t.Timeouts.Create, t.Timeouts.Read, t.Timeouts.Update, t.Timeouts.Delete) >= 0, t.Name, "a timeout is negative")
	v.require(t.Field("lifecycle") == nil && t.Field("depends_on") == nil, t.Name, "no field may be called lifecycle or depends_on")
	v.fields(t.Name, t.Fields, t.Rules, 0)
	v.inputs(t.Name, "the identity", t.Fields, t.Identity...)
	if f := t.Field(t.IdentityField); t.IdentityField != "" {
		v.require(f != nil && f.Mutability == Computed, t.Name, "the identity field '%s' is no output", t.IdentityField)
	}
	if t.Address != nil {
		v.address(t)
	}
	for _, b := range t.Policies {
		v.require(b.Name != "" && (b.Level == "mandatory" || b.Level == "advisory"), t.Name, "a policy needs a name and the level mandatory or advisory")
	}
	v.constants(t.Constants)
}

func (v *schemaValidator) address(t *ResourceType) {
	a := t.Address
	v.inputs(t.Name, "the address", t.Fields, a.Fields...)
	switch a.Kind {
	case AddressExact:
		v.require(len(a.Fields) > 0, t.Name, "the address has no fields")
	case AddressPath:
		v.require(isOneText(t.Fields, a.Fields...), t.Name, "a path address needs 1 text input")
		for _, root := range a.Roots {
			v.require(filepath.IsAbs(root), t.Name, "the root '%s' is not absolute", root)
		}
	default:
		v.require(false, t.Name, "unknown kind of address '%s'", a.Kind)
	}
}

// inputs requires each name to be an input among fields. what describes the referring declaration in the error.
func (v *schemaValidator) inputs(at, what string, fields []Field, names ...string) bool {
	for _, name := range names {
		if f := fieldNamed(fields, name); f == nil || f.Mutability == Computed {
			return v.require(false, at, "%s names '%s', which is no input", what, name)
		}
	}
	return true
}

func isOneText(fields []Field, names ...string) bool {
	return len(names) == 1 && fieldNamed(fields, names[0]) != nil && fieldNamed(fields, names[0]).Type.Kind == KindString
}

// Limits of one type. The depth also ends the walk over a type that contains itself.
const (
	maxFields    = 1000
	maxTypeDepth = 32
)

func (v *schemaValidator) fields(at string, fields []Field, rules []Rule, depth int) {
	if !v.require(len(fields) <= maxFields, at, "it has more than %d fields", maxFields) {
		return
	}
	for i := range fields {
		v.field(at+"."+fields[i].Name, &fields[i], fields, depth)
	}
	for i := range rules {
		r := &rules[i]
		v.require(r.Must != "", at, "a rule does not say what must hold")
		if v.inputs(at, "a rule", fields, r.Fields...) {
			v.condition(at, &r.Require, r, fields)
		}
	}
}

func (v *schemaValidator) field(at string, f *Field, siblings []Field, depth int) {
	v.require(isIdentifier(f.Name) && fieldNamed(siblings, f.Name) == f, at, "the name is taken or no identifier")
	v.require(Mutable <= f.Mutability && f.Mutability <= Computed, at, "unknown mutability")
	v.require(depth == 0 || f.Mutability != Computed && f.Fill == nil, at, "a field of a structured value is neither computed nor filled")
	v.fieldType(at, &f.Type, depth)
	v.require(f.Equality == EqualExact || slices.Contains(equalityKinds[f.Equality], f.Type.Kind), at, "the equality '%s' is unknown or not for this type", f.Equality)
	if f.Required || f.Mutability == Computed {
		v.require(f.Default == nil, at, "only an optional input has a default")
	} else {
		v.value(at, "the default", &f.Type, f.Default)
	}
	v.require(f.DerivedFrom == nil || f.Mutability == Computed, at, "only an output is derived")
	v.inputs(at, "derived_from", siblings, f.DerivedFrom...)
	v.require(f.Derive == "" || f.Derive == DeriveSHA256 && isOneText(siblings, f.DerivedFrom...), at, "the derivation '%s' is unknown or not from 1 text", f.Derive)
	if f.Fill != nil && v.inputs(at, "the fill", siblings, f.Fill.From) {
		gives, known := fillKinds[f.Fill.Kind]
		v.require(known && gives == f.Type.Kind, at, "the fill '%s' is unknown or not for this type", f.Fill.Kind)
		v.require(isOneText(siblings, f.Fill.From) && fieldNamed(siblings, f.Fill.From).Literal, at, "it is not filled from a literal text")
	}
}

// The kinds of field that each equality and each fill is for.
var (
	equalityKinds = map[Equality][]TypeKind{
		EqualSet: {KindList, KindUnion}, EqualMap: {KindMap}, EqualDNSName: {KindString, KindList, KindUnion},
		EqualJSON: {KindString}, EqualPolicy: {KindString, KindList, KindMap, KindAny}, EqualRules: {KindList},
	}
	fillKinds = map[FillKind]TypeKind{FillPackage: KindString, FillText: KindString, FillManifest: KindMap}
)

// value requires that a value in the schema has its type, unless the type itself is invalid.
func (v *schemaValidator) value(at, what string, t *FieldType, value Value) {
	if v.require(!HasHandle(value), at, "%s holds a handle", what) {
		var c inputValidator
		if c.value(t, value, what); c.first != nil {
			v.require(false, at, "%s %s", c.first.Path, c.first.Text)
		}
	}
}

func (v *schemaValidator) fieldType(at string, t *FieldType, depth int) {
	v.require(KindString <= t.Kind && t.Kind <= KindUnion, at, "unknown kind of type")
	v.require(t.Elem == nil || t.Kind == KindList || t.Kind == KindMap, at, "only a list or a map has elements")
	v.require((t.Nested != nil) == (t.Kind == KindNested), at, "a structured type and the kind nested go together")
	v.require(len(t.OneOf) == 0 || t.Kind == KindString, at, "only a text has a closed set of values")
	if a := t.Alternatives; t.Kind == KindUnion || len(a) > 0 {
		v.require(t.Kind == KindUnion && len(a) == 2 && a[0].Kind <= KindBool && a[1].Kind == KindList, at, "a union is of a scalar and a list")
	}
	if !v.require(depth <= maxTypeDepth, at, "the type is nested deeper than %d levels", maxTypeDepth) {
		return
	}
	for i := range t.Checks {
		v.require(t.Checks[i].Must != "", at, "a check does not say what must hold")
		v.check(at, &t.Checks[i], t.Kind)
	}
	for i := range t.Alternatives {
		v.fieldType(at, &t.Alternatives[i], depth+1)
	}
	if t.Elem != nil {
		v.fieldType(at, t.Elem, depth+1)
	}
	if t.Nested != nil {
		v.nestedType(t.Nested, depth+1)
	}
}

// nestedType validates a structured type once. Configs know it by its name, so every use must
// declare the same.
func (v *schemaValidator) nestedType(n *NestedType, depth int) {
	if known := v.nested[n.Name]; known != nil {
		v.require(reflect.DeepEqual(known, n), n.Name, "two structured types have this name")
		return
	}
	v.fields(n.Name, n.Fields, n.Rules, depth)
	v.export(n.Name)
	v.nested[n.Name] = n
}

func (v *schemaValidator) check(at string, c *Check, of TypeKind) {
	complete := true
	switch c.Kind {
	case CheckRange, CheckLength:
		complete = (c.Min != nil || c.Max != nil) && (c.Min == nil || c.inBounds(*c.Min))
	case CheckPattern:
		complete = c.Pattern != nil
	case CheckExcludes, CheckSuffix:
		complete = c.Text != ""
	case CheckDomain, CheckIPv4CIDR:
	default:
		v.require(false, at, "unknown kind of check '%s'", c.Kind)
	}
	v.require(complete, at, "the check '%s' lacks valid parameters", c.Kind)
	v.require(c.Kind == CheckRange && isNumeric(of) || c.Kind != CheckRange && of == KindString, at, "the check '%s' is not for this type", c.Kind)
}

func isNumeric(kind TypeKind) bool { return kind == KindInt || kind == KindFloat }

func (v *schemaValidator) condition(at string, c *Condition, r *Rule, fields []Field) {
	kindOf := func(name string) TypeKind {
		if !v.require(slices.Contains(r.Fields, name), at, "a condition reads '%s', which its rule does not list", name) {
			return KindAny
		}
		return fieldNamed(fields, name).Type.Kind
	}
	valid := true
	switch c.Kind {
	case CondAll, CondAny, CondOne, CondNone:
		valid = len(c.Of) > 0
		for i := range c.Of {
			v.condition(at, &c.Of[i], r, fields)
		}
	case CondNotNull, CondGiven, CondKnown:
		kindOf(c.Field)
	case CondEquals:
		kind := kindOf(c.Field)
		valid = kind != KindFloat && hasKind(kind, c.Value)
	case CondAtMost:
		valid = isNumeric(kindOf(c.Field)) && isNumeric(kindOf(c.Other))
	case CondPasses:
		if valid = c.Check != nil; valid {
			v.check(at, c.Check, kindOf(c.Field))
		}
	default:
		v.require(false, at, "unknown kind of condition '%s'", c.Kind)
	}
	v.require(valid, at, "the condition '%s' lacks valid parameters", c.Kind)
}

func (v *schemaValidator) constants(constants []Constant) {
	for i := range constants {
		c := &constants[i]
		v.require(isIdentifier(c.Name), c.Name, "the name is no identifier")
		switch {
		case len(c.Members) > 0:
			v.constants(c.Members)
		case c.Nested != nil:
			v.nestedType(c.Nested, 1)
			v.value(c.Name, "the value", &FieldType{Kind: KindNested, Nested: c.Nested}, c.Value)
		default:
			v.require(canonicalScalar(c.Value), c.Name, "a constant is a scalar, a structured value or has members")
		}
	}
}

// helper validates a signature; the source is checked when lang compiles it.
func (v *schemaValidator) helper(h *Helper) {
	v.export(h.Name)
	v.require(h.File != "" && h.Source != "", h.Name, "a helper needs a file name and source")
	v.require(h.Module == "" || isIdentifier(h.Module), h.Name, "the submodule is no identifier")
	taken := map[string]bool{h.Rest: true}
	for _, param := range h.Params {
		name := strings.TrimSuffix(param, "?")
		v.require(isIdentifier(name) && !taken[name], h.Name, "the parameter '%s' is taken or no identifier", name)
		taken[name] = true
	}
}
