package stack

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/providertest"
)

// hourProvider takes an hour of its clock to create a resource that is named "slow".
type hourProvider struct {
	providertest.Provider
	clock *clocktesting.FakeClock
	began atomic.Int64
}

func (p *hourProvider) Create(ctx context.Context, r *model.Request) (model.Outputs, error) {
	if strings.HasSuffix(r.Node.ID, ":slow") {
		over := p.clock.After(noon.Add(time.Hour).Sub(p.clock.Now()))
		p.began.Add(1)
		p.clock.Step(0) // the hour may be over already
		select {
		case <-over:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return p.Provider.Create(ctx, r)
}

// operateSlowly starts an operator whose clock stands at noon.
func (l *land) operateSlowly(slots int, beside ...string) (*operator, *hourProvider) {
	slow := &hourProvider{clock: clocktesting.NewFakeClock(noon)}
	o := l.operate(func(s *settings) {
		s.beside = beside
		s.provider = func(p providertest.Provider) providertest.Provider { slow.Provider = p; return slow }
		s.config = func(c *Config) { c.Clock, c.RunSlots = slow.clock, slots }
		s.locks = func(l *Locks) { l.TTL = time.Minute }
	})
	l.Cleanup(func() { o.cancel(); slow.clock.Step(time.Hour) })
	return o, slow
}

// slowStack creates a Stack with one quick resource and one that takes an hour.
func (l *land) slowStack(i int) *v1alpha1.Stack {
	name := "slow-" + strconv.Itoa(i)
	config := fmt.Sprintf(`from atlantide.core import Stack
from atlantide.providers.local import File
with Stack(%q, region="eu-north-1"):
    File("quick", path="quick.txt", content="")
    File("slow", path="slow.txt", content="")
`, name)
	return l.create(l.stackOf(name, config, func(s *v1alpha1.Stack) { s.Spec.Timeout = &metav1.Duration{Duration: 2 * time.Hour} }))
}

func (l *land) running(slow *hourProvider, runs int) {
	l.Helper()
	l.eventually(func(g gomega.Gomega) { g.Expect(slow.began.Load()).To(gomega.BeEquivalentTo(runs)) })
}

func (l *land) waitsFor(s *v1alpha1.Stack, kind, reason string) {
	l.Helper()
	l.eventually(func(g gomega.Gomega) {
		g.Expect(l.read(s).Status.WaitingFor).To(gomega.ConsistOf(gomega.And(gomega.HaveField("Kind", kind), gomega.HaveField("Reason", reason))))
	})
}

// editToReady changes a new Stack and logs how long it took to be Ready again.
func (l *land) editToReady(name string) {
	l.Helper()
	config := func(content string) string { return strings.ReplaceAll(file(`"f.txt"`, content), "demo", name) }
	s := l.applied(l.create(l.stackOf(name, config(`"one"`))))
	began := time.Now()
	s = l.applied(l.edit(s, setConfig(config(`"two"`))))
	l.Logf("%s: from edit to Ready in %s", name, time.Since(began))
	l.Expect(l.files(s)).To(gomega.HaveKeyWithValue("f.txt", "two"))
}

// Six runs of an hour hold none of the four workers.
func TestLongRunsDelayNobody(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o, slow := l.operateSlowly(DefaultRunSlots)
	stacks := make([]*v1alpha1.Stack, 6)
	for i := range stacks {
		stacks[i] = l.slowStack(i)
	}
	l.running(slow, len(stacks))
	slow.clock.Step(59 * time.Minute)
	l.editToReady("neighbour")
	for _, s := range stacks {
		l.Expect(l.read(s).Status.Lock).NotTo(gomega.BeNil())
	}
	l.Expect(o.reconciler.memoryPool.budget.Reserved()).NotTo(gomega.BeZero(), "runs keep their memory")
	slow.clock.Step(time.Minute)
	for _, s := range stacks {
		l.Expect(l.applied(s).Status.LastApplied.Time.Sub(noon)).To(gomega.Equal(time.Hour))
	}
	l.eventually(func(g gomega.Gomega) { g.Expect(o.reconciler.memoryPool.budget.Reserved()).To(gomega.BeZero()) })
}

func TestNamespaceCannotTakeAllSlots(t *testing.T) {
	t.Parallel()
	crowdedNamespace(t, 4, 6)
}

// crowdedNamespace fills a namespace with slow Stacks and changes a Stack of another one.
func crowdedNamespace(t *testing.T, slots, count int) {
	t.Helper()
	l := newLand(t)
	other := *l
	other.namespace = l.newNamespace("other-")
	_, slow := l.operateSlowly(slots, other.namespace)
	stacks := make([]*v1alpha1.Stack, count)
	for i := range stacks {
		stacks[i] = l.slowStack(i)
		l.running(slow, min(i+1, slots/2))
	}
	other.editToReady("while-they-are-planned")
	for _, s := range stacks[slots/2:] {
		l.waitsFor(s, v1alpha1.WaitRunSlot, v1alpha1.ReasonProgressing)
	}
	other.editToReady("while-they-wait")
	l.running(slow, slots/2)
	slow.clock.Step(time.Hour)
	for _, s := range stacks {
		l.Expect(l.applied(s).Status.WaitingFor).To(gomega.BeEmpty())
	}
}

// A plan whose approval is withdrawn while it waits for a slot does not run, and blocks nobody.
func TestApprovalWithdrawnInLine(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	_, slow := l.operateSlowly(1)
	l.slowStack(0)
	l.running(slow, 1)
	s := l.create(l.stackOf("s", variantA(), require(v1alpha1.ApprovalAlways)))
	l.waitsFor(s, v1alpha1.WaitApproval, v1alpha1.ReasonApprovalRequired)
	l.waitsFor(l.edit(s, approve(l.read(s).Status.Plan.Digest)), v1alpha1.WaitRunSlot, v1alpha1.ReasonProgressing)
	behind := l.slowStack(1)
	l.waitsFor(behind, v1alpha1.WaitRunSlot, v1alpha1.ReasonProgressing)
	l.waitsFor(l.edit(s, approve("")), v1alpha1.WaitApproval, v1alpha1.ReasonApprovalRequired)
	slow.clock.Step(time.Hour)
	l.applied(behind)
	l.Expect(l.files(l.read(s))).To(gomega.BeEmpty())
}

// What happens to a Stack during its run shows at once, and is acted on when the run ends.
func TestChangesAreSeenDuringARun(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	_, slow := l.operateSlowly(1)
	s := l.slowStack(0)
	l.running(slow, 1)
	l.waitsFor(l.edit(s, approve(digestA)), v1alpha1.WaitRun, v1alpha1.WaitReasonApproval)
	l.waitsFor(l.edit(s, setConfig(variantA())), v1alpha1.WaitRun, v1alpha1.WaitReasonChanged)
	l.waitsFor(l.edit(s, func(s *v1alpha1.Stack) { s.Spec.Suspend = true }), v1alpha1.WaitRun, v1alpha1.WaitReasonSuspended)
	l.Expect(l.client.Delete(t.Context(), s)).To(gomega.Succeed())
	l.waitsFor(s, v1alpha1.WaitRun, v1alpha1.WaitReasonDeleted)
	slow.clock.Step(time.Hour)
	l.gone(s)
}

// panicking panics at the end of its first run, while the lock is still held.
type panicking struct {
	Engine
	done atomic.Bool
}

func (p *panicking) Apply(ctx context.Context, request engine.ApplyRequest) (*engine.Result, error) {
	result, err := p.Engine.Apply(ctx, request)
	if !p.done.Swap(true) {
		panic("a bug")
	}
	return result, err
}

func TestPanicInARunGivesUpItsLock(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate(func(s *settings) { s.engine = func(e Engine) Engine { return &panicking{Engine: e} } })
	s := l.applied(l.create(l.stackOf("s", variantA())))
	l.eventually(func(g gomega.Gomega) {
		g.Expect(l.events(s, v1alpha1.ReasonApplyHalted)).To(gomega.ConsistOf(gomega.ContainSubstring("internal error")))
	})
}
