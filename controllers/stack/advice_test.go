package stack

import (
	"errors"
	"testing"

	"github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/retry"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func TestAdvice(t *testing.T) {
	warned := &plan.Plan{Warnings: []string{model.AdviceCheckKey}}
	new(scope).warn(warned)
	for _, c := range []struct{ reason, got, want string }{
		{"every failure names its node", describe(&model.Error{Message: "no", NodeID: "s:T:a", AlsoFailed: []*model.Error{{Message: "no", NodeID: "s:T:b"}}}), `^s:T:a: no\n- s:T:b: no$`},
		{"but not twice", describe(&model.Error{Message: "s:T:a is gone", NodeID: "s:T:a"}), `^s:T:a is gone$`},
		{"nobody wrote the name 'default'", describe(&state.NameTakenError{StackName: model.DefaultStack}), `declared outside a 'with Stack`},
		{"other names need no explanation", describe(&state.NameTakenError{StackName: "web", Partition: "p"}), `partition p$`},
		{"a tenant cannot refresh", describe(errors.New(model.AdviceRefresh)), `^check those resources`},
		{"a tenant has no secrets_key", warned.Warnings[0], `^that is expected .* platform team`},
		{"a stalled run promises no retry", retryHint(retry.Never, false), `^; not retried until .*reconcile-requested-at does$`},
		{"an approved run does not simply run again", retryHint(retry.Backoff, true), `nextRetryTime; the approval is used up`},
	} {
		t.Run(c.reason, func(t *testing.T) { gomega.NewWithT(t).Expect(c.got).To(gomega.MatchRegexp(c.want)) })
	}
}

// The advice that a guarded deletion gives works.
func TestGuardedDeletion(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	guarded := "from atlantide.core import Lifecycle\n" + file(`"f.txt"`, `"x", lifecycle=Lifecycle(prevent_destroy=True)`)
	s := l.applied(l.create(l.stackOf("app", guarded, destroyed)))
	l.remove(s)
	s = l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonPreventDestroy)
	l.Expect(message(s)).To(gomega.MatchRegexp(`protects demo:local.File:f, .* set spec.deletion.policy to Orphan`))
	s.Spec.Deletion.Policy = v1alpha1.DeletionOrphan
	l.Expect(l.client.Update(t.Context(), s)).To(gomega.Succeed())
	l.gone(s)
	l.Expect(l.files(s)).To(gomega.HaveLen(1))
}
