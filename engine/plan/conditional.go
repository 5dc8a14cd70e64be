package plan

import (
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// ReplaceCheck decides whether a conditional replace is needed, after all of the node's
// dependencies have been applied (DF-20).
type ReplaceCheck struct {
	Schemas *model.Schemas
	Digests SecretDigests // compares salted digests; nil = there is no install key
	Before  Values        // the values at the start of the run
	Now     Values
}

// Decide returns the action that c needs and the sorted fields that actually differ: Replace as
// planned, Update if only mutable fields differ, or Noop if only the row needs rewriting. It calls
// no provider. A poisoned row never results in Noop.
func (j ReplaceCheck) Decide(c *Change) (action Action, fields []string, err error) {
	for _, field := range c.fields() {
		differs, err := j.differs(c, field)
		if err != nil {
			return "", nil, model.Errorf(model.KindOf(err), model.ClassOf(err), "%s: field '%s': %w", c.NodeID, field, err)
		}
		if differs {
			fields = append(fields, field)
		}
	}
	switch {
	case len(immutableFields(schemaOf(j.Schemas, c.Desired.Type), fields)) > 0:
		return Replace, fields, nil
	case len(fields) > 0 || c.Prior.InputHash == "":
		return Update, fields, nil
	default:
		return Noop, nil, nil
	}
}

// fields returns the sorted union of the desired and the recorded fields, without ignored ones.
func (c *Change) fields() []string {
	var fields []string
	for field := range c.Desired.Properties {
		fields = append(fields, field)
	}
	for field := range c.Prior.Properties {
		fields = append(fields, field)
	}
	slices.Sort(fields)
	return slices.DeleteFunc(slices.Compact(fields), func(field string) bool { return slices.Contains(c.Desired.IgnoreChanges, field) })
}

// differs reports whether a field now resolves to a different value than at the last apply. It
// compares with the recorded digest or, without one, with the recorded property as it resolved at
// the start of the run. Secrets and stack outputs are compared by handle, not by value.
func (j ReplaceCheck) differs(c *Change, field string) (bool, error) {
	want, desired := c.Desired.Properties[field]
	have, recorded := c.Prior.Properties[field]
	if !desired || !recorded {
		return true, nil
	}
	digest := c.Prior.RefDigests[field]
	now := markStackOutputs(j.Now)
	now.Secret = nil
	if strings.HasPrefix(digest, plainPrefix) {
		resolved, err := now.Resolve(want)
		if err != nil {
			return false, err
		}
		got, ok := refDigest(resolved)
		return !ok || got != digest, nil
	}
	if salted, ok := strings.CutPrefix(digest, saltedPrefix); ok && j.Digests != nil {
		text, ok := canonicalOf(want, now)
		if !ok {
			return true, nil
		}
		same, err := j.Digests.Matches(salted, text, refScope+field)
		return !same, err
	}
	now.Secret = secretName
	resolved, err := now.Resolve(want)
	if err != nil {
		return false, err
	}
	before := markStackOutputs(j.Before)
	before.Secret = secretName
	was, err := before.Resolve(have)
	return err != nil || !ir.Equal(was, resolved), nil //nolint:nilerr // a value that no longer resolves counts as different
}

// secretName resolves a secret to a placeholder, so that handles are compared instead of values.
func secretName(ref model.SecretRef) (string, error) {
	return model.KeySecretRef + "\x00" + ref.Provider + "\x00" + ref.Name, nil
}
