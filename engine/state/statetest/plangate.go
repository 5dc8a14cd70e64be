package statetest

import (
	"fmt"
	"testing"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Running is a plan that is being applied.
type Running struct {
	PlanFixture
	PlanID, Hash string
	Fence        model.Fence
}

// StartPlan starts a plan in a new partition.
func StartPlan(t testing.TB, s state.OperatorStore) *Running {
	t.Helper()
	f := NewPlanFixture(t, s)
	plan, fence := f.Propose(Proposal(0, 1, "d")), TakeEpoch(t, s, f.ID, "run")
	if !f.Advance(plan.ID, state.PlanPlanned, state.PlanApplying, &fence) {
		t.Fatal("the plan does not start")
	}
	return &Running{PlanFixture: f, PlanID: plan.ID, Hash: plan.Hash, Fence: fence}
}

// WantGate checks a store returned by UnderPlan. CheckFence and a WriteAhead write must fail with kind, or succeed if it is
// "". Any other write may fail only if it is fenced. A failed write must change nothing.
func (r *Running) WantGate(reason string, run state.Store, kind model.Kind) {
	r.Helper()
	wantKind(r, reason+": the probe", run.CheckFence(r.Context(), r.ID, r.Fence), kind)
	for _, ahead := range []bool{true, false} {
		what, id := fmt.Sprintf("%s: a write (ahead: %t)", reason, ahead), "s:t:"+uuid.NewString()
		if !ahead && kind != model.FencedWriteError {
			kind = ""
		}
		wantKind(r, what, run.Commit(r.Context(), r.ID, r.Fence, state.Batch{PutRows: []*state.Row{{ID: id}}, WriteAhead: ahead}), kind)
		if written := load(r, r.Store, r.ID).Rows[id] != nil; written != (kind == "") {
			r.Errorf("%s: written: %t", what, written)
		}
	}
}

// LS-15: the gate closes in the middle of a run, as soon as plan or lock are no longer the run's.
func testUnderPlan(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	for _, c := range []struct {
		reason string
		want   model.Kind
		meddle func(r *Running)
	}{
		{"it is not started", model.PlanDriftError, func(r *Running) { r.Advance(r.PlanID, state.PlanApplying, state.PlanPlanned, &r.Fence) }},
		{"it has ended", model.PlanDriftError, func(r *Running) { r.Advance(r.PlanID, state.PlanApplying, state.PlanApplyFailed, &r.Fence) }},
		{"an equal plan runs in its place", model.PlanDriftError, func(r *Running) {
			r.Advance(r.PlanID, state.PlanApplying, state.PlanApplyFailed, &r.Fence)
			r.Advance(r.Propose(Proposal(1, 1, "d")).ID, state.PlanPlanned, state.PlanApplying, &r.Fence)
		}},
		{"another run started it", model.PlanDriftError, func(r *Running) { r.Fence = TakeEpoch(t, s, r.ID, "run") }},
		{"it is another partition's", model.PlanDriftError, func(r *Running) { r.ID = StartPlan(t, s).ID }},
		{"the lock went to another run", model.FencedWriteError, func(r *Running) { TakeEpoch(t, s, r.ID, "successor") }},
		{"the lock was released", model.FencedWriteError, func(r *Running) { wantKind(t, "release", s.ClearHolder(t.Context(), r.ID, r.Fence), "") }},
		{"the partition has ended", model.FencedWriteError, func(r *Running) { EndPartition(t, s, r.ID, load(t, s, r.ID).Serial, state.EndedOrphaned) }},
	} {
		r := StartPlan(t, s)
		run := s.UnderPlan(r.PlanID, r.Hash)
		r.WantGate("it runs", run, "")
		c.meddle(r)
		r.WantGate(c.reason, run, c.want)
	}
}

// AP-25: the gate opens for the approved record and body only.
func testUnderAnotherPlan(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	r := StartPlan(t, s)
	for _, c := range []struct{ reason, id, hash string }{
		{"another body", r.PlanID, "sha256:00"},
		{"no body", r.PlanID, ""},
		{"another plan", uuid.NewString(), r.Hash},
		{"a malformed id", "none", r.Hash},
		{"no id", "", r.Hash},
	} {
		r.WantGate(c.reason, s.UnderPlan(c.id, c.hash), model.PlanDriftError)
	}
}
