package retry

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/controllers/internal/fairqueue"
)

func TestDelay(t *testing.T) {
	spec := func(interval, retry time.Duration) *Schedule {
		s := &Schedule{}
		if interval != 0 {
			s.Interval = &metav1.Duration{Duration: interval}
		}
		if retry != 0 {
			s.RetryInterval = &metav1.Duration{Duration: retry}
		}
		return s
	}
	cases := []struct {
		reason   string
		spec     *Schedule
		when     When
		failures int32
		want     time.Duration
	}{
		{"never", spec(0, 0), Never, 3, 0},
		{"the usual interval", spec(0, 0), Interval, 0, 10 * time.Minute},
		{"one's own interval", spec(time.Hour, 0), Interval, 0, time.Hour},
		{"an interval from before the schema", spec(time.Second, 0), Interval, 0, time.Minute},
		{"first failure", spec(0, 0), Backoff, 1, 10 * time.Second},
		{"second failure", spec(0, 0), Backoff, 2, 20 * time.Second},
		{"seventh failure", spec(0, 0), Backoff, 7, 640 * time.Second},
		{"eighth failure", spec(0, 0), Backoff, 8, 15 * time.Minute},
		{"long after", spec(0, 0), Backoff, 1 << 30, 15 * time.Minute},
		{"one's own retry interval", spec(0, time.Minute), Backoff, 9, time.Minute},
		{"at once", spec(0, 0), Now, 1, time.Millisecond},
		{"at once, again and again", spec(0, 0), Now, 2, 10 * time.Second},
		{"while another run works", spec(0, 0), Poll, 5, 10 * time.Second},
		{"while the cache is behind", spec(0, time.Hour), Soon, 5, 200 * time.Millisecond},
	}
	for _, c := range cases {
		t.Run(c.reason, func(t *testing.T) {
			if got := c.spec.Delay(c.when, c.failures); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

// An immediate requeue keeps its class; retries go behind user changes.
func TestPriority(t *testing.T) {
	for _, c := range []struct {
		reason   string
		when     When
		failures int32
		keeps    bool
	}{
		{"the cache was behind", Soon, 0, true},
		{"a run left something", Now, 0, true},
		{"the plan moved once", Now, 1, true},
		{"it never comes to rest", Now, 2, false},
		{"it failed", Backoff, 1, false},
		{"another run works", Poll, 0, false},
		{"the interval", Interval, 0, false},
	} {
		t.Run(c.reason, func(t *testing.T) {
			got := c.when.Priority(c.failures)
			switch {
			case c.keeps && got != nil:
				t.Errorf("priority %d", *got)
			case !c.keeps && (got == nil || *got != fairqueue.Retry.Priority()):
				t.Errorf("priority %v", got)
			}
		})
	}
}
