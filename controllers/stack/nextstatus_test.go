package stack

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"pgregory.net/rapid"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/retry"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/source"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

var noon = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

// stackAt is a Stack of a generation, with the spec's defaults.
func stackAt(generation int64) *v1alpha1.Stack {
	return &v1alpha1.Stack{ObjectMeta: metav1.ObjectMeta{Generation: generation}}
}

// brief shows the conditions as "Ready=False/Reason" and the like.
func brief(status v1alpha1.StackStatus) []string {
	var out []string
	for _, c := range status.Conditions {
		out = append(out, fmt.Sprintf("%s=%s/%s", c.Type, c.Status, c.Reason))
	}
	return out
}

// The table of reasons (operator.md 1.3, engine.md 4.10): for every error what the
// conditions say, whether it is tried again, and what an unchanged Stack may skip.
func TestErrorOutcome(t *testing.T) {
	_, invalid := source.Resolver{}.Of("", v1alpha1.StackSource{})
	kind := func(k model.Kind, c model.Class) error { return model.Errorf(k, c, "it") }
	because := func(c model.Class, cause error) error { return model.Errorf(model.StateError, c, "it: %w", cause) }
	const stalled, reconciling = "Stalled=True/", "Reconciling=True/"
	cases := []struct {
		err   error
		at    stage
		ready string
		other []string
		again retry.When
	}{
		{kind(model.LanguageError, model.ClassUser), stagePlan, "CompileFailed", []string{stalled + "CompileFailed"}, retry.Never},
		{kind(model.CycleError, model.ClassUser), stagePlan, "CompileFailed", []string{stalled + "CompileFailed"}, retry.Never},
		{kind(model.IRError, model.ClassUser), stagePlan, "CompileFailed", []string{stalled + "CompileFailed"}, retry.Never},
		{kind(model.AtlantideError, model.ClassUser), stagePlan, "CompileFailed", []string{stalled + "CompileFailed"}, retry.Never},
		{kind(model.FuelExhaustedError, model.ClassUser), stagePlan, "FuelExhausted", []string{stalled + "FuelExhausted"}, retry.Never},
		{source.ErrMissing, stagePlan, "InputUnavailable", []string{reconciling + "InputUnavailable"}, retry.Backoff},
		{invalid, stagePlan, "InputInvalid", []string{stalled + "InputInvalid"}, retry.Never},
		{kind(model.ProviderError, model.ClassUser), stagePlan, "InputInvalid", []string{stalled + "InputInvalid"}, retry.Never},
		{kind(model.PreventDestroyError, model.ClassUser), stagePlan, "PreventDestroy", []string{stalled + "PreventDestroy"}, retry.Never},
		{kind(model.SecretsError, model.ClassTransient), stagePlan, "SecretsUnavailable", []string{reconciling + "SecretsUnavailable"}, retry.Backoff},
		{kind(model.SecretsError, model.ClassTransient), stageRun, "SecretsUnavailable", []string{reconciling + "SecretsUnavailable"}, retry.Backoff},
		{kind(model.SecretsError, model.ClassTransient), stageDestroy, "SecretsUnavailable", []string{reconciling + "SecretsUnavailable"}, retry.Backoff},
		{kind(model.SecretsError, model.ClassUser), stagePlan, "SecretsUnavailable", []string{stalled + "SecretsUnavailable"}, retry.Never},
		{kind(model.PolicyViolationError, model.ClassUser), stageRun, "PolicyViolation", []string{stalled + "PolicyViolation", "PolicyViolated=True/PolicyViolation"}, retry.Never},
		{kind(model.PreventDestroyError, model.ClassUser), stageDestroy, "PreventDestroy", []string{stalled + "PreventDestroy"}, retry.Never},
		{because(model.ClassUser, state.ErrNameTaken), stagePlan, "StateKeyConflict", []string{stalled + "StateKeyConflict"}, retry.Interval},
		{because(model.ClassUser, errElsewhere), stagePlan, "StateElsewhere", []string{stalled + "StateElsewhere"}, retry.Interval},
		{because(model.ClassUser, state.ErrForeignInstallation), stagePlan, "StateKeyConflict", []string{stalled + "StateKeyConflict"}, retry.Interval},
		{kind(model.StateError, model.ClassUser), stagePlan, "InputInvalid", []string{stalled + "InputInvalid"}, retry.Never},
		{kind(model.StateError, model.ClassUser), stageRun, "InputInvalid", []string{stalled + "InputInvalid"}, retry.Never},
		{kind(model.AtlantideError, model.ClassTransient), stageRun, "ApplyHalted", []string{reconciling + "ApplyHalted"}, retry.Backoff},
		{because(model.ClassTransient, state.ErrUnavailable), stagePlan, "StateUnavailable", []string{reconciling + "StateUnavailable"}, retry.Backoff},
		{because(model.ClassTransient, state.ErrUnavailable), stageDestroy, "StateUnavailable", []string{reconciling + "StateUnavailable"}, retry.Backoff},
		{because(model.ClassUser, state.ErrNewerSchema), stagePlan, "StateUnavailable", []string{reconciling + "StateUnavailable"}, retry.Backoff},
		{because(model.ClassTransient, state.ErrPlanApplying), stagePlan, "", []string{reconciling + "LeaseHeld", "Locked=True/LeaseHeld"}, retry.Poll},
		{kind(model.LockError, model.ClassTransient), stageRun, "", []string{reconciling + "LeaseHeld", "Locked=True/LeaseHeld"}, retry.Poll},
		{kind(model.LeaseLostError, model.ClassTransient), stageRun, "LeaseLost", []string{reconciling + "LeaseLost"}, retry.Backoff},
		{kind(model.FencedWriteError, model.ClassTransient), stageRun, "LeaseLost", []string{reconciling + "LeaseLost"}, retry.Backoff},
		{kind(model.PlanDriftError, model.ClassTransient), stageRun, "PlanDrifted", []string{reconciling + "PlanDrifted"}, retry.Now},
		{because(model.ClassTransient, state.ErrStalePlan), stagePlan, "PlanDrifted", []string{reconciling + "PlanDrifted"}, retry.Now},
		{kind(model.InterruptedRunError, model.ClassTransient), stageRun, "Progressing", []string{reconciling + "Progressing"}, retry.Now},
		{kind(model.ProviderError, model.ClassTransient), stageRun, "ApplyHalted", []string{reconciling + "ApplyHalted"}, retry.Backoff},
		{kind(model.ProviderError, model.ClassUnknown), stageRun, "ApplyHalted", []string{reconciling + "ApplyHalted"}, retry.Backoff},
		{kind(model.ProviderError, model.ClassUser), stageRun, "ApplyHalted", []string{stalled + "ApplyHalted"}, retry.Never},
		{kind(model.ProviderError, model.ClassTransient), stageDestroy, "Destroying", []string{reconciling + "Destroying"}, retry.Backoff},
		{errors.New("the API server is away"), stagePlan, "Progressing", []string{reconciling + "Progressing"}, retry.Backoff},
	}
	for _, c := range cases {
		t.Run(fmt.Sprintf("%v at %d", c.err, c.at), func(t *testing.T) {
			o := errorOutcome(c.err, c.at)
			was := v1alpha1.StackStatus{Conditions: []metav1.Condition{{Type: "Ready", Status: "True", Reason: "Applied"}}}
			ready := "Ready=False/" + c.ready
			switch c.ready {
			case "":
				ready = "Ready=True/Applied" // somebody else's work says nothing about this Stack
			case "StateUnavailable":
				ready = "Ready=Unknown/StateUnavailable"
			}
			next := nextStatus(was, stackAt(1), findings{}, o, noon)
			if diff := cmp.Diff(append([]string{ready}, c.other...), brief(next)); diff != "" {
				t.Error(diff)
			}
			if o.requeue != c.again {
				t.Errorf("again %d, want %d", o.requeue, c.again)
			}
			if remembered := o.concluded != 0; remembered != (c.again == retry.Never) {
				t.Errorf("remembered: %v", remembered)
			}
			if retried := next.Failure != nil && next.Failure.NextRetryTime != nil; retried != (c.again == retry.Backoff || c.again == retry.Now && o.failed != nil) {
				t.Errorf("failure %+v", next.Failure)
			}
		})
	}
}

func TestSuspendedStatus(t *testing.T) {
	const suspended = "Suspended=True/Suspended"
	failed := func(class model.Class) outcome {
		return errorOutcome(model.Errorf(model.ProviderError, class, "it"), stageRun)
	}
	for _, c := range []struct {
		reason string
		before outcome
		want   []string
	}{
		{"Ready stays", steady(1, nil), []string{"Ready=True/Applied", suspended}},
		{"created suspended: kstatus would wait on Ready=Unknown", requeueSoon(), []string{suspended}},
		{"no retry is promised", failed(model.ClassTransient), []string{"Ready=False/ApplyHalted", suspended}},
		{"Stalled stays", failed(model.ClassUser), []string{"Ready=False/ApplyHalted", "Stalled=True/ApplyHalted", suspended}},
	} {
		t.Run(c.reason, func(t *testing.T) {
			status := nextStatus(v1alpha1.StackStatus{}, stackAt(1), findings{}, c.before, noon)
			status = nextStatus(status, stackAt(2), findings{suspended: true}, outcome{keepConditions: true}, noon)
			if !cmp.Equal(c.want, brief(status)) || status.ObservedGeneration != 2 || status.Failure != nil && status.Failure.NextRetryTime != nil {
				t.Errorf("status %+v", status)
			}
			if resumed := nextStatus(status, stackAt(3), findings{}, steady(1, nil), noon); len(resumed.Conditions) != 1 {
				t.Errorf("resumed: %v", brief(resumed))
			}
		})
	}
}

func TestReadyWhileTheStoreIsAway(t *testing.T) {
	away := errorOutcome(model.Errorf(model.StateError, model.ClassTransient, "it: %w", state.ErrUnavailable), stagePlan)
	for _, c := range []struct {
		reason     string
		was        []metav1.Condition
		want, next metav1.ConditionStatus
	}{
		{"never seen", nil, "False", "False"},
		{"was not ready", []metav1.Condition{{Type: "Ready", Status: "False", Reason: "CompileFailed"}}, "False", "False"},
		{"was ready", []metav1.Condition{{Type: "Ready", Status: "True", Reason: "Applied"}}, "Unknown", "Unknown"},
		{"was in its first run", []metav1.Condition{{Type: "Ready", Status: "Unknown", Reason: "Progressing"}}, "False", "False"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			status := v1alpha1.StackStatus{Conditions: c.was}
			for i, want := range []metav1.ConditionStatus{c.want, c.next} {
				status = nextStatus(status, stackAt(1), findings{}, away, noon)
				if got := meta.FindStatusCondition(status.Conditions, "Ready").Status; got != want {
					t.Errorf("try %d: Ready=%s, want %s", i+1, got, want)
				}
			}
			if status.Failure.Count != 2 {
				t.Errorf("%d failures", status.Failure.Count)
			}
			if status = nextStatus(status, stackAt(1), findings{}, steady(2, nil), noon); status.Failure != nil || !meta.IsStatusConditionTrue(status.Conditions, "Ready") || len(status.Conditions) != 1 {
				t.Errorf("after it came back: %v, %+v", brief(status), status.Failure)
			}
		})
	}
}

// Law: settling the same outcome twice changes nothing more, unless it counts a failure,
// and observedGeneration never moves back.
func TestNextStatusLaw(t *testing.T) {
	outcomes := []outcome{
		steady(1, nil), applied(1, []string{"it"}, "+1 ~0 ±0 -0"), unfinished("+1 ~0 ±0 -0", nil), unfinished("+1 ~0 ±0 -0", []string{"it"}), {label: labelUnchanged, keepConditions: true},
		errorOutcome(model.Errorf(model.LanguageError, model.ClassUser, "it"), stagePlan),
		errorOutcome(model.Errorf(model.LockError, model.ClassTransient, "it"), stageRun),
		waiting(verdictWaiting, &v1alpha1.StackPlan{Digest: digestA}, "", ""),
		blocked(v1alpha1.ReasonDeletionSuspended, "it"),
		errorOutcome(model.Errorf(model.StateError, model.ClassUser, "it: %w", state.ErrNameTaken), stagePlan), requeueSoon(),
	}
	rapid.Check(t, func(t *rapid.T) {
		status, highest := v1alpha1.StackStatus{}, int64(0)
		for i := range rapid.IntRange(1, 8).Draw(t, "steps") {
			o := rapid.SampledFrom(outcomes).Draw(t, "outcome")
			stack := stackAt(rapid.Int64Range(1, 4).Draw(t, "generation"))
			now := noon.Add(time.Duration(i) * time.Minute)
			status = nextStatus(status, stack, findings{}, o, now)
			if !o.keepConditions {
				highest = max(highest, stack.Generation)
			}
			if status.ObservedGeneration != highest {
				t.Fatalf("observedGeneration %d, want %d", status.ObservedGeneration, highest)
			}
			again := nextStatus(status, stack, findings{}, o, now.Add(time.Hour))
			if o.failed != nil && o.failed.Class != model.ClassUser {
				again.Failure = status.Failure
			}
			if diff := cmp.Diff(status, again); diff != "" {
				t.Fatalf("the same outcome again would write:\n%s", diff)
			}
			if !o.keepConditions && len(status.Conditions) != 1+len(o.abnormal) {
				t.Fatalf("conditions %v for %v", brief(status), o.abnormal)
			}
		}
	})
}

// A change that the API server did not take because the cache was behind says nothing
// about the Stack.
func TestPatchFailed(t *testing.T) {
	resource := schema.GroupResource{Group: v1alpha1.GroupVersion.Group, Resource: "stacks"}
	for _, c := range []struct {
		err   error
		quiet bool
	}{
		{apierrors.NewConflict(resource, "s", errors.New("it moved")), true},
		{apierrors.NewNotFound(resource, "s"), true},
		{apierrors.NewForbidden(resource, "s", errors.New("no rights")), false},
		{errors.New("the API server is away"), false},
	} {
		o := patchFailed(c.err, stagePlan)
		was := v1alpha1.StackStatus{ObservedGeneration: 1, Conditions: []metav1.Condition{{Type: "Ready", Status: "True", Reason: "Applied"}}}
		next := nextStatus(was, stackAt(2), findings{}, o, noon)
		if quiet := cmp.Equal(was, next) && o.event == nil && o.requeue == retry.Soon; quiet != c.quiet {
			t.Errorf("%v: quiet %v, %v", c.err, quiet, brief(next))
		}
	}
}

// The lock of an ended run leaves status even if the conditions are kept.
func TestUnlocked(t *testing.T) {
	was := v1alpha1.StackStatus{Lock: &v1alpha1.StackLock{Epoch: 4}, ObservedGeneration: 1}
	suspended := outcome{label: labelSuspended, keepConditions: true}
	if next := nextStatus(was, stackAt(2), findings{}, suspended, noon); next.Lock == nil {
		t.Error("a run that may live lost its lock in status")
	}
	if next := nextStatus(was, stackAt(2), findings{unlocked: true}, suspended, noon); next.Lock != nil || next.ObservedGeneration != 1 {
		t.Errorf("status %+v", next)
	}
}
