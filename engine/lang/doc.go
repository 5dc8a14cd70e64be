// Package lang compiles an Atlas-lang config. It parses the source (package syntax), rejects unsupported constructs
// (check), translates it to Starlark (lower), runs it under a budget with Python's semantics (py), and turns its
// declarations into IR, a graph and hashes.
//
// It owns the API that configs import (stacks, environments, handles, resources, policies) and the order in which stack
// defaults, validation and conversion to IR apply (lang.md §9–§13). Resource types reach it as data. It must never know
// a particular type, a provider, a store, or how its result is planned.
//
// # Files
//
// Pipeline:
//   - compile.go: Compile and its options
//   - evaluation.go: the state of one evaluation, and its intrinsics
//   - operators.go: the intrinsics shared by all evaluations
//   - registry.go: the declared resources, outputs and policies
//   - canonical.go: conversion of values to IR
//   - inline.go: inlining the outputs that a config reads from its own stacks
//   - build.go: the document, graph and hashes
//
// Config API:
//   - stack.go: Stack, region and output
//   - stackreference.go: StackReference
//   - config.go: Config and var
//   - environment.go: environments and EnvSchema classes
//   - inputs.go: atlantide.input and atlantide.secret
//   - handles.go: references, secrets and other values known only at apply
//   - combinators.go: concat, interpolate and join
//   - lifecycle.go: Lifecycle
//   - policy.go: enforce
//   - object.go: base types of API values, and metered copies
//
// Resources:
//   - resource.go: resource constructors and structured values
//   - validation.go: validation and coercion of arguments
//   - scalars.go: coercion of scalars
//   - constraints.go: a schema's checks and rules
//   - sets.go: conversion of sets to lists
//   - sources.go: digests and modules read from the source tree
//
// Modules:
//   - imports.go: the importable modules
//   - provider.go: a provider's module, built from its schema
//   - providerfunc.go: a provider's helper functions
//   - codemodule.go: loading modules written in the component dialect
//   - component.go: component classes and instances
//
// Diagnostics:
//   - errors.go: classifying evaluation errors
//   - positions.go: source positions of errors and declarations
//   - hints.go: suggestions attached to errors
//   - warnings.go: warnings about likely mistakes
package lang
