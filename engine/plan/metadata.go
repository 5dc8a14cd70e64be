package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Unsynced reports whether the row of an idle node records another kind, order, replace
// mode or environment than the config declares, or in plain
// what is to be sealed (SC-9). No provider has to know and no plan shows it,
// but later runs go by the row: a destroy takes its order from there. So whatever run
// comes next writes it, silently (PL-3). A state-only change rewrites these columns
// with its own.
func (c *Change) Unsynced() bool {
	if c.Action != Noop || c.StateOnly || c.Desired == nil || c.Prior == nil {
		return false
	}
	return c.Unsealed || c.Prior.Kind != c.Desired.Kind || environmentOf(c.Prior.Environment, c.Prior.ID) != environmentOf(c.Desired.Environment, c.Desired.ID) ||
		c.Prior.CreateBeforeDestroy != c.Desired.CreateBeforeDestroy ||
		!slices.Equal(slices.Sorted(slices.Values(c.Prior.DependsOn)), RecordedOrder(c.Desired))
}

// environmentOf is the environment that a node counts for: the one that is recorded of it,
// else the one that its stack is called like (GR-25).
func environmentOf(environment, id string) string {
	if environment == "" {
		return model.StackOf(id)
	}
	return environment
}

// Unsynced reports whether any idle node's row is to be brought in line, or names shift.
func (p *Plan) Unsynced() bool {
	return p.Moves.shifts() || slices.ContainsFunc(p.Changes, func(c Change) bool { return c.Unsynced() })
}

// RecordedOrder is what a row keeps of depends_on: the declared edges, sorted, those that
// are references too included.
func RecordedOrder(n *ir.Node) []string {
	order := slices.Clone(n.DependsOn)
	if order == nil {
		order = []string{}
	}
	slices.Sort(order)
	return slices.Compact(order)
}

// findUnsealed marks the idle nodes whose rows tell of a secret in plain: an output that is
// derived from one, or a digest of what is one that anybody can compute. Releases that took
// only what a type declares for a secret wrote them so.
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

// guessable reports whether a digest that anybody can compute is of a secret.
func (p *Plan) guessable(c *Change, field, digest string) bool {
	return strings.HasPrefix(digest, plainPrefix) && p.isSecret(c.Prior.Properties[field])
}

// ofSensitiveOutput reports whether a recorded digest is of a stack output that is sensitive.
func (p *Plan) ofSensitiveOutput(name string) bool {
	key, ok := strings.CutPrefix(name, outputScope)
	return ok && p.Snapshot.Outputs[key].Sensitive
}

// SaltDigests are the digests of an idle row with a key in those that are of secrets. What moved
// since loses its digest: no plan acts on it, and none is to be made of the present value.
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
