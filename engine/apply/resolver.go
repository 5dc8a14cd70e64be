package apply

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/resolve"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// resolver resolves references, stack outputs and secret handles, either as of the start of the run
// or with the current outputs.
type resolver struct {
	*Run
	plan    *plan.Plan
	control *control

	before resolve.Values // the values at the start of the run
	// recorded is like before but does not resolve secrets, which unchanged nodes do not need (PL-4).
	recorded resolve.Values

	mu   sync.Mutex
	live map[string]map[string]any // outputs by node
}

func newResolver(r *Run, p *plan.Plan, ctl *control) *resolver {
	res := &resolver{Run: r, plan: p, control: ctl, live: make(map[string]map[string]any, len(p.Snapshot.Rows))}
	for id, row := range p.Snapshot.Rows {
		res.live[id], _ = r.Secrets.plainOutputs(row) // outputs that cannot be decrypted are absent
	}
	recorded := maps.Clone(res.live)
	for id := range p.Snapshot.Pending {
		recorded[id], _ = r.Secrets.plainOutputs(sourceRow(p.Snapshot, id))
	}
	res.recorded = resolve.Values{Output: resolve.Outputs(recorded), StackOutput: res.committed}
	res.before = res.withSecrets(res.recorded)
	return res
}

// publish makes the new outputs of a node available to its dependents.
func (res *resolver) publish(id string, outputs map[string]any) {
	res.mu.Lock()
	defer res.mu.Unlock()
	res.live[id] = outputs
}

// rewritten returns the row of an unchanged node with its lifecycle metadata updated from the config.
func (res *resolver) rewritten(c *plan.Change) (_ *state.Row, err error) {
	row := *c.Prior
	if c.Unsealed {
		if row.RefDigests, row.SecretDigests, err = res.plan.SaltDigests(c, res.recorded, res.Secrets.salt()); err != nil {
			return nil, err
		}
	}
	row.Kind, row.Environment = c.Desired.Kind, c.Desired.Environment
	row.PreventDestroy = c.Desired.PreventDestroy
	row.CreateBeforeDestroy = c.Desired.CreateBeforeDestroy
	row.DependsOn = plan.RecordedOrder(c.Desired)
	row.UpdatedAt = res.Now()
	return &row, nil
}

// inputsOf returns the inputs that row was applied with, omitting those that are no longer known.
func (res *resolver) inputsOf(row *state.Row) map[string]any {
	return plan.RecordedInputs(row, res.before, res.Secrets.Digests)
}

// secret resolves a secret within NodeTimeout.
func (res *resolver) secret(ref model.SecretRef) (string, error) {
	ctx, cancel := context.WithTimeout(res.control.writes, res.NodeTimeout)
	defer cancel()
	return res.Secrets.Resolve(ctx, ref)
}

// withSecrets makes values resolve secret handles, if the run has a secret provider.
func (res *resolver) withSecrets(values resolve.Values) resolve.Values {
	if res.Secrets.Resolve != nil {
		values.Secret = res.secret
	}
	return values
}

// values returns the current values.
func (res *resolver) values() resolve.Values {
	return res.withSecrets(resolve.Values{
		Output: func(ref model.Reference) (any, bool) {
			res.mu.Lock()
			defer res.mu.Unlock()
			v, ok := res.live[ref.NodeID][ref.Output]
			return v, ok
		},
		StackOutput: res.committed,
	})
}

// valuesFor returns the values for resolving n. Its declared dependencies have their current
// outputs. A node that only the recorded value of an ignored field refers to has its outputs from
// the start of the run, because no edge orders it relative to n (DF-28).
func (res *resolver) valuesFor(n *ir.Node) resolve.Values {
	values, declared := res.values(), res.declared(n.ID)
	if declared == nil || declared == n {
		return values
	}
	now := values.Output
	values.Output = func(ref model.Reference) (any, bool) {
		if !slices.Contains(declared.Dependencies, ref.NodeID) {
			if v, ok := res.before.Output(ref); ok {
				return v, true
			}
		}
		return now(ref)
	}
	return values
}

// declared returns the config's node for id, or nil.
func (res *resolver) declared(id string) *ir.Node {
	if res.plan.Compilation == nil {
		return nil
	}
	return res.plan.Compilation.Document.Node(id)
}

// committed returns a stack output as it was committed before the run (EX-7).
func (res *resolver) committed(key string) (any, bool) {
	out, ok := res.plan.Snapshot.Outputs[key]
	if !ok || !model.IsSealed(out.Value) {
		return out.Value, ok
	}
	v, err := res.Secrets.unseal(out.Value, key, "")
	return v, err == nil
}
