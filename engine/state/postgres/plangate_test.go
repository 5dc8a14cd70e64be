package postgres

import (
	"sync/atomic"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

// AP-25: the gate also closes on what is done past the operator's contract.
func TestUnderAnAlteredPlan(t *testing.T) {
	s := open(t, devenv.Database(t))
	for reason, statement := range map[string]string{
		"its body was altered": "update plans set plan_hash = 'sha256:00' where plan_id = $1",
		"it is gone":           "delete from plans where plan_id = $1",
	} {
		r := statetest.StartPlan(t, s)
		exec(t, s, statement, r.PlanID)
		r.WantGate(reason, s.UnderPlan(r.PlanID, r.Hash), model.PlanDriftError)
	}
	r := statetest.StartPlan(t, s)
	if held, err := s.BreakLock(t.Context(), r.ID, r.Fence.Holder); err != nil || !held {
		t.Fatal(held, err)
	}
	r.WantGate("the lock was broken", s.UnderPlan(r.PlanID, r.Hash), model.FencedWriteError)
}

// The gate costs one query, and nothing on top of a write.
func TestUnderPlanCosts(t *testing.T) {
	dsn := devenv.Database(t)
	ours := open(t, dsn)
	f := planFixtureOf(t, ours)
	var queries, writes atomic.Int64
	s := open(t, dsn, func(o *Options) {
		o.Observe = func(kind string) {
			if kind == state.ObserveWrite {
				writes.Add(1)
			} else {
				queries.Add(1)
			}
		}
	})
	plan := f.Propose(statetest.Proposal(0, 1, "d"))
	fence := statetest.TakeEpoch(t, f.Store, f.ID, "run")
	f.Advance(plan.ID, state.PlanPlanned, state.PlanApplying, &fence)
	run := s.UnderPlan(plan.ID, plan.Hash)
	wantVerdict(t, "the probe", run.CheckFence(t.Context(), f.ID, fence), "")
	if queries.Load() != 1 || writes.Load() != 0 {
		t.Errorf("a probe takes %d queries and %d writes", queries.Load(), writes.Load())
	}
	wantVerdict(t, "a write ahead", run.Commit(t.Context(), f.ID, fence, state.Batch{PutRows: []*state.Row{{ID: "s:t:a"}}, WriteAhead: true}), "")
	if queries.Load() != 1 || writes.Load() != 1 {
		t.Errorf("with a write ahead it is %d queries and %d writes", queries.Load(), writes.Load())
	}
}

// wantVerdict demands an error of a kind; none for "".
func wantVerdict(t *testing.T, reason string, err error, kind model.Kind) {
	t.Helper()
	if err == nil && kind == "" {
		return
	}
	wantKind(t, reason, err, kind)
}
