package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Unsynced reports whether the row of an unchanged node needs rewriting: its kind, depends_on,
// replace mode or environment differs from the config, or it exposes a secret (SC-9).
//
// This needs no provider call and is not shown in plans, but later runs rely on the row; a destroy
// takes its order from it. The next run therefore updates it silently (PL-3). Unsynced is false for
// a state-only change, which rewrites these columns anyway.
func (c *Change) Unsynced() bool {
	if c.Action != Noop || c.StateOnly || c.Desired == nil || c.Prior == nil {
		return false
	}
	return c.Unsealed || c.Prior.Kind != c.Desired.Kind || environmentOf(c.Prior.Environment, c.Prior.ID) != environmentOf(c.Desired.Environment, c.Desired.ID) ||
		c.Prior.CreateBeforeDestroy != c.Desired.CreateBeforeDestroy ||
		!slices.Equal(slices.Sorted(slices.Values(c.Prior.DependsOn)), RecordedOrder(c.Desired))
}

// environmentOf returns environment or, if that is empty, the name of the node's stack (GR-25).
func environmentOf(environment, id string) string {
	if environment == "" {
		return model.StackOf(id)
	}
	return environment
}

// Unsynced reports whether any change is Unsynced, or a chain of renames must be recorded.
func (p *Plan) Unsynced() bool {
	return p.Moves.shifts() || slices.ContainsFunc(p.Changes, func(c Change) bool { return c.Unsynced() })
}

// RecordedOrder returns the depends_on list that a row stores: the declared edges, sorted,
// including those that are also references.
func RecordedOrder(n *ir.Node) []string {
	order := slices.Clone(n.DependsOn)
	if order == nil {
		order = []string{}
	}
	slices.Sort(order)
	return slices.Compact(order)
}

// findUnsealed sets Unsealed on the unchanged nodes whose rows expose a secret, as an unencrypted
// derived output or as an unsalted digest. Older releases wrote such rows because they protected
// only fields declared sensitive.
func (p *Plan) findUnsealed() {
	if !p.seals {
		return
	}
	for i := range p.Changes {
		c := &p.Changes[i]
		c.Unsealed = c.Action == Noop && c.Desired != nil && c.Prior != nil && p.exposesSecret(c)
	}
}

func (p *Plan) exposesSecret(c *Change) bool {
	row := c.Prior
	if schema := schemaOf(p.schemas, row.Type); schema != nil {
		for name, v := range row.Outputs {
			if v != nil && !model.IsSealed(v) && Derived(schema, name, row.Properties, p.isSecret) {
				return true
			}
		}
	}
	for field, digest := range row.RefDigests {
		if p.guessable(c, field, digest) {
			return true
		}
	}
	for name := range row.SecretDigests {
		if p.ofSensitiveOutput(name) {
			return true
		}
	}
	return false
}

// guessable reports whether digest is an unsalted digest of a secret.
func (p *Plan) guessable(c *Change, field, digest string) bool {
	return strings.HasPrefix(digest, plainPrefix) && p.isSecret(c.Prior.Properties[field])
}

// ofSensitiveOutput reports whether a recorded digest is of a stack output that is sensitive.
func (p *Plan) ofSensitiveOutput(name string) bool {
	key, ok := strings.CutPrefix(name, outputScope)
	return ok && p.Snapshot.Outputs[key].Sensitive
}

// SaltDigests returns the digests of an unchanged row, with unsalted digests of secrets replaced by
// salted ones and those of sensitive stack outputs removed. A digest that no longer matches is
// dropped: the plan does not act on it, and the current value was never applied.
func (p *Plan) SaltDigests(c *Change, values Values, salt func(text, scope string) (string, error)) (refs, secrets map[string]string, err error) {
	values = markStackOutputs(values)
	values.Secret = nil
	refs, secrets = maps.Clone(c.Prior.RefDigests), maps.Clone(c.Prior.SecretDigests)
	maps.DeleteFunc(secrets, func(name, _ string) bool { return p.ofSensitiveOutput(name) })
	for field, digest := range c.Prior.RefDigests {
		if !p.guessable(c, field, digest) {
			continue
		}
		delete(refs, field)
		text, ok := canonicalOf(c.Prior.Properties[field], values)
		if now, _ := digestOf(c.Prior.Properties[field], values); !ok || now != digest || salt == nil {
			continue
		}
		salted, err := salt(text, refScope+field)
		if err != nil {
			return nil, nil, err
		}
		refs[field] = saltedPrefix + salted
	}
	return refs, secrets, nil
}
