// Package doccheck tests that the documentation and the code agree: cited rules are defined in
// docs/spec, links and paths lead somewhere, and large packages map their files. It reads the
// repository as text and imports none of it, so it runs without compiling anything else.
package doccheck
