package stack

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/membudget"
	"github.com/atlantide-org/atlantide-operator/providers/providertest"
)

// withMemory is an operator with so many MiB for all Stacks.
func withMemory(mebibytes int64) func(*settings) {
	return func(s *settings) { s.config = func(c *Config) { c.MemoryTotal = mebibytes << 20 } }
}

// nulls is a config of so many resources with sixty keys each.
func nulls(n string) string {
	return "from atlantide.providers.local import Null\nd = {f'key-{i}': f'value-{i}' for i in range(60)}\nfor i in range(" + n + "):\n    Null(f'n{i}', triggers=d)\n"
}

// A Stack that exceeds the whole budget is refused with both sizes, and a smaller edit is applied.
func TestStackThatIsTooLargeForTheOperator(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate(withMemory(80))
	s := l.create(l.stackOf("s", nulls("9000")))
	s = l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonCompileFailed)
	l.Expect(meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionStalled)).To(gomega.BeTrue())
	l.Expect(message(s)).To(gomega.And(
		gomega.ContainSubstring("needs at least 128 MiB of memory, and there are 80"), gomega.ContainSubstring("--memory-total")))
	l.edit(s, setConfig(nulls("20")))
	l.applied(s)
	l.eventually(func(g gomega.Gomega) { g.Expect(o.reconciler.memoryPool.budget.Reserved()).To(gomega.BeZero()) })
}

// A Stack that has to wait for memory says so once, and goes on when there is some.
func TestStackThatWaitsForMemory(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate(withMemory(100))
	budget := o.reconciler.memoryPool.budget
	held, err := budget.Claim(context.Background(), membudget.Owner{Namespace: "another", Name: "s"}, 60<<20)
	l.Expect(err).NotTo(gomega.HaveOccurred())
	s := l.create(l.stackOf("s", nulls("2"), destroyed))
	l.eventually(func(g gomega.Gomega) {
		waiting := meta.FindStatusCondition(l.read(s).Status.Conditions, v1alpha1.ConditionReconciling)
		g.Expect(waiting).NotTo(gomega.BeNil())
		g.Expect(waiting.Reason).To(gomega.Equal(v1alpha1.ReasonProgressing))
		g.Expect(waiting.Message).To(gomega.ContainSubstring("waits for memory: it needs 64 MiB of the operator's 100"))
	})
	written := l.read(s).ResourceVersion
	looks := func() int { return total(o.metrics.Reconciles) }
	before := looks()
	l.eventually(func(g gomega.Gomega) { g.Expect(looks()).To(gomega.BeNumerically(">", before+2)) })
	if again := l.read(s).ResourceVersion; again != written {
		t.Errorf("status is written again while it waits: %s, then %s", written, again)
	}
	if n := budget.Waiting(); n != 1 {
		t.Errorf("%d wait", n)
	}
	held.Release()
	s = l.applied(s)
	if strings.Contains(message(s), "memory") || meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionReconciling) {
		t.Errorf("it is still told to wait: %s", message(s))
	}
	held, err = budget.Claim(t.Context(), membudget.Owner{Namespace: "another", Name: "s"}, 60<<20)
	l.Expect(err).NotTo(gomega.HaveOccurred())
	l.Expect(l.client.Delete(t.Context(), s)).To(gomega.Succeed())
	l.eventually(func(g gomega.Gomega) { g.Expect(message(l.read(s))).To(gomega.ContainSubstring("waits for memory")) })
	held.Release()
	l.gone(s)
	l.eventually(func(g gomega.Gomega) { // the Stack is gone before its reconcile has returned
		g.Expect(budget.Reserved()).To(gomega.BeZero())
		g.Expect(budget.Waiting()).To(gomega.BeZero())
	})
}

// A purge request is echoed, and handled only once, while the Stack waits for memory.
func TestPurgeWhileAStackWaitsForMemory(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate(withMemory(100))
	held, err := o.reconciler.memoryPool.budget.Claim(context.Background(), membudget.Owner{Namespace: "another", Name: "s"}, 60<<20)
	l.Expect(err).NotTo(gomega.HaveOccurred())
	defer held.Release()
	s := l.create(l.stackOf("s", nulls("2"), asksToPurge("list")))
	l.handledPurge(s, "list")
	before := total(o.metrics.Reconciles)
	l.eventually(func(g gomega.Gomega) { g.Expect(total(o.metrics.Reconciles)).To(gomega.BeNumerically(">", before+2)) })
	l.toldOnce(s, v1alpha1.EventOrphans)
}

// Long runs keep their memory, so one namespace must not start all that would fit.
func TestNamespaceCannotTakeAllMemory(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	other := *l
	other.namespace = l.newNamespace("other-")
	slow := &hourProvider{clock: clocktesting.NewFakeClock(noon)}
	l.operate(withMemory(67), func(s *settings) { // 3 MiB more than a reconcile starts with
		s.beside = []string{other.namespace}
		s.provider = func(p providertest.Provider) providertest.Provider { slow.Provider = p; return slow }
		s.locks = func(l *Locks) { l.TTL = time.Minute }
	})
	t.Cleanup(func() { slow.clock.Step(time.Hour) })
	const config = `from atlantide.core import Stack
from atlantide.providers.local import Null
with Stack(%q, region="eu-north-1"):
    Null("slow")
    for i in range(300):
        Null(f"n{i}")
`
	first := l.create(l.stackOf("first", fmt.Sprintf(config, "first")))
	l.running(slow, 1)
	second := l.create(l.stackOf("second", fmt.Sprintf(config, "second")))
	l.waitsFor(second, v1alpha1.WaitRunSlot, v1alpha1.ReasonProgressing)
	other.editToReady("neighbour")
	slow.clock.Step(time.Hour)
	l.applied(first)
	l.applied(second)
}
