package model

// Mutability says what a change of a field means (providers.md 1.12).
type Mutability int

const (
	Mutable   Mutability = iota // a change is an UPDATE
	Immutable                   // a change is a REPLACE
	Computed                    // an output: never an input, never diffed
)

// TypeKind is the shape of a field's value.
type TypeKind int

const (
	KindString TypeKind = iota
	KindInt
	KindFloat
	KindBool
	KindAny
	KindList   // of Elem
	KindMap    // text keys to Elem
	KindNested // a structured value, Nested
	KindSecret // a secret handle; a literal is refused
	KindUnion  // one of Alternatives
)

// FieldType is the declared type of a field.
type FieldType struct {
	Kind     TypeKind    `json:"kind"`
	Nullable bool        `json:"nullable,omitzero"`
	Elem     *FieldType  `json:"elem,omitzero"`   // KindList, KindMap
	Nested   *NestedType `json:"nested,omitzero"` // KindNested
	OneOf    []string    `json:"one_of,omitzero"` // closed set of texts; empty = any
	Checks   []Check     `json:"checks,omitzero"` // of a scalar kind, in order
	// Alternatives of KindUnion: a scalar kind, then a list of it. A value is judged by
	// the one that has its shape.
	Alternatives []FieldType `json:"alternatives,omitzero"`
}

// Field is one declared field of a resource type.
type Field struct {
	Name         string     `json:"name"`
	Type         FieldType  `json:"type"`
	Mutability   Mutability `json:"mutability"`
	Required     bool       `json:"required,omitzero"`
	Default      Value      `json:"default,omitzero"` // used when not Required; callers must deep-copy it
	Sensitive    bool       `json:"sensitive,omitzero"`
	FromSource   bool       `json:"from_source,omitzero"`   // copied from the config's own files, so no more secret than its literals, which are recorded too
	Opaque       bool       `json:"opaque,omitzero"`        // free text or a document: published plans show its digest (operator.md 1.16)
	PhysicalName bool       `json:"physical_name,omitzero"` // holds the name the object has in the cloud
	Literal      bool       `json:"literal,omitzero"`       // a handle is refused
	// DerivedFrom lists the inputs that a computed field reveals information about. If one of them is secret, so is the
	// field. Nil means all inputs, except for the type's IdentityField, where it means none. Empty means none, as for a
	// value that the provider generates.
	DerivedFrom []string `json:"derived_from,omitzero"`
	// Derive computes the value of a computed field from the inputs in DerivedFrom. It is empty if only the provider
	// knows the value.
	Derive   Derivation `json:"derive,omitzero"`
	Equality Equality   `json:"equality,omitzero"`
	Fill     *Fill      `json:"fill,omitzero"`
	Doc      string     `json:"doc,omitzero"`
}

// NestedType is a structured value that configs build by its constructor or as a map.
type NestedType struct {
	Name   string  `json:"name"`
	Fields []Field `json:"fields,omitzero"`
	Rules  []Rule  `json:"rules,omitzero"`
	Doc    string  `json:"doc,omitzero"`
}

// Kinds of an IR node.
const (
	KindResource = "resource"
	KindData     = "data"
)

// ResourceType is the schema of one type, as data: lang builds its constructor
// from it, plan reads mutability from it, apply sensitivity.
type ResourceType struct {
	Name     string  `json:"name"`     // "local.File"
	Provider string  `json:"provider"` // "local"
	Class    string  `json:"class"`    // "File", the name configs import
	Kind     string  `json:"kind"`     // KindResource or KindData
	Doc      string  `json:"doc,omitzero"`
	Fields   []Field `json:"fields,omitzero"` // in declaration order
	Rules    []Rule  `json:"rules,omitzero"`
	// Address is nil if the provider assigns the object's identity.
	Address *Address `json:"address,omitzero"`
	// IdentityField is the computed field whose value an import must be given to find an
	// existing object; "" where the inputs alone name it (RF-12).
	IdentityField string `json:"identity_field,omitzero"`
	// Identity lists the inputs that together identify the object, for a type without a PhysicalName field. Two objects
	// that agree in all of them cannot coexist. A type with neither can have any number of identical objects (PL-11).
	Identity []string `json:"identity,omitzero"`
	// Untraceable means that if the response to a create is lost, the object cannot be found by address or attempt, and
	// a retry creates a second one. It is for plugins whose API has no names, tags or idempotency tokens. Every
	// built-in type has one of the three, or exists only in state.
	Untraceable bool `json:"untraceable,omitzero"`
	// Policies judge every change of the type, after those that the config binds (PL-12).
	Policies []PolicyBinding `json:"policies,omitzero"`
	// Constants are attributes of the class ("S3Bucket.Action").
	Constants []Constant `json:"constants,omitzero"`
	// Unsupported, when not empty, is why configs cannot use the type yet; its
	// class still imports, so that the import line of an existing config works.
	Unsupported string `json:"unsupported,omitzero"`
	// PlanOnly, when not empty, is why resources of this type compile and plan but cannot
	// be applied; a run that would have to is refused before it takes a lock.
	PlanOnly string   `json:"plan_only,omitzero"`
	Timeouts Timeouts `json:"timeouts,omitzero"`
}

// PolicyBinding is a policy that a type binds to itself: its name, "mandatory" or
// "advisory", and its parameters.
type PolicyBinding struct {
	Name   string         `json:"name"`
	Level  string         `json:"level,omitzero"`
	Params map[string]any `json:"params,omitzero"`
}

// Field returns the declaration of a field, or nil.
func (t *ResourceType) Field(name string) *Field { return fieldNamed(t.Fields, name) }

func fieldNamed(fields []Field, name string) *Field {
	for i := range fields {
		if fields[i].Name == name {
			return &fields[i]
		}
	}
	return nil
}

// IdentityFields returns the inputs that together identify an object of the type, or nil if objects with identical
// inputs can coexist.
func (t *ResourceType) IdentityFields() []string {
	if len(t.Identity) > 0 {
		return t.Identity
	}
	for i := range t.Fields {
		if t.Fields[i].PhysicalName {
			return []string{t.Fields[i].Name}
		}
	}
	return nil
}

// Sources returns the inputs that an output may reveal information about: the input of the same name, else the field's
// DerivedFrom, else all properties. By default the IdentityField and FromSource fields have none.
func (t *ResourceType) Sources(output string, properties map[string]any) []string {
	f := t.Field(output)
	switch {
	case f != nil && f.Mutability != Computed:
		return []string{output}
	case f != nil && f.DerivedFrom != nil:
		return f.DerivedFrom
	case f != nil && (output == t.IdentityField || f.FromSource):
		return nil
	}
	inputs := make([]string, 0, len(properties))
	for name := range properties {
		inputs = append(inputs, name)
	}
	return inputs
}

// ObjectAddress returns the type and address of the object that inputs describe. It returns false if the type has no
// Address or the address is not known yet.
func (t *ResourceType) ObjectAddress(inputs map[string]any) (string, bool) {
	if t.Address == nil {
		return "", false
	}
	if t.Address.Kind == AddressExact {
		inputs = t.Coerce(inputs) // a path is a text, which is never coerced
	}
	address, known := t.Address.Of(inputs)
	return t.Name + " " + address, known
}

// ProviderSchema is everything the engine knows of a provider without calling it. It holds
// no Go function, so that it can be printed and sent as JSON (docs/design/schema.md).
type ProviderSchema struct {
	Name    string          `json:"name"`             // "local"
	Version string          `json:"version"`          // semver, stamped on nodes and rows, pinned by artifacts
	Module  string          `json:"module,omitzero"`  // "atlantide.providers.local"
	Summary string          `json:"summary,omitzero"` // one sentence for lists of providers
	Types   []*ResourceType `json:"types,omitzero"`

	// Constants and Helpers are what the module exports beside the classes of its types
	// and of the structured values in their fields.
	Constants []Constant `json:"constants,omitzero"`
	Helpers   []Helper   `json:"helpers,omitzero"`
	// Components are classes written in the language; what they declare are resources of
	// this provider or of others.
	Components []Component `json:"components,omitzero"`
}
