package plan

import (
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// RecordedInputs reconstructs the inputs that row was applied with. It omits fields that no longer
// resolve or no longer match their recorded digest. An upstream may have changed in a run that did
// not reach this row, and its new value could identify a different object.
func RecordedInputs(row *state.Row, values Values, digests SecretDigests) map[string]any {
	inputs := values.Lenient(row.Properties)
	bare := markStackOutputs(values)
	bare.Secret = nil
	for field, digest := range row.RefDigests {
		if _, known := inputs[field]; known && !matchesDigest(bare, row.Properties[field], field, digest, digests) {
			delete(inputs, field)
		}
	}
	return inputs
}

// matchesDigest reports whether property resolves to the value that digest was computed from. It
// returns true if the digest has an unknown form, or is salted and there is no key.
func matchesDigest(values Values, property any, field, digest string, digests SecretDigests) bool {
	if strings.HasPrefix(digest, plainPrefix) {
		now, ok := digestOf(property, values)
		return ok && now == digest
	}
	if salted, ok := strings.CutPrefix(digest, saltedPrefix); ok && digests != nil {
		text, ok := canonicalOf(property, values)
		same, err := digests.Matches(salted, text, refScope+field)
		return ok && err == nil && same
	}
	return true
}

// SameField reports whether a field has the same value in a recorded row and in the node's next
// row, whose resolved inputs are was and inputs. It uses the recorded digest if there is one, and
// the value in was otherwise. known is false if the old value can be neither resolved nor compared.
func SameField(recorded, next *state.Row, field string, was, inputs map[string]any, digests SecretDigests) (same, known bool) {
	if digest, then := recorded.RefDigests[field]; then {
		return sameDigest(digest, next.RefDigests[field], field, inputs, digests)
	}
	have, known := was[field]
	if _, declared := recorded.Properties[field]; !declared {
		known = true // the field was absent, for example because a later release added it
	}
	return known && ir.Equal(have, inputs[field]), known
}

// sameDigest compares a recorded digest with that of the next row. They may use different keys or
// forms, since a value that was public may now derive from a secret.
func sameDigest(recorded, next, field string, inputs map[string]any, digests SecretDigests) (same, known bool) {
	salted, isSalted := strings.CutPrefix(recorded, saltedPrefix)
	isPlain := strings.HasPrefix(recorded, plainPrefix)
	switch {
	case recorded == next:
		return true, true
	case isPlain && strings.HasPrefix(next, plainPrefix):
		return false, true
	case isPlain:
		now, ok := refDigest(inputs[field])
		return ok && now == recorded, true
	case isSalted && digests != nil:
		text, err := ir.CanonicalJSON(inputs[field])
		if err != nil {
			return false, true
		}
		same, err := digests.Matches(salted, string(text), refScope+field)
		return same, err == nil
	}
	return false, false
}
