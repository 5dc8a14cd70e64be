package plan

import (
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// repr is a value as configs print it, and every character of it is seen.
func repr(v any) string { return safetext.Line(model.Repr(v)) }

// printable is a name of others.
func printable(s string) string { return safetext.Name(s) }

// message is what a policy or a warning says, in which names stand that were escaped.
func message(s string) string { return safetext.Line(s) }

const (
	// maxShown is how many characters of a value are shown.
	maxShown      = 60
	sensitiveText = "(sensitive)"
	knownLater    = "(known after apply)"
)

// truncate shortens a shown value.
func truncate(s string) string { return safetext.Clip(s, maxShown) }

// Shown is a value as a plan shows it, for what else is told beside plans.
func Shown(v any) string { return shown(v) }

// shown is a value as a plan shows it (PL-19).
func shown(v any) string {
	switch {
	case model.HoldsSecret(v) || model.HoldsSealed(v):
		return sensitiveText
	case v == nil:
		return repr(nil)
	}
	value, ok := foldConstants(v)
	if !ok {
		return knownLater
	}
	return truncate(repr(value))
}

// foldConstants is a value with its combinators evaluated, which people are not shown; false when
// something in it gets its value in a run, of this stack or of another one.
func foldConstants(v any) (any, bool) {
	if !model.HasHandle(v) {
		return v, true
	}
	value, err := Values{}.Resolve(v)
	return value, err == nil
}

// formatDigest is a value in a place that others may read: the start of its digest.
func formatDigest(v any) string {
	if v == nil || model.HoldsSecret(v) || model.HoldsSealed(v) {
		return shown(v)
	}
	value, ok := foldConstants(v)
	if !ok {
		return knownLater
	}
	digest, err := ir.Digest(value)
	if err != nil {
		return "(hidden)"
	}
	return "sha256:" + digest[:12]
}
