package stack

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/condition"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/notice"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/planview"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/retry"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// violates returns the outcome of a plan that a mandatory policy blocks. The whole plan is published,
// and the Stack stalls until its configuration changes (PL-13).
func (r *Reconciler) violates(ctx context.Context, sc *scope, pl *planned, record *state.PlanRecord) outcome {
	r.publishView(ctx, sc, planview.View{Digest: record.ChangesetDigest, Plan: pl.plan, Waiting: true})
	sc.found.plan = planStatus(record, v1alpha1.PlanBlocked)
	return violated(pl.plan)
}

func violated(p *plan.Plan) outcome {
	var objections []string
	for _, v := range p.BlockingViolations() {
		objections = append(objections, safetext.Name(v.Policy)+" on "+safetext.Name(v.NodeID)+": "+safetext.Line(v.Message))
	}
	o := outcome{
		label: labelStalled, ready: metav1.ConditionFalse, reason: v1alpha1.ReasonPolicyViolation,
		message:  clip.Message("a mandatory policy objects to the plan: " + model.Listed(objections, "; ")),
		abnormal: condition.True(v1alpha1.ConditionStalled, v1alpha1.ConditionPolicyViolated),
		failed:   &retry.Failure{Class: model.ClassUser}, concluded: concludedStalled,
	}
	o.event = notice.Warning(o.reason, "Plan", o.message)
	return o
}
