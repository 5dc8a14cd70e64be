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

// resolver gives references, stack outputs and secret handles their values: as they were when
// the run started, or as they are now.
type resolver struct {
	*Run
	plan    *plan.Plan
	control *control

	before resolve.Values // what was recorded when the run started
	// recorded is before without secrets: an unchanged node does not need its own (PL-4).
	recorded resolve.Values

	mu   sync.Mutex
	live map[string]map[string]any // outputs by node
}

func newResolver(r *Run, p *plan.Plan, ctl *control) *resolver {
	res := &resolver{Run: r, plan: p, control: ctl, live: make(map[string]map[string]any, len(p.Snapshot.Rows))}
	for id, row := range p.Snapshot.Rows {
		res.live[id], _ = r.Secrets.plainOutputs(row) // what does not open has no value
	}
	recorded := maps.Clone(res.live)
	for id := range p.Snapshot.Pending {
		recorded[id], _ = r.Secrets.plainOutputs(sourceRow(p.Snapshot, id))
	}
	res.recorded = resolve.Values{Output: resolve.Outputs(recorded), StackOutput: res.committed}
	res.before = res.withSecrets(res.recorded)
	return res
}

// publish makes the new outputs of a node known to those that refer to it.
func (res *resolver) publish(id string, outputs map[string]any) {
	res.mu.Lock()
	defer res.mu.Unlock()
	res.live[id] = outputs
}

// rewritten is the row of an unchanged node with what the config says of its lifecycle.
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

// inputsOf are the inputs that a recorded half was made with, as far as they are known.
func (res *resolver) inputsOf(row *state.Row) map[string]any {
	return plan.RecordedInputs(row, res.before, res.Secrets.Digests)
}

// secret is the value of a secret, as the run's session gives it.
func (res *resolver) secret(ref model.SecretRef) (string, error) {
	ctx, cancel := context.WithTimeout(res.control.writes, res.NodeTimeout)
	defer cancel()
	return res.Secrets.Resolve(ctx, ref)
}

// withSecrets lets values resolve secret handles, where the run can.
func (res *resolver) withSecrets(values resolve.Values) resolve.Values {
	if res.Secrets.Resolve != nil {
		values.Secret = res.secret
	}
	return values
}

// values are the outputs as they are now.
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

// valuesFor are the outputs as a node sees them: what the config makes it wait for as it is
// now, and what only an ignored field reads, as it was recorded, as the run found it. Nothing
// says whether that changes before or after the node does (DF-28).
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

// declared is a node as the config declares it; nil without one.
func (res *resolver) declared(id string) *ir.Node {
	if res.plan.Compilation == nil {
		return nil
	}
	return res.plan.Compilation.Document.Node(id)
}

// committed is a stack output as it was committed before the run (EX-7).
func (res *resolver) committed(key string) (any, bool) {
	out, ok := res.plan.Snapshot.Outputs[key]
	if !ok || !model.IsSealed(out.Value) {
		return out.Value, ok
	}
	v, err := res.Secrets.unseal(out.Value, key, "")
	return v, err == nil
}
