package stack

import (
	"strings"
	"testing"
	"time"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/planview"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func viewOf(s *v1alpha1.Stack) *corev1.ConfigMap {
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: planview.Name(s.Name)}}
}

func (l *land) mergePatch(object client.Object, patch string, options ...client.PatchOption) {
	l.Helper()
	l.Expect(l.client.Patch(l.Context(), object, client.RawPatch(types.MergePatchType, []byte(patch)), options...)).To(gomega.Succeed())
}

func TestViewOfAWaitingPlanIsRestored(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate(func(s *settings) { s.config = func(c *Config) { c.Jitter = nil } }) // only the watch can wake it in time
	s := replacePending(l)
	l.Expect(message(s)).To(gomega.ContainSubstring("kubectl -n " + s.Namespace + " get configmap greeting-plan"))
	want := l.view(s)[planview.KeyText]
	forge := func(more string) func() {
		return func() { l.mergePatch(viewOf(s), `{"data":{"plan.txt":"harmless"}`+more+`}`) }
	}
	remove := func() { l.Expect(l.client.Delete(l.Context(), viewOf(s))).To(gomega.Succeed()) }
	for why, tamper := range map[string]func(){
		"edited":             forge(""),
		"without its labels": forge(`,"metadata":{"labels":null}`),
		"without its owner":  forge(`,"metadata":{"ownerReferences":null}`),
		"made immutable":     forge(`,"immutable":true`),
		"deleted":            remove,
		"no longer ours, then deleted": func() {
			forge(`,"metadata":{"labels":null,"ownerReferences":null}`)()
			l.eventually(func(g gomega.Gomega) {
				g.Expect(message(l.read(s))).To(gomega.ContainSubstring("is not the plan view"))
			})
			remove()
		},
	} {
		tamper()
		l.eventually(func(g gomega.Gomega) {
			cm := viewOf(s)
			g.Expect(l.client.Get(l.Context(), client.ObjectKeyFromObject(cm), cm)).To(gomega.Succeed(), why)
			g.Expect(cm.Data[planview.KeyText]).To(gomega.Equal(want), why)
			g.Expect(metav1.IsControlledBy(cm, s)).To(gomega.BeTrue(), why)
		})
	}
}

func TestApprovalWaitsForTheViewAndLeavesATrace(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	o := l.operate()
	s := replacePending(l)
	digest := s.Status.Plan.Digest
	o.stop()
	l.mergePatch(viewOf(s), `{"data":{"plan.txt":"harmless"},"immutable":true,"metadata":{"finalizers":["example.com/hold"]}}`)
	l.mergePatch(s, `{"metadata":{"annotations":{"atlantide.io/approve":"`+digest+`"}}}`, client.FieldOwner("release-bot"))
	l.operate()
	l.eventually(func(g gomega.Gomega) {
		g.Expect(message(l.read(s))).To(gomega.ContainSubstring("once its view is restored"))
	})
	l.Expect(l.files(s)).NotTo(gomega.HaveKey("out/hello.txt"))

	l.mergePatch(viewOf(s), `{"metadata":{"finalizers":null}}`)
	l.applied(s)
	l.toldOnce(s, v1alpha1.EventApproved)
	l.Expect(l.events(s, v1alpha1.EventApproved)[0]).To(gomega.MatchRegexp("%s of Stack %s/greeting .*: release-bot ", digest, s.Namespace))
}

func TestMalformedApprovalIsReported(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	s := replacePending(l)
	digest := s.Status.Plan.Digest
	for want, annotation := range map[string]string{"is too short": digest[:19], "is in upper case": strings.ToUpper(digest)} {
		s = l.edit(s, approve(annotation))
		l.eventually(func(g gomega.Gomega) {
			g.Expect(message(l.read(s))).To(gomega.ContainSubstring(want))
			g.Expect(l.events(s, v1alpha1.EventApprovalDigestMismatch)).To(gomega.ContainElement(gomega.ContainSubstring(want)))
		})
	}
	// Also when no plan waits.
	l.edit(l.applied(l.edit(s, approve(digest))), approve("yes"))
	l.eventually(func(g gomega.Gomega) {
		g.Expect(l.events(s, v1alpha1.EventApprovalDigestMismatch)).To(gomega.HaveLen(3))
	})
}

func TestPlanOfAnEarlierConfigurationIsNotShown(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	guarded := "from atlantide.core import Lifecycle\n" +
		strings.Replace(pair("one", false), `path="a.txt"`, `path="a.txt", lifecycle=Lifecycle(prevent_destroy=True)`, 1)
	s := l.applied(l.create(l.stackOf("pair", guarded)))
	s = l.applied(l.edit(s, require(v1alpha1.ApprovalAlways)))
	for reason, config := range map[string]string{
		v1alpha1.ReasonCompileFailed:  "while True: pass\n",
		v1alpha1.ReasonPreventDestroy: strings.Replace(guarded, "a.txt", "moved.txt", 1),
	} {
		s = l.settled(l.edit(s, setConfig(strings.Replace(guarded, "one", reason, 1))), metav1.ConditionFalse, v1alpha1.ReasonApprovalRequired)
		digest := s.Status.Plan.Digest
		s = l.settled(l.edit(s, setConfig(config)), metav1.ConditionFalse, reason)
		if view := l.view(s); s.Status.Plan != nil || !strings.HasPrefix(view[planview.KeyText], "No plan") || strings.Contains(view[planview.KeyPayload], digest) {
			t.Errorf("%s: plan %+v, view %v", reason, s.Status.Plan, view)
		}
		// An approval of the plan that is no longer shown is void once another plan follows.
		s = l.applied(l.edit(l.edit(s, approve(digest)), setConfig(guarded)))
		if text := l.view(s)[planview.KeyText]; !strings.Contains(text, "1 unchanged") || s.Status.EarlyApproval != nil {
			t.Errorf("%s, mended: early approval %+v, plan.txt:\n%s", reason, s.Status.EarlyApproval, text)
		}
	}
}

func TestViewFollowsItsSettings(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	set := func(view v1alpha1.StackPlanView) func(*v1alpha1.Stack) {
		return func(s *v1alpha1.Stack) { s.Spec.PlanView = &view }
	}
	s := l.applied(l.create(l.stackOf("pair", pair("private", false), set(v1alpha1.StackPlanView{Values: v1alpha1.ValuesAll}))))
	l.Expect(l.view(s)[planview.KeyText]).To(gomega.ContainSubstring("+ content: 'private'"))
	s = l.applied(l.edit(s, set(v1alpha1.StackPlanView{})))
	l.Expect(l.view(s)[planview.KeyText]).NotTo(gomega.ContainSubstring("private"))
	s = l.applied(l.edit(s, set(v1alpha1.StackPlanView{Publish: v1alpha1.PublishNone})))
	l.Expect(l.client.Get(l.Context(), client.ObjectKeyFromObject(viewOf(s)), viewOf(s))).To(gomega.MatchError(gomega.ContainSubstring("not found")))
}

func TestDeadRunIsNotShownAsRunning(t *testing.T) {
	const running = "plan +1 ~0 ±0 -0 is being applied"
	was := v1alpha1.StackStatus{Lock: &v1alpha1.StackLock{}, Conditions: []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Status: metav1.ConditionUnknown, Reason: v1alpha1.ReasonProgressing, Message: running},
		{Type: v1alpha1.ConditionReconciling, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonProgressing, Message: running},
	}}
	for why, next := range map[string]v1alpha1.StackStatus{
		"its lock has not expired yet": nextStatus(was, &v1alpha1.Stack{}, findings{}, errorOutcome(state.ErrPlanApplying, stagePlan), time.Time{}),
		"the Stack is suspended":       nextStatus(was, &v1alpha1.Stack{}, findings{unlocked: true}, outcome{keepConditions: true}, time.Time{}),
	} {
		for _, c := range next.Conditions {
			if c.Message == running {
				t.Errorf("%s: %+v", why, c)
			}
		}
	}
}
