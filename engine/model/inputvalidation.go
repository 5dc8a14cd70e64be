package model

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// CheckInputs coerces resolved inputs and validates them by the rules of compilation, which could not see the values of
// handles (providers.md D15). It skips the fields in exempt and the rules that read them. The error is a ProviderError
// of ClassUser. It names the field but shows no value or map key, since either may be a secret.
func (t *ResourceType) CheckInputs(inputs map[string]any, exempt ...string) error {
	c := inputValidator{resolved: true}
	c.resource(t, t.Coerce(inputs), exempt)
	if c.first == nil {
		return nil
	}
	return Errorf(ProviderError, ClassUser, "field '%s' %s once its references are resolved; correct the field or what it refers to", c.first.Path, c.first.Text)
}

// CheckProperties validates the properties of a compiled node, as its constructor did; nil if
// they are valid. An optional field may be missing: a newer provider may have added it.
func (t *ResourceType) CheckProperties(properties map[string]any) *Violation {
	var c inputValidator
	c.resource(t, properties, nil)
	return c.first
}

// CheckShapes is like CheckProperties, but also rejects a list or map that contains a handle where another type is
// declared. CheckInputs would reject it later, whatever the handle resolves to.
func (t *ResourceType) CheckShapes(properties map[string]any) *Violation {
	c := inputValidator{shapes: true}
	c.resource(t, properties, nil)
	return c.first
}

// Violation is where and how a value breaks its declaration. It never holds the value.
type Violation struct {
	Path string // "ingress.0.from_port"
	Text string // "must be an int"
}

// inputValidator compares values with their declarations and keeps the first violation.
type inputValidator struct {
	// resolved is set if handles, including secrets, have been replaced by their values.
	resolved bool
	// loose is set if the current field contains a handle. Compilation does not coerce such a field, so its scalars may
	// still have another type, and it tolerates mismatches in the parts that contain a handle (providers.md 1.14).
	loose bool
	// shapes makes a mismatch a violation even if the value contains a handle.
	shapes bool
	first  *Violation
}

func (c *inputValidator) fail(path, format string, args ...any) {
	if c.first == nil {
		c.first = &Violation{Path: path, Text: fmt.Sprintf(format, args...)}
	}
}

func (c *inputValidator) resource(t *ResourceType, values map[string]any, exempt []string) {
	isExempt := func(name string) bool { return slices.Contains(exempt, name) }
	for _, name := range slices.Sorted(maps.Keys(values)) {
		switch f, value := t.Field(name), values[name]; {
		case isExempt(name):
		case f == nil || f.Mutability == Computed:
			c.fail(name, "is not a field that can be given")
		case f.Literal && IsHandle(value):
			c.fail(name, "must be a literal")
		default:
			c.loose = !c.resolved && HasHandle(value)
			c.value(&f.Type, value, name)
		}
	}
	for i := range t.Fields {
		f := &t.Fields[i]
		if _, given := values[f.Name]; f.Required && f.Mutability != Computed && !given {
			c.fail(f.Name, "is required")
		}
	}
	for i := range t.Rules {
		if r := &t.Rules[i]; !slices.ContainsFunc(r.Fields, isExempt) {
			c.rule(r, values, "")
		}
	}
}

// member returns the path of an entry of a map; a resolved key is not shown.
func (c *inputValidator) member(path, key string) string {
	if c.resolved {
		return path + ".*"
	}
	return path + "." + key
}

func (c *inputValidator) value(t *FieldType, v any, path string) {
	switch {
	case IsHandle(v):
	case v == nil:
		if !t.Nullable && t.Kind != KindAny {
			c.fail(path, "must not be null")
		}
	case t.Kind == KindAny:
	case t.Kind == KindList:
		c.list(t, v, path)
	case t.Kind == KindMap:
		c.mapping(t, v, path)
	case t.Kind == KindNested:
		c.nested(t, v, path)
	case t.Kind == KindUnion:
		c.union(t, v, path)
	case t.Kind == KindSecret && c.resolved:
		c.scalar(&FieldType{Kind: KindString}, v, path)
	case t.Kind == KindSecret:
		c.fail(path, "must be a handle on a secret")
	default:
		c.scalar(t, v, path)
	}
}

// mismatch records that v does not have the declared shape, unless that is tolerated.
func (c *inputValidator) mismatch(v any, path, shape string) {
	if c.shapes || !c.loose || !HasHandle(v) {
		c.fail(path, "must be %s", shape)
	}
}

func (c *inputValidator) list(t *FieldType, v any, path string) {
	items, ok := v.([]any)
	if !ok {
		c.mismatch(v, path, "a list")
		return
	}
	if t.Elem == nil {
		return
	}
	for i, item := range items {
		c.value(t.Elem, item, path+"."+strconv.Itoa(i))
	}
}

func (c *inputValidator) mapping(t *FieldType, v any, path string) {
	members, ok := v.(map[string]any)
	if !ok {
		c.mismatch(v, path, "a map")
		return
	}
	if t.Elem == nil {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(members)) {
		c.value(t.Elem, members[key], c.member(path, key))
	}
}

func (c *inputValidator) nested(t *FieldType, v any, path string) {
	members, ok := v.(map[string]any)
	if !ok {
		c.mismatch(v, path, "a map")
		return
	}
	fields := t.Nested.Fields
	for i := range fields {
		f := &fields[i]
		value, given := members[f.Name]
		switch {
		case given:
			c.value(&f.Type, value, path+"."+f.Name)
		case f.Required:
			c.fail(path+"."+f.Name, "is required")
		}
	}
	for _, key := range slices.Sorted(maps.Keys(members)) {
		if fieldNamed(fields, key) == nil {
			c.fail(c.member(path, key), "is not a field of %s", t.Nested.Name)
		}
	}
	if c.loose && HasHandle(v) {
		return // CheckInputs evaluates the rules later
	}
	members = t.coerceMap(members)
	for i := range t.Nested.Rules {
		c.rule(&t.Nested.Rules[i], members, path+".")
	}
}

func (c *inputValidator) union(t *FieldType, v any, path string) {
	if a := t.alternative(v); a != nil {
		c.value(a, v, path)
		return
	}
	c.mismatch(v, path, t.Describe())
}

func (c *inputValidator) scalar(t *FieldType, v any, path string) {
	if !hasKind(t.Kind, v) {
		if !c.loose || !canonicalScalar(v) {
			c.mismatch(v, path, t.Describe())
		}
		return
	}
	if s, ok := v.(string); ok && len(t.OneOf) > 0 && !slices.Contains(t.OneOf, s) {
		c.fail(path, "must be one of %s", strings.Join(t.OneOf, ", "))
	}
	for _, check := range t.Checks {
		if !check.Holds(v) {
			c.fail(path, "must %s", check.Must)
		}
	}
}

func hasKind(kind TypeKind, v any) bool {
	switch v.(type) {
	case string:
		return kind == KindString
	case int64:
		return kind == KindInt || kind == KindFloat
	case float64:
		return kind == KindFloat
	case bool:
		return kind == KindBool
	}
	return false
}

// rule is evaluated only while nothing else is wrong.
func (c *inputValidator) rule(r *Rule, fields map[string]any, path string) {
	if c.first == nil && !r.Holds(fields) {
		c.fail(path+strings.Join(r.Fields, ", "), "must %s", r.Must)
	}
}

// Describe names the type for a refusal: "a list of str or None".
func (t *FieldType) Describe() string {
	text := map[TypeKind]string{
		KindString: "a str", KindInt: "an int", KindFloat: "a float", KindBool: "a bool",
		KindAny: "any value", KindList: "a list", KindMap: "a dict with text keys",
		KindSecret: "a secret handle (atlantide.secret(…))",
	}[t.Kind]
	switch {
	case t.Kind == KindUnion:
		texts := make([]string, len(t.Alternatives))
		for i := range t.Alternatives {
			texts[i] = t.Alternatives[i].Describe()
		}
		text = strings.Join(texts, " or ")
	case t.Kind == KindList && t.Elem != nil && t.Elem.Kind == KindString:
		text = "a list of str"
	case t.Kind == KindNested:
		text = "a " + t.Nested.Name + " or a dict of its fields"
	case t.Kind == KindMap && t.Elem != nil && t.Elem.Kind == KindString:
		text = "a dict from str to str"
	}
	if t.Nullable {
		text += " or None"
	}
	return text
}
