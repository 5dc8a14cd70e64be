package stack

import (
	"strconv"
	"testing"

	"github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
)

// An outage overwrites the reason of Ready. It must neither restart cancelled work nor swallow
// a request to restart it.
func TestCancelOutlivesAStoreOutage(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	slow := newSlowProvider()
	o := l.operate(withProvider(slow.around))
	s := l.create(l.stackOf("greeting", variantA()))
	<-slow.entered
	epoch := strconv.FormatInt(l.read(s).Status.Lock.Epoch, 10)
	l.answered(l.edit(s, annotate(v1alpha1.AnnotationCancel, epoch)), v1alpha1.RequestCancel, epoch, v1alpha1.RequestHandled)
	close(slow.leave)
	l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonCancelled)
	o.stop()

	l.store.cut()
	o = l.operate()
	l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonStateUnavailable)
	l.store.mend(t)
	l.eventually(func(g gomega.Gomega) { g.Expect(l.read(s).Status.Failure).To(gomega.BeNil()) })
	l.Expect(brief(l.read(s).Status)).To(gomega.ConsistOf("Ready=False/Cancelled", "Stalled=True/Cancelled"))
	l.Expect(o.spent().ProviderCalls).To(gomega.BeZero())

	l.store.cut()
	l.settled(l.edit(s, annotate(v1alpha1.AnnotationReconcileRequestedAt, "now")), metav1.ConditionFalse, v1alpha1.ReasonStateUnavailable)
	l.store.mend(t)
	l.Expect(l.files(l.applied(s))).To(gomega.HaveLen(2))
}

func TestWhatEndsACancellation(t *testing.T) {
	was := v1alpha1.StackStatus{Cancelled: true, ObservedGeneration: 1, LastHandledReconcileAt: "a", Artifact: &v1alpha1.StackArtifact{Revision: "a"}}
	for _, c := range []struct {
		reason     string
		generation int64
		found      findings
		stays      bool
	}{
		{"nothing changed", 1, findings{request: "a", artifact: &v1alpha1.StackArtifact{Revision: "a"}}, true},
		{"removing the annotation is no request", 1, findings{}, true},
		{"a new request", 1, findings{request: "b"}, false},
		{"a new generation", 2, findings{}, false},
		{"a new source", 1, findings{artifact: &v1alpha1.StackArtifact{Revision: "b"}}, false},
		{"an approved run", 1, findings{scheduled: true}, false},
	} {
		stack := &v1alpha1.Stack{ObjectMeta: metav1.ObjectMeta{Generation: c.generation}}
		if got := nextStatus(was, stack, c.found, outcome{reason: v1alpha1.ReasonStateUnavailable}, noon).Cancelled; got != c.stays {
			t.Errorf("%s: cancelled = %v", c.reason, got)
		}
	}
}

func TestUnrelatedCommitKeepsACancellation(t *testing.T) {
	was := v1alpha1.StackStatus{Cancelled: true, Artifact: &v1alpha1.StackArtifact{Revision: "a", IRDigest: digestA}}
	stack := &v1alpha1.Stack{Spec: v1alpha1.StackSpec{Source: v1alpha1.StackSource{SourceRef: &v1alpha1.FluxSource{}}}}
	for digest, stays := range map[string]bool{digestA: true, digestB: false} {
		if got := staysCancelled(&was, stack, findings{artifact: &v1alpha1.StackArtifact{Revision: "b", IRDigest: digest}}); got != stays {
			t.Errorf("a commit that compiles to %s: cancelled = %v", digest, got)
		}
	}
}
