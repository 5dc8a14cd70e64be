package model

// Constant is a named value of a provider's module or of a resource type's class.
type Constant struct {
	Name  string `json:"name"`
	Value Value  `json:"value,omitzero"` // a scalar: every config shares it
	// Nested, if set, makes the constant a structured value of this type, with the fields in Value.
	Nested *NestedType `json:"nested,omitzero"`
	// Members, if not empty, makes the constant a class with these attributes ("Region.EuWest1"). Value is then unused.
	Members []Constant `json:"members,omitzero"`
}

// Helper is a function that configs import from a provider's module. Its signature is
// declared here, because the language has no *args, and its body is Atlas-lang source.
type Helper struct {
	Name string `json:"name"`
	// Rest names the variadic positional parameter. If it is set, Params are keyword-only.
	Rest string `json:"rest,omitzero"`
	// Params are the other parameters; one that ends in "?" may be left out.
	Params []string `json:"params,omitzero"`
	// Module, when set, is the only submodule ("policy") that exports the helper.
	Module string `json:"module,omitzero"`
	Doc    string `json:"doc,omitzero"`
	File   string `json:"file,omitzero"` // file name shown in errors; helpers with the same source share it
	// Source, in the component dialect (lang.md 13.3a), defines a function Name. That is called
	// with the list of Rest, if declared, and then each of Params, None for one left out.
	Source string `json:"source,omitzero"`
}

// Component is a class that configs import from a provider's module: Atlas-lang source
// in the component dialect (lang.md 13.3a) that declares it. It may import the module of
// its own provider.
type Component struct {
	Name   string `json:"name"`
	File   string `json:"file,omitzero"` // file name shown in errors
	Source string `json:"source,omitzero"`
}
