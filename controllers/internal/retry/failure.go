package retry

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Failure is one failed attempt.
type Failure struct {
	Class model.Class
	Node  string // the resource that failed, if it was one
	// RetryAfter is the delay that a remote API asked for; 0 if it did not.
	RetryAfter time.Duration
}

// maxRetryAfter keeps a wrong or hostile answer from parking an object for days.
const maxRetryAfter = time.Hour

// MinDelay is the least time until the next attempt; 0 for nil.
func (f *Failure) MinDelay() time.Duration {
	if f == nil || f.Stalls() {
		return 0
	}
	return min(f.RetryAfter, maxRetryAfter)
}

// Stalls reports whether trying again is useless until somebody changes something.
func (f *Failure) Stalls() bool { return f.Class == model.ClassUser }

// Count returns status.failure after an attempt; failed is nil if the attempt did not fail.
// Waiting for a lock, memory or a slot leaves the count, and a failure that stalls counts once
// however often it is seen. delay is the one that the object is queued with, jitter included.
func Count(was *v1alpha1.Failure, failed *Failure, when When, delay time.Duration, now time.Time) *v1alpha1.Failure {
	if failed == nil {
		if was != nil && (when == Poll || when == Memory || when == Slot) {
			begun := *was
			begun.NextRetryTime = nil
			return &begun
		}
		return nil
	}
	next := &v1alpha1.Failure{Count: 1, Class: failed.Class.String(), Node: failed.Node, LastTime: metav1.NewTime(now).Rfc3339Copy()}
	switch {
	case was == nil:
	case !failed.Stalls():
		next.Count += was.Count
	case was.Class == next.Class && was.Node == next.Node:
		next.LastTime = was.LastTime
	}
	if when != Never && when != Interval {
		next.NextRetryTime = new(metav1.NewTime(now.Add(delay)).Rfc3339Copy())
	}
	return next
}
