// Package model defines the engine's shared types: symbolic values, node ids, resource schemas, the provider contract,
// fences and errors.
//
// Its only logic is building and inspecting those types and validating values against a schema. It must never know the
// language, a store, a particular provider or Kubernetes. Every other package may import it.
//
// A handle is a placeholder for a value that is known only at apply time: a reference, a secret, another stack's output
// or a combinator of these. Its JSON form, a map with one reserved key, is called a marker.
//
// # Files
//
// Values and names:
//   - value.go: Value, handles and their markers
//   - sensitive.go: finding secret handles and sealed values
//   - json.go: the JSON encoding used for storage
//   - jsonreader.go: the fast path of JSON decoding
//   - repr.go: Python's repr and str of a value
//   - heap.go: memory estimates
//   - nodeid.go: node ids and valid names
//   - component.go: valid component aliases and commits
//
// Schemas:
//   - schema.go: ProviderSchema, ResourceType and Field
//   - schemas.go: the index of all providers' schemas
//   - schemajson.go: the JSON form of a schema
//   - schemavalidation.go: validation of a schema itself
//   - exports.go: the constants, helpers and components of a provider's module
//   - address.go: the inputs that locate an object
//   - derive.go: fields computed without a provider call
//   - equality.go: the kinds of equality used to detect drift
//   - timeouts.go: per-operation timeouts
//
// Validating values:
//   - inputvalidation.go: validation of inputs against a resource type
//   - check.go: constraints on one scalar
//   - rule.go: constraints across fields
//   - coerce.go: conversion of inputs to their declared types
//   - scalar.go: conversion of scalars
//
// Provider contract:
//   - provider.go: Provider, Session, Credentials and Owner
//   - operations.go: Create, Read, Update, Delete and their Request
//   - fault.go: errors of remote APIs
//   - guard.go: the lock check before each side effect
//   - fence.go: the fencing token of state writes
//
// Errors:
//   - errors.go: Error, its kinds and classes
//   - diagnostic.go: errors and warnings with source positions
//   - excerpt.go: the source line shown with an error
//   - suggest.go: "did you mean" hints
//   - advice.go: message parts that the operator rewrites
//   - listed.go: truncated lists for messages
package model
