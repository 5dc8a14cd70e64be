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
}

// Stalls reports whether trying again is useless until somebody changes something.
func (f *Failure) Stalls() bool { return f.Class == model.ClassUser }

// Count returns status.failure after an attempt; failed is nil if the attempt did not fail.
// Waiting for a lock or for memory leaves the count, and a failure that stalls counts once
// however often it is seen.
func (s Schedule) Count(was *v1alpha1.Failure, failed *Failure, when When, now time.Time) *v1alpha1.Failure {
	if failed == nil {
		if when == Poll || when == Memory {
			return was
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
	if after := s.Delay(when, next.Count); after > 0 && when != Interval {
		next.NextRetryTime = new(metav1.NewTime(now.Add(after)).Rfc3339Copy())
	}
	return next
}
