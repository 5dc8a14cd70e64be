package engine

import (
	"context"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// UnchangedRequest asks whether a whole configuration is applied already.
type UnchangedRequest struct {
	Compilation *ir.Compilation
	Partition   string
	Store       state.Marks
	Owner       model.Owner // as in PlanRequest
}

// Unchanged reports whether a plan of the whole compilation is known to have no changes and no
// warnings. It costs one indexed query and loads no state, which suits a process that has just
// restarted. The caller may cache the returned serial. false only means that a plan is needed.
//
// A true result is safe because a plan depends only on the compilation, the provider schemas, the
// state and secrets. Remember stores a mark after an empty plan. The mark digests everything that a
// plan reads from the compilation (see markOf), and the store clears it on the next write. A
// compilation whose plan depends on anything else never gets a mark. Providers still validate the
// nodes, as before every plan. Policies need not run, since they check only changes.
func (e *Engine) Unchanged(ctx context.Context, req UnchangedRequest) (serial int64, unchanged bool, err error) {
	mark, err := e.markOf(req.Compilation, req.Owner)
	if err != nil || mark == "" {
		return 0, false, err
	}
	serial, marked, err := req.Store.Marked(ctx, req.Partition, mark)
	if err != nil || !marked {
		return 0, false, err
	}
	if err := e.validate(ctx, req.Compilation.Document, req.Owner, req.Compilation.Source); err != nil {
		return 0, false, req.Compilation.WithPositions(err)
	}
	return serial, true, nil
}

// Remember marks the partition for Unchanged if p is an untargeted plan without changes or
// warnings, and does nothing otherwise. It is safe to pass a plan of an outdated snapshot.
func (e *Engine) Remember(ctx context.Context, partition string, store state.Marks, owner model.Owner, p *plan.Plan) error {
	if !isEmptyPlan(p) {
		return nil
	}
	mark, err := e.markOf(p.Compilation, owner)
	if err != nil || mark == "" {
		return err
	}
	if _, marked, err := store.Marked(ctx, partition, mark); err != nil || marked {
		return err
	}
	return store.Mark(ctx, partition, p.Snapshot.Serial, mark)
}

// isEmptyPlan reports whether p is an untargeted plan with nothing to apply or report.
func isEmptyPlan(p *plan.Plan) bool {
	return p.Compilation != nil && len(p.Targets)+len(p.Replace) == 0 && !p.SecretsSkipped &&
		!p.ReadsExcluded && p.Refused == nil && !p.Blocked && len(p.Violations)+len(p.Warnings)+len(p.OutputDrift) == 0 &&
		!p.Runs() && p.Moves == nil && len(p.Outputs.Unresolved) == 0
}

// markFormat is part of every mark. Increment it whenever the same config and state may give a
// different plan, to invalidate the marks of older releases.
const markFormat = 2

// markOf returns the digest of everything that a plan reads from a compilation. It returns "" if
// the plan also depends on a secret, another Stack's output, a data source or the sealing key.
func (e *Engine) markOf(c *ir.Compilation, owner model.Owner) (string, error) {
	for i := range c.Document.Nodes {
		if !e.selfContained(&c.Document.Nodes[i]) {
			return "", nil
		}
	}
	outputs, edges := []any{}, []any{}
	for _, o := range c.Outputs {
		if readsExternal(o.Value) {
			return "", nil
		}
		outputs = append(outputs, []any{o.Key, o.Value, o.Environment})
	}
	for i := range c.Document.Nodes { // attributes that the document's hash omits
		if n := &c.Document.Nodes[i]; len(n.DependsOn)+len(n.Aliases)+len(n.Environment) > 0 {
			edges = append(edges, []any{n.ID, list(n.DependsOn), list(n.Aliases), n.Environment})
		}
	}
	policies := []any{}
	for _, b := range c.Policies {
		policies = append(policies, []any{b.Name, b.Level, b.Types == nil, list(b.Types), orNone(b.Params)})
	}
	pins := map[string]any{}
	for provider, version := range c.Pins {
		pins[provider] = version
	}
	// Canonical JSON would not distinguish 1 from 1.0.
	text, err := model.EncodeJSON(map[string]any{
		"format": int64(markFormat), "document": c.Hash, "edges": edges, "outputs": outputs, "policies": policies,
		"inputs": orNone(c.Inputs), "declared": list(c.EnvsDeclared), "selected": list(c.EnvsSelected), "pins": pins,
		"warnings": list(c.Warnings), "owner": owner.String(), "plain": e.PlainSecrets,
	})
	if err != nil {
		return "", err
	}
	return ir.SHA256(text), nil
}

// selfContained reports whether the plan of a node depends on nothing but the node and its row.
func (e *Engine) selfContained(n *ir.Node) bool {
	schema := e.Registry.Schemas().Type(n.Type)
	if schema == nil || n.Kind != model.KindResource || schema.Kind != model.KindResource {
		return false
	}
	for i := range schema.Fields {
		if schema.Fields[i].Sensitive || schema.Fields[i].FromSource {
			return false
		}
	}
	for _, v := range n.Properties {
		if readsExternal(v) {
			return false
		}
	}
	return true
}

// readsExternal reports whether a value holds a secret or an output of another Stack.
func readsExternal(v model.Value) bool {
	switch v := v.(type) {
	case []any:
		return slices.ContainsFunc(v, readsExternal)
	case map[string]any:
		_, secret := model.AsSecretRef(v)
		_, output := model.AsStackOutput(v)
		if secret || output {
			return true
		}
		for _, item := range v {
			if readsExternal(item) {
				return true
			}
		}
	}
	return false
}

func list(texts []string) []any {
	out := make([]any, len(texts))
	for i, s := range texts {
		out[i] = s
	}
	return out
}

func orNone(m map[string]any) map[string]any {
	if m == nil {
		return map[string]any{}
	}
	return m
}
