package plan

import (
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Payload returns the plan's JSON form, without schema_version, ok and state (PL-17, cli.md 8).
func (p *Plan) Payload() map[string]any {
	changes := make([]any, len(p.Changes))
	for i := range p.Changes {
		changes[i] = p.Changes[i].Payload()
	}
	payload := p.Overview(DiscloseAll)
	payload["changes"] = changes
	return payload
}

// Overview is like Payload without "changes". It withholds inputs and outputs according to d.
func (p *Plan) Overview(d Disclosure) map[string]any {
	value := func(v any) any {
		if d.withholds() {
			return formatDigest(v)
		}
		return v
	}
	s := p.Summary()
	inputs, outputs := map[string]any{}, map[string]any{}
	envs := map[string]any{"declared": []any{}, "selected": []any{}}
	if c := p.Compilation; c != nil {
		for name, v := range c.Inputs {
			inputs[name] = value(v)
		}
		for _, o := range c.Outputs {
			if outputs[o.Key] = published(o.Value); outputs[o.Key] != nil {
				outputs[o.Key] = value(o.Value)
			}
		}
		envs = map[string]any{"declared": texts(c.EnvsDeclared), "selected": texts(c.EnvsSelected)}
	}
	violations := make([]any, len(p.Violations))
	for i, v := range p.Violations {
		violations[i] = map[string]any{"policy": v.Policy, "level": v.Level, "node_id": v.NodeID, "message": v.Message}
	}
	payload := map[string]any{
		"summary": map[string]any{
			"create": int64(s.Create), "update": int64(s.Update), "replace": int64(s.Replace),
			"delete": int64(s.Delete), "noop": int64(s.Noop),
		},
		"inputs":  inputs,
		"envs":    envs,
		"outputs": outputs,
		"outputs_changed": map[string]any{
			"set": texts(slices.Sorted(maps.Keys(p.Outputs.Set))), "retired": texts(p.Outputs.Retired),
		},
		"violations": violations,
		"warnings":   texts(p.Warnings),
		"blocked":    p.Blocked,
	}
	if p.SecretsSkipped {
		payload["secrets"] = "skipped"
	}
	return payload
}

// Payload returns the change as an item of "changes". It contains no field values.
func (c *Change) Payload() map[string]any {
	lifecycle := map[string]any{}
	if recorded, declared, differ := c.guardFlip(); differ {
		lifecycle["prevent_destroy"] = []any{recorded, declared}
	}
	return map[string]any{
		"node_id":               c.NodeID,
		"action":                string(c.Action),
		"changed_fields":        texts(c.ChangedFields),
		"conditional":           c.Conditional,
		"upstream_moved":        texts(c.UpstreamMoved),
		"create_before_destroy": c.CreateBeforeDestroy,
		"state_only":            c.StateOnly,
		"lifecycle_changes":     lifecycle,
	}
}

// guardFlip compares the recorded and the declared prevent_destroy flag. All results are false for
// a create, or if a side is missing (PL-3).
func (c *Change) guardFlip() (recorded, declared, differ bool) {
	if c.Prior == nil || c.Desired == nil || c.Action == Create {
		return false, false, false
	}
	recorded, declared = c.Prior.PreventDestroy, c.Desired.PreventDestroy
	return recorded, declared, recorded != declared
}

// published returns v, or nil if v contains a reference or a secret handle.
func published(v any) any {
	if model.HoldsSecret(v) || len(model.References(v)) > 0 {
		return nil
	}
	return v
}

func texts(items []string) []any {
	out := make([]any, len(items))
	for i, item := range items {
		out[i] = item
	}
	return out
}

// bodyFormat is the version of the stored body's layout.
const bodyFormat = 1

// Body returns the canonical JSON that a plan record stores: the payload, the rendered text and the
// changeset. From it a reader can see what an approval covers and recompute the digest.
func (p *Plan) Body() ([]byte, error) {
	changeset, err := p.changeset()
	if err != nil {
		return nil, err
	}
	return ir.CanonicalJSON(map[string]any{
		"format":    int64(bodyFormat),
		"plan":      p.Payload(),
		"text":      p.Text(),
		"changeset": changeset,
	})
}
