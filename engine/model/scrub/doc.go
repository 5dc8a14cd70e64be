// Package scrub removes secret values from untrusted text, such as a cloud API's error message (EX-41). It finds a
// value that appears verbatim, quoted, truncated, or with its control characters replaced.
//
// A value shorter than 12 bytes must appear whole, in one of the spellings that Forms returns. For a longer value a
// prefix is enough, or a suffix after an ellipsis. Text and value are compared in three views (fold.go): verbatim, with
// escapes decoded, and without the characters that messages replace. The longer segments of a path are matched
// separately too.
//
// A scan takes time linear in the length of the text. If adversarial values exhaust the comparison budget, the rest of
// the text is redacted.
//
// The package must never know where values and texts come from.
package scrub
