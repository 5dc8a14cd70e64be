// Package syntax parses the text of a config into a tree. It accepts the grammar of Python 3.12 (lang.md §2, §3),
// including constructs that Atlas-lang forbids, so that package check can reject them by name.
//
// It must never know how values behave, what names mean, or any resource.
//
// # Files
//
// Tree:
//   - tree.go: the node types
//   - walk.go: traversal
//   - super.go: recognizing super() calls
//
// Lexer:
//   - lex.go: tokens, indentation, names and operators
//   - lexliteral.go: numbers, strings and f-strings
//   - ident.go: Unicode identifiers
//
// Parser:
//   - parse.go: Parse, limits and error reporting
//   - stmt.go: simple statements
//   - compound.go: compound statements
//   - match.go: match statements
//   - params.go: parameter lists
//   - target.go: assignment targets
//   - expr.go: operators, subscripts and lambdas
//   - atom.go: atoms, displays, comprehensions and call arguments
//   - fstring.go: f-strings and adjacent string literals
//   - literal.go: the values of number and string literals
//   - runename.go: character names in escapes
package syntax
