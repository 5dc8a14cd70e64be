// Package resolve turns symbolic values into concrete ones: it looks up references, stack outputs
// and secrets, and evaluates combinators. Plan and apply share it, so that both compute the same
// values.
//
// It must not depend on a store, a provider or the language.
//
// Files:
//   - resolve.go: Values and the walk over a value
//   - combine.go: the combinators concat, join, interpolate and index
//   - template.go: the parser of interpolate's templates
//   - format.go: Python's format specifications
//   - ascii.go: the !a conversion
//   - size.go: size limits
package resolve
