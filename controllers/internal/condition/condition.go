// Package condition maintains the conditions of an object as kstatus reads them: Ready is
// always present, and an abnormal condition is present only while it is true (operator.md 1.3).
//
// It does no I/O and must never know a particular kind of object.
package condition

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
)

// Condition is a condition without its generation and time.
type Condition struct {
	Type    string
	Status  metav1.ConditionStatus
	Reason  string
	Message string
}

// True makes true conditions that repeat the reason and message of their Report.
func True(types ...string) []Condition {
	conditions := make([]Condition, len(types))
	for i, t := range types {
		conditions[i] = Condition{Type: t, Status: metav1.ConditionTrue}
	}
	return conditions
}

// Because makes a true condition with a reason and message of its own.
func Because(conditionType, reason, message string) Condition {
	return Condition{Type: conditionType, Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

// Set adds or updates one condition and leaves the others. The transition time moves only
// when the status changes.
func (c Condition) Set(conditions *[]metav1.Condition, generation int64, now time.Time) {
	meta.SetStatusCondition(conditions, metav1.Condition{
		Type: c.Type, Status: c.Status, Reason: c.Reason, Message: clip.Message(c.Message),
		ObservedGeneration: generation, LastTransitionTime: metav1.NewTime(now).Rfc3339Copy(),
	})
}

// Report is what one reconcile says about an object.
type Report struct {
	// Ready is the status of Ready. Empty keeps the present condition, or starts with Unknown.
	Ready           metav1.ConditionStatus
	Reason, Message string
	// Others are the further conditions. An empty reason or message repeats the Report's.
	Others []Condition
}

// Apply writes the report into conditions, and removes the abnormal types that it does not
// name. Conditions of any other type stay.
func (r Report) Apply(conditions *[]metav1.Condition, abnormal []string, generation int64, now time.Time) {
	if r.Ready != "" || meta.FindStatusCondition(*conditions, v1alpha1.ConditionReady) == nil {
		ready := Condition{Type: v1alpha1.ConditionReady, Status: cmp.Or(r.Ready, metav1.ConditionUnknown), Reason: r.Reason, Message: r.Message}
		ready.Set(conditions, generation, now)
	}
	for _, t := range abnormal {
		if !slices.ContainsFunc(r.Others, func(c Condition) bool { return c.Type == t }) {
			meta.RemoveStatusCondition(conditions, t)
		}
	}
	for _, c := range r.Others {
		c.Reason, c.Message = cmp.Or(c.Reason, r.Reason), cmp.Or(c.Message, r.Message)
		c.Set(conditions, generation, now)
	}
}
