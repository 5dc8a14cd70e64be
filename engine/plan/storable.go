package plan

import (
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// checkStorable returns an error if the run would write a value that a store cannot hold or would
// read back differently. Checking at plan time avoids taking the lock and failing halfway.
func (p *Plan) checkStorable() error {
	for i := range p.Changes {
		c := &p.Changes[i]
		if !c.Actionable() || c.Desired == nil {
			continue
		}
		for _, field := range slices.Sorted(maps.Keys(c.Desired.Properties)) {
			if err := recordable(c.NodeID+"."+field, c.Desired.Properties[field]); err != nil {
				err.NodeID, err.ResourceType = c.NodeID, c.Desired.Type
				return err
			}
		}
		if err := state.CheckDocument(c.Desired.Properties); err != nil {
			return unrecordable("the properties of "+c.NodeID+" together", err)
		}
	}
	if p.Compilation != nil {
		for _, o := range p.Compilation.Outputs {
			if err := recordable("the output '"+o.Key+"'", o.Value); err != nil {
				return err
			}
		}
	}
	return nil
}

func recordable(what string, v any) *model.Error {
	if err := state.CheckDocument(v); err != nil {
		return unrecordable(what, err)
	}
	if model.HoldsSealed(v) {
		return model.Errorf(model.StateError, model.ClassUser,
			"%s holds the reserved form %s, which stands for an encrypted value in the state; rename that key", what, model.KeySealed)
	}
	return nil
}

func unrecordable(what string, err error) *model.Error {
	return model.Errorf(model.StateError, model.ClassUser, "%s cannot be recorded: the value %w; encode it or make it smaller", what, err)
}

// checkSealing returns an error if the run would store a sensitive value unencrypted: a node output
// that is sensitive or derives from a secret, or a stack output built from one. Values copied from
// the config's own files are exempt.
func (p *Plan) checkSealing() error {
	if p.plainSecrets || p.seals || p.SecretsSkipped || p.schemas == nil {
		return nil
	}
	for i := range p.Changes {
		c := &p.Changes[i]
		if c.Desired == nil || !c.Actionable() {
			continue
		}
		if field := p.computedSecret(c.Desired); field != "" {
			err := refused("%s has the sensitive output '%s', which would be recorded as plain text: this engine has no key to seal it with; "+
				"remove the resource, or make the value elsewhere", c.NodeID, field)
			err.NodeID, err.ResourceType = c.NodeID, c.Desired.Type
			return err
		}
	}
	for _, key := range slices.Sorted(maps.Keys(p.Outputs.Set)) {
		if p.isSecret(p.Outputs.Set[key]) {
			return refused("the output '%s' is made of a sensitive value and would be recorded as plain text: this engine has no key to seal it with; remove it", key)
		}
	}
	return nil
}

// computedSecret returns the name of an output of n that is declared sensitive or derives from a
// secret, or "".
func (p *Plan) computedSecret(n *ir.Node) string {
	if t := p.schemas.Type(n.Type); t != nil {
		for i := range t.Fields {
			if f := &t.Fields[i]; f.Mutability == model.Computed && (toSeal(f) || Derived(t, f.Name, n.Properties, p.isSecret)) {
				return f.Name
			}
		}
	}
	return ""
}

func toSeal(f *model.Field) bool { return f != nil && f.Sensitive && !f.FromSource }

// isSecret reports whether v derives, directly or not, from a secret, a sensitive field or a
// sensitive stack output.
func (p *Plan) isSecret(v any) bool { return p.secrecy.Value(v) }
