package py

import (
	"go.starlark.net/starlark"
)

// Optional interfaces of a value defined outside this package. A value with none of
// them has identity, truth and attributes, and nothing else.

// Renderer is a value with a deterministic repr. It must render its parts through Repr, which charges for them.
type Renderer interface {
	PyRepr(t *starlark.Thread) (string, error)
}

// TypeNamer overrides the type name shown in messages, which defaults to Type().
type TypeNamer interface{ PyType() string }

// AttrGetter is a value with computed attributes. PyGetAttr returns nil for an unknown name.
type AttrGetter interface {
	PyGetAttr(t *starlark.Thread, name string) (starlark.Value, error)
}

// Indexer can be subscripted.
type Indexer interface {
	PyGetItem(t *starlark.Thread, key starlark.Value) (starlark.Value, error)
}

// Container has its own "in".
type Container interface {
	PyContains(t *starlark.Thread, x starlark.Value) (bool, error)
}

// Comparer has its own "==". ok is false when it does not know the other value. Such
// a value's Hash must agree with it.
type Comparer interface {
	PyEqual(other starlark.Value) (equal, ok bool)
}

// TypeName returns the type's name as messages give it (lang.md §1).
func TypeName(x starlark.Value) string {
	switch x := x.(type) {
	case starlark.String:
		return "str"
	case *starlark.Function, *starlark.Builtin, *Native, *boundMethod, *BoundFunction:
		return "function"
	case *Type:
		return "type"
	case TypeNamer:
		return x.PyType()
	case nil:
		return "NoneType"
	case starlark.Callable:
		return "function"
	default:
		return x.Type()
	}
}

// Weighted is a value that costs more than one step to compare or hash, such as a handle with long strings or a
// combinator with many operands. PyWeight returns the number of steps.
type Weighted interface{ PyWeight() int64 }

// Composite is a value that is compared by its Go type and its parts. A value that contains config values must
// implement Composite instead of Comparer, so that comparing cyclic or shared structures stays bounded. Its Hash must
// be consistent with that equality.
type Composite interface{ PyParts() starlark.Tuple }
