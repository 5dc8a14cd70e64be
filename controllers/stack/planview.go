package stack

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/notice"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/planview"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// publishView publishes the plan view, and leaves in sc.view.err why it could not. A ConfigMap that is in
// the way is reported once; any other failure is tried again.
func (r *Reconciler) publishView(ctx context.Context, sc *scope, view planview.View) {
	view.Origin = sc.originOf(view.Plan)
	sc.view.err = r.Views.Publish(ctx, sc.stack, view)
	switch {
	case sc.view.err == nil:
	case errors.Is(sc.view.err, planview.ErrForeign):
		if note := errorLine(sc.view.err); r.cache.events.IsNew(sc.key(), v1alpha1.EventPlanViewNotOwned, note) {
			r.emit(sc.stack, notice.Warning(v1alpha1.EventPlanViewNotOwned, "Plan", note))
		}
	default:
		sc.view.retry = true
		ctrl.LoggerFrom(ctx).Error(sc.view.err, "cannot publish the plan view")
	}
}

// publishViewBeforeRun restores the view before an approval is acted on (operator.md 1.16), and replaces
// one that shows an earlier waiting plan or none. An error holds an approved run back, unless the
// view is not the operator's to write: a terminating namespace takes no new ConfigMap, and its
// Stacks must still be destroyed.
func (r *Reconciler) publishViewBeforeRun(ctx context.Context, sc *scope, pl *planned, record *state.PlanRecord, v verdict) error {
	status := &sc.stack.Status
	shown := awaited(status)
	queued := shown == record.ChangesetDigest && status.Plan.Decision == v1alpha1.PlanNotRequired // it only waited for a slot
	if !v.approved() && (shown == "" || queued) && status.Failure == nil {
		return nil // the view is written once, after the run
	}
	r.publishView(ctx, sc, planview.View{Digest: record.ChangesetDigest, Plan: pl.plan})
	if err := sc.view.err; v.approved() && err != nil && !errors.Is(err, planview.ErrForeign) && !apierrors.IsForbidden(err) {
		return model.Errorf(model.AtlantideError, model.ClassTransient, "the approved plan runs once its view is restored: %w", err)
	}
	return nil
}

// withoutPlan takes the previous plan out of status and the view, given the outcome of a plan that
// could not be made. A passing failure under the same configuration leaves it: it may still hold.
func (r *Reconciler) withoutPlan(ctx context.Context, sc *scope, o outcome) outcome {
	status := &sc.stack.Status
	edited := status.ObservedGeneration != sc.stack.Generation || sc.found.artifact != nil && !ptr.Equal(sc.found.artifact, status.Artifact)
	if o.failed != nil && (edited || o.failed.Class == model.ClassUser) {
		sc.found.noPlan = true
		r.publishView(ctx, sc, planview.View{})
	}
	return o
}

// howToRead tells an approver where the plan that was just shown can be read, or why it cannot.
func (sc *scope) howToRead() string {
	switch {
	case !planview.Enabled(sc.stack):
		return "to read it, set spec.planView.publish to ConfigMap"
	case sc.view.err != nil:
		return "its view is missing or wrong: " + clip.To(errorLine(sc.view.err), clip.MaxMessage/2)
	}
	return fmt.Sprintf(`read it with: kubectl -n %s get configmap %s -o 'jsonpath={.data.plan\.txt}'`, sc.stack.Namespace, planview.Name(sc.stack.Name))
}
