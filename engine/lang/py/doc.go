// Package py implements Python's semantics for go.starlark.net values: operators, comparison, formatting, iteration,
// calls, built-in functions and methods, and the language's pure functions. A Meter charges fuel and memory for each
// operation (lang.md §4.2–§8.2).
//
// It must never know a syntax tree, a source position, a resource, a stack or an environment. Values defined elsewhere
// take part through the optional interfaces in hooks.go.
//
// A str is a starlark.String in UTF-8, except that a lone surrogate is stored as its three-byte encoding (WTF-8).
//
// # Files
//
// Metering:
//   - meter.go: Meter, its limits and fuel
//   - memory.go: memory accounting
//   - cost.go: the cost of traversing a value
//   - collisions.go: the cost of hash collisions
//
// Values:
//   - values.go: native functions, types, bytes and frozenset
//   - types.go: the built-in types and their constructors
//   - range.go: range
//   - views.go: dict views and set operations
//   - keys.go: dict and set keys, where True, 1 and 1.0 are equal
//   - runes.go: indexing a str by code point
//   - hooks.go: interfaces for values defined in other packages
//
// Operations:
//   - ops.go: unary and binary operators
//   - number.go: int and float arithmetic
//   - compare.go: equality, ordering, in and is
//   - attr.go: attribute access
//   - item.go: subscripts, and dict and set literals
//   - slice.go: slicing
//   - iterate.go: iteration and unpacking
//   - call.go: calls
//   - bind.go: binding the arguments of native functions
//
// Formatting:
//   - repr.go: str and repr
//   - format.go: f-string fields
//   - percent.go: the % operator on strings
//   - numbertext.go: parsing and rounding numbers
//
// Functions:
//   - builtins.go: the table of built-in functions, and the simple ones
//   - iterators.go: map, filter, zip, enumerate and reversed
//   - sum.go: sum and round
//   - purefuncs.go: uuid5, hashes, base64, merge and slugify
//   - json.go: to_json
//   - jsonparse.go: from_json
//
// Methods:
//   - dict_methods.go: methods of dict
//   - list_methods.go: methods of list and tuple, and sorting
//   - set_methods.go: methods of set and frozenset
//   - number_methods.go: methods of int and float
//   - str_methods.go: the table of str methods, padding, joining and replacing
//   - str_case.go: case conversion
//   - str_classes.go: character classes
//   - str_search.go: searching and splitting
//   - str_translate.go: maketrans and translate
//
// Errors:
//   - errors.go: Python's exceptions
//   - suggest.go: "did you mean" hints
package py

import "go.starlark.net/starlark"

type (
	thread  = starlark.Thread
	value   = starlark.Value
	tuple   = starlark.Tuple
	kwargsT = []starlark.Tuple
)
