package apply

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// cleanupPhase destroys the old halves of create-first replaces, each after those of its dependents
// that the plan deletes (phase 1b).
func (x *execution) cleanupPhase(ctx context.Context) error {
	if len(x.ledger.old) == 0 {
		return nil
	}
	if err := x.enterPhase(ctx, PhaseCleanup); err != nil {
		return x.ledger.orphaned(err)
	}
	g, err := recordedGraph(x.plan.Snapshot)
	if err != nil {
		return x.ledger.orphaned(err)
	}
	due := x.cleanups()
	seeds := make([]string, 0, len(due))
	for id := range due {
		seeds = append(seeds, id)
	}
	for _, id := range g.Closure(seeds, true) {
		if c := x.changes[id]; due[id] == nil && c != nil && x.ledger.deletes(c) {
			due[id] = c
		}
	}
	return x.ledger.orphaned(x.destroyAll(g, due))
}

// cleanups returns a delete for each old half, keyed by its id in recordedGraph. For a replace that
// began in this run, that is the node's own id.
func (x *execution) cleanups() map[string]*plan.Change {
	due := make(map[string]*plan.Change, len(x.ledger.old))
	for id, entry := range x.ledger.old {
		due[recordedAs(x.changes[id])] = &plan.Change{NodeID: id + plan.PendingSuffix, Action: plan.Delete, PendingDestroy: entry}
	}
	return due
}

// destroyAll runs the deletes in due, dependents first.
func (x *execution) destroyAll(g *graph.Graph, due map[string]*plan.Change) error {
	return x.walk(g, true, func(t *task, id string) error {
		switch c := due[id]; {
		case c == nil:
			return nil
		case c.PendingDestroy != nil && x.ledger.old[c.PendingDestroy.NodeID] != nil:
			return t.node(c, t.cleanup)
		default:
			return t.node(c, t.delete)
		}
	})
}

// cleanup destroys the old half of a replace of this run.
func (t *task) cleanup(ctx context.Context, c *plan.Change) error {
	id := c.PendingDestroy.NodeID
	err := t.caller.destroyOld(ctx, c.PendingDestroy, notWrittenAhead)
	t.ledger.note(func() {
		if err == nil {
			t.ledger.cleaned[id] = true
		} else {
			t.ledger.report.orphan(id, "its old half was not destroyed: "+err.Error())
			t.ledger.reported[id] = true
		}
	})
	return err
}

// orphan reports that a node left an object behind, appending reason to any earlier one.
func (r *Report) orphan(id, reason string) {
	if said := r.Orphaned[id]; said != "" {
		reason = said + "; " + reason
	}
	r.Orphaned[id] = reason
}
