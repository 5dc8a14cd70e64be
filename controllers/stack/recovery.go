package stack

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/notice"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// surveyTimeout bounds a survey, which delays the run.
const surveyTimeout = 5 * time.Minute

// survey runs after a lock takeover. It compares the state that the dead run left with the real
// resources, and reports the result before anything is changed (LS-17). It is read-only and never
// fails a run: read errors become part of the report.
func (r *Reconciler) survey(ctx context.Context, sc *scope, handle lease.Handle, from string) {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	go func() { // stop if the lock is lost
		select {
		case <-handle.Lost():
			cancel()
		case <-ctx.Done():
		}
	}()
	text := "took over from a run that ended without a word; "
	if from != "" {
		text = "took over from '" + nameOf(from, 128) + "', which ended without giving the lock back; "
	}
	snapshot, err := r.loadForSurvey(ctx, sc)
	if err != nil {
		text += "what it left is not known: " + errorLine(err)
	} else {
		drift, err := r.Engine.Refresh(ctx, engine.RefreshRequest{
			Snapshot: snapshot, Owner: r.ownerOf(sc), Place: engine.Place{Secrets: sc.secrets()}, Parallelism: parallelism(&sc.stack.Spec),
			Access: r.Credentials.Access(sc.stack),
		})
		text += leftBehind(snapshot, drift, err)
	}
	sc.survey = clip.Message(text)
	ctrl.LoggerFrom(ctx).Info("took over a lock that was not given back", "from", from, "epoch", handle.Fence().Epoch, "found", sc.survey)
	r.emit(sc.stack, notice.Warning(v1alpha1.EventTakenOver, "Apply", sc.survey))
}

// leftBehind lists the resources that were in flight when a run died, and those that differ from their
// state.
func leftBehind(recorded *state.Snapshot, found *apply.Drift, err error) string {
	unfinished := apply.InFlight(recorded)
	var differ, drifted, missing []string
	if found != nil {
		for i := range found.Nodes {
			switch n := &found.Nodes[i]; {
			case n.Kind != apply.InSync && slices.Contains(unfinished, n.NodeID):
				differ = append(differ, n.NodeID)
			case n.Kind == apply.Drifted:
				drifted = append(drifted, n.NodeID)
			case n.Kind == apply.Missing:
				missing = append(missing, n.NodeID)
			}
		}
	}
	var parts []string
	for _, p := range []struct {
		what   string
		ids    []string
		differ []string
	}{{"in flight", unfinished, differ}, {"not as recorded", drifted, nil}, {"missing", missing, nil}} {
		if len(p.ids) == 0 {
			continue
		}
		part := fmt.Sprintf("%s %s: %s", resourcesAre(len(p.ids)), p.what, listedNames(p.ids))
		if len(p.differ) > 0 {
			part += ", of which not as recorded: " + listedNames(p.differ)
		}
		parts = append(parts, part)
	}
	if len(parts) == 0 && err == nil {
		return "all that is recorded is as it was recorded"
	}
	if err != nil {
		parts = append(parts, "not all could be read: "+errorLine(err))
	}
	return strings.Join(parts, "; ")
}

// lateTimeout bounds the creation of the LateWrite Event.
const lateTimeout = 5 * time.Second

// lockLost reports whether a run lost its lock.
func lockLost(err error, report *apply.Report) bool {
	return model.IsKind(err, model.LeaseLostError) || model.IsKind(err, model.FencedWriteError) || len(report.Late) > 0
}

// reportLateWrites reports the resources that a run may have changed after it lost its lock. The new
// holder may have surveyed them too early to notice. The Event is created synchronously, because a
// process that was paused for so long is likely to exit.
func (r *Reconciler) reportLateWrites(ctx context.Context, n *run, result *engine.Result, runErr error) {
	if result == nil || result.Report == nil || !lockLost(runErr, result.Report) {
		return
	}
	sc, late := n.scope, result.Report.Late
	log := ctrl.LoggerFrom(ctx)
	log.Error(runErr, "a run lost its lock", "epoch", n.lock.handle.Fence().Epoch, "mayBeWrittenLate", late)
	if len(late) == 0 {
		return
	}
	now := metav1.NewMicroTime(r.Now())
	stack := sc.stack
	event := &eventsv1.Event{
		ObjectMeta:          metav1.ObjectMeta{GenerateName: eventPrefix(stack.Name), Namespace: stack.Namespace},
		EventTime:           now,
		ReportingController: reporter, ReportingInstance: clip.To(n.lock.handle.Fence().Holder, 128),
		Action: "Apply", Reason: v1alpha1.EventLateWrite, Type: corev1.EventTypeWarning,
		Regarding: corev1.ObjectReference{
			APIVersion: v1alpha1.GroupVersion.String(), Kind: "Stack", Namespace: stack.Namespace, Name: stack.Name, UID: stack.UID,
		},
		Note: lateNote(late),
	}
	ctx, cancel := context.WithTimeout(detached(ctx), lateTimeout)
	defer cancel()
	if err := r.Client.Create(ctx, event); err != nil {
		log.Error(err, "cannot write the event of a late write", "resources", late)
	}
}

// eventPrefix returns the generateName of an Event about a Stack. It must be a valid name itself and
// leave room for the suffix.
func eventPrefix(stack string) string {
	const longest = 200
	return strings.TrimRight(stack[:min(len(stack), longest)], "-.") + "-"
}

// lateNote names as many resources as fit into an Event, since status does not show them.
func lateNote(late []string) string {
	const before, behind = "a run lost its lock while it worked, and may have written over what the next one made: ", "; compare them with what they should be"
	return before + fittingNames(late, clip.MaxMessage-len(before)-len(behind)) + behind
}

// fittingNames lists as many names as fit into limit bytes, at least one, and counts the rest.
func fittingNames(names []string, limit int) string {
	rest := func(n int) string {
		if n == 0 {
			return ""
		}
		return fmt.Sprintf(" and %d more", n)
	}
	var text string
	for i, name := range slices.Sorted(slices.Values(names)) {
		left := rest(len(names) - i - 1)
		if i == 0 {
			text = nameOf(name, limit-len(left))
			continue
		}
		next := text + ", " + safetext.Name(name)
		if len(next)+len(left) > limit {
			return text + rest(len(names)-i)
		}
		text = next
	}
	return text
}

// Under the lock, reads from the API server are retried. The lock's expiry bounds the retries.
const (
	headTimeout = 5 * time.Second // per attempt
	headDelay   = time.Second     // between attempts
)

// checkHeadLocked is checkHead with retries. An unreadable head stops the run (AP-15), but only once
// the lock is lost, so a run survives any outage that its Lease does.
func (r *Reconciler) checkHeadLocked(ctx context.Context, n *run) error {
	for {
		try, cancel := context.WithTimeout(ctx, headTimeout)
		err := r.checkHead(try, n)
		cancel()
		if err == nil || model.ClassOf(err) != model.ClassTransient || model.IsKind(err, model.PlanDriftError) {
			return err
		}
		timer := time.NewTimer(headDelay)
		select {
		case <-timer.C:
			continue
		case <-ctx.Done():
			err = orInterrupted(ctx, err)
		case <-n.lock.handle.Lost():
			err = n.lock.handle.Check()
		}
		timer.Stop()
		return err
	}
}

// orInterrupted turns a gate's read error into an interruption if ctx has ended. A handover would
// otherwise be reported as a failure.
func orInterrupted(ctx context.Context, err error) error {
	if ctx.Err() == nil || model.ClassOf(err) == model.ClassUser || model.IsKind(err, model.PlanDriftError) ||
		model.IsKind(err, model.LeaseLostError) || model.IsKind(err, model.FencedWriteError) {
		return err
	}
	return model.Errorf(model.InterruptedRunError, model.ClassUnknown,
		"the run was interrupted before its next phase; what was done is recorded, plan again to see what is left: %w", context.Cause(ctx))
}
