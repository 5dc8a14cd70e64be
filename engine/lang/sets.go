package lang

import (
	"slices"

	"go.starlark.net/starlark"

	"github.com/atlantide-org/atlantide-operator/engine/lang/py"
)

// items returns the elements of an iterable in a new slice. A set yields them in its defined order.
func items(t *starlark.Thread, v starlark.Value) ([]starlark.Value, error) {
	elements, err := py.Chain(t, v)
	if err != nil {
		return nil, err
	}
	return append([]starlark.Value(nil), elements...), nil
}

// listable reports whether v can be converted to a list field. Strings and dicts cannot.
func listable(v starlark.Value) bool {
	switch v.(type) {
	case *starlark.List, starlark.Tuple, *starlark.Set, *py.FrozenSet, *py.View, *py.Range, *py.Iterator:
		return true
	}
	return false
}

// withoutSets returns v with every set in it converted to a list in the set's order (§5.7), at any depth of lists,
// tuples and dict values. Parts without sets are shared.
func withoutSets(t *starlark.Thread, v starlark.Value) (starlark.Value, error) {
	if !holdsSet(v) {
		return v, nil
	}
	switch v := v.(type) {
	case *starlark.Set, *py.FrozenSet:
		elements, err := items(t, v)
		if err != nil {
			return nil, err
		}
		elements, err = eachWithoutSets(t, elements)
		return starlark.NewList(elements), err
	case *starlark.List:
		elements, err := eachWithoutSets(t, tupleOf(v))
		return starlark.NewList(elements), err
	case starlark.Tuple:
		elements, err := eachWithoutSets(t, v)
		return starlark.Tuple(elements), err
	case *starlark.Dict:
		return dictWithoutSets(t, v)
	}
	return v, nil
}

func dictWithoutSets(t *starlark.Thread, d *starlark.Dict) (starlark.Value, error) {
	out := starlark.NewDict(d.Len())
	for k, item := range d.Entries() {
		converted, err := withoutSets(t, item)
		if err != nil {
			return nil, err
		}
		_ = out.SetKey(k, converted)
	}
	return out, nil
}

func eachWithoutSets(t *starlark.Thread, elements []starlark.Value) ([]starlark.Value, error) {
	out := make([]starlark.Value, len(elements))
	for i, e := range elements {
		converted, err := withoutSets(t, e)
		if err != nil {
			return nil, err
		}
		out[i] = converted
	}
	return out, nil
}

func holdsSet(v starlark.Value) bool {
	switch v := v.(type) {
	case *starlark.Set, *py.FrozenSet:
		return true
	case *starlark.List:
		for i := range v.Len() {
			if holdsSet(v.Index(i)) {
				return true
			}
		}
	case starlark.Tuple:
		if slices.ContainsFunc(v, holdsSet) {
			return true
		}
	case *starlark.Dict:
		return anyItem(v, holdsSet)
	}
	return false
}

// anyItem reports whether any value of d satisfies is. It is a separate function so that callers pay the overhead of
// the dict iterator only when they have a dict.
func anyItem(d *starlark.Dict, is func(starlark.Value) bool) bool {
	for _, item := range d.Entries() {
		if is(item) {
			return true
		}
	}
	return false
}
