package stack

import (
	"encoding/json"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/onsi/gomega"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func TestHistory(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	broken := &atomic.Bool{}
	broken.Store(true)
	o := l.operate(breakable(broken))
	s := l.create(l.stackOf("greeting", variantA()))
	l.eventually(func(g gomega.Gomega) { g.Expect(l.read(s).Status.History).NotTo(gomega.BeEmpty()) })
	broken.Store(false)
	s = l.applied(s)
	last, failed := s.Status.History[0], s.Status.History[1]
	text, err := json.Marshal(last)
	if err != nil || len(text) >= 500 || last.Outcome != "Succeeded" || failed.Outcome != "Failed" || last.FinishedAt == nil ||
		last.PlanDigest != s.Status.LastApplied.PlanDigest || last.Cause.Revision != s.Status.Artifact.Revision {
		t.Errorf("%s after %+v, %v", text, failed, err)
	}

	store, id := l.direct(), l.partitionID(s)
	runs, err := store.LatestRuns(t.Context(), id, 2)
	l.Expect(err).NotTo(gomega.HaveOccurred())
	l.Expect(store.RunEvents(t.Context(), id, runs[1].Epoch)).To(gomega.ContainElement(gomega.And(
		gomega.HaveField("Phase", "node_fail"), gomega.HaveField("Detail", gomega.ContainSubstring("the disk is away")))))

	s = l.applied(l.edit(s, func(s *v1alpha1.Stack) { s.Spec.History = &v1alpha1.StackHistory{Limit: new(int32(1))} }))
	l.Expect(s.Status.History).To(gomega.ConsistOf(last))

	later := *o.reconciler
	later.RunRetention, later.Now = time.Hour, func() time.Time { return time.Now().Add(2 * time.Hour) }
	l.Expect(later.sweep(t.Context())).To(gomega.Succeed())
	l.Expect(store.LatestRuns(t.Context(), id, 1)).To(gomega.BeEmpty())
}

func TestRunCause(t *testing.T) {
	ran := &v1alpha1.StackStatus{LastApplied: &v1alpha1.StackApplied{IRDigest: "a1"}, History: []v1alpha1.PastRun{
		{Outcome: "Failed", Cause: v1alpha1.RunCause{Revision: "r2"}}, {Outcome: "Succeeded", Cause: v1alpha1.RunCause{Revision: "r1"}},
	}}
	for _, c := range []struct {
		reason                   string
		status                   *v1alpha1.StackStatus
		revision, artifact, want string
	}{
		{"the first run", &v1alpha1.StackStatus{}, "r1", "a1", v1alpha1.CauseSource},
		{"a retry has the cause of what failed", ran, "r2", "a2", v1alpha1.CauseSource},
		{"the same source gives another graph", ran, "r1", "a2", v1alpha1.CauseInput},
		{"the same graph has work again", ran, "r1", "a1", v1alpha1.CauseDrift},
	} {
		if got := runCause(c.status, state.Head{Revision: c.revision, ArtifactDigest: c.artifact}); got != c.want {
			t.Errorf("%s: %s, want %s", c.reason, got, c.want)
		}
	}
}

func TestHistoryFitsTheStatusWrite(t *testing.T) {
	stack := stackAt(1)
	stack.Spec.History = &v1alpha1.StackHistory{Limit: new(int32(15))}
	found := findings{history: pastRuns(slices.Repeat([]state.Run{{
		RunStart: state.RunStart{
			StartedAt: noon, PlanDigest: digestA, ArtifactDigest: digestB, Revision: digestB, Cause: v1alpha1.CauseSource, Summary: "+20000 ~0 ±0 -0",
		},
		RunEnd: state.RunEnd{FinishedAt: noon, Outcome: state.RunSucceeded},
	}}, 15))}
	long := strings.Repeat("x", 2000)
	for _, c := range []struct {
		reason  string
		outcome outcome
		atLeast int
	}{
		{"a success shows all", steady(1, nil), 15},
		{"a long failure takes the room of the oldest", errorOutcome(&model.Error{Kind: model.ProviderError, Message: long, NodeID: long}, stageRun), v1alpha1.DefaultHistoryLimit},
	} {
		next := nextStatus(v1alpha1.StackStatus{}, stack, found, c.outcome, noon)
		if text, err := json.Marshal(next); err != nil || len(text) > 8<<10 || len(next.History) < c.atLeast {
			t.Errorf("%s: %d runs in %d bytes, %v", c.reason, len(next.History), len(text), err)
		}
	}
}
