package stack

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/onsi/gomega"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func TestProgress(t *testing.T) {
	var p progress
	for _, c := range []struct {
		reason, phase, nodes string
		done                 int64
		running              string
	}{
		{"five are shown, the oldest first", "node_start", "f e d c b a", 0, "f e d c b"},
		{"finished nodes count", "node_finish", "f c", 2, "e d b a"},
		{"a failed node does not", "node_fail", "e", 2, "d b a"},
		{"nor does the old half of a replace", "node_finish", "f" + plan.PendingSuffix, 2, "d b a"},
		{"names are escaped", "node_start", "\x1b", 2, `d b a \x1b`},
	} {
		for id := range strings.FieldsSeq(c.nodes) {
			p.observe(apply.Event{Phase: c.phase, NodeID: id})
		}
		want := &v1alpha1.StackProgress{Done: c.done, Total: 7, Running: strings.Fields(c.running)}
		if diff := cmp.Diff(want, p.status(state.PlanSummary{Create: 6, Replace: 1, Unchanged: 9})); diff != "" {
			t.Errorf("%s: %s", c.reason, diff)
		}
	}
}

func TestProgressIsShownDuringARun(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	_, slow := l.operateSlowly(1)
	s := l.slowStack(0)
	l.running(slow, 1)
	l.Expect(l.read(s).Status.Run).To(gomega.Equal(&v1alpha1.StackProgress{Total: 2}), "nothing is written before the first interval")
	l.eventually(func(g gomega.Gomega) {
		slow.clock.Step(time.Second)
		g.Expect(l.read(s).Status.Run).To(gomega.Equal(&v1alpha1.StackProgress{Done: 1, Total: 2, Running: []string{"slow-0:local.File:slow"}}))
	})
	slow.clock.Step(time.Hour)
	l.Expect(l.applied(s).Status.Run).To(gomega.BeNil())
}

// Without the epoch in status nobody could cancel the run.
func TestLockIsShownAfterAFailedStatusWrite(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o, slow := l.operateSlowly(1)
	o.statusAway.Store(true)
	s := l.slowStack(0)
	l.running(slow, 1)
	l.Expect(l.read(s).Status.Lock).To(gomega.BeNil())
	o.statusAway.Store(false)
	slow.clock.Step(progressInterval)
	l.eventually(func(g gomega.Gomega) { g.Expect(l.read(s).Status.Lock).NotTo(gomega.BeNil()) })
	l.Expect(message(l.read(s))).To(gomega.ContainSubstring("is being applied"))
	slow.clock.Step(time.Hour)
	l.applied(s)
}
