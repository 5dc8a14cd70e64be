package stack

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func TestNextRetryTime(t *testing.T) {
	throttled := func(after time.Duration, also ...*model.Error) *model.Error {
		return &model.Error{Kind: model.ProviderError, Class: model.ClassTransient, Fault: &model.Fault{RetryAfter: after}, AlsoFailed: also}
	}
	r := &Reconciler{Now: func() time.Time { return noon }, Jitter: func(d time.Duration) time.Duration { return d - d/10 }}
	for _, c := range []struct {
		reason string
		before int32 // failures
		err    error
		want   time.Duration
	}{
		{"jitter is part of it", 0, throttled(0), 9 * time.Second},
		{"the third failure", 2, throttled(0), 36 * time.Second},
		{"an API cannot shorten the backoff", 0, throttled(time.Second), 9 * time.Second},
		{"jitter does not shorten what an API asks for", 0, throttled(time.Minute), time.Minute},
		{"the longest pause of a run counts", 0, throttled(0, throttled(time.Minute)), time.Minute},
		{"it is capped", 0, throttled(999 * time.Hour), time.Hour},
	} {
		t.Run(c.reason, func(t *testing.T) {
			s, o := stackAt(1), errorOutcome(c.err, stageRun)
			s.Status.Failure = &v1alpha1.Failure{Count: c.before}
			o.delay = r.delayAfter(&scope{stack: s}, o)
			status := nextStatus(s.Status, s, findings{}, o, noon)
			if shown := status.Failure.NextRetryTime.Sub(noon); o.delay != c.want || shown != c.want {
				t.Errorf("queued for %s, shown as %s, want %s", o.delay, shown, c.want)
			}
			locked := errorOutcome(model.Errorf(model.LockError, model.ClassTransient, "it"), stageRun)
			if f := nextStatus(status, s, findings{}, locked, noon).Failure; f.NextRetryTime != nil || f.Count != c.before+1 {
				t.Errorf("once the retry has begun: %+v", f)
			}
		})
	}
}

// A Stack goes on by itself when the folder that stood in a file's place is removed.
func TestObstacleIsRetried(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	l.operate()
	s := l.applied(l.create(l.stackOf("app", file(`"f.txt"`, `"x"`))))
	roots, err := filepath.Glob(filepath.Join(l.dataRoot, l.namespace, "*", "f.txt"))
	l.Expect(roots, err).To(gomega.HaveLen(1))
	obstacle := filepath.Join(filepath.Dir(roots[0]), "g.txt")
	l.Expect(os.Mkdir(obstacle, 0o755)).To(gomega.Succeed())
	l.edit(s, setConfig(file(`"f.txt"`, `"x"`)+"    File('g', path='g.txt', content='y')\n"))
	s = l.settled(s, metav1.ConditionFalse, v1alpha1.ReasonApplyFailed)
	l.Expect(s.Status.Failure.NextRetryTime).NotTo(gomega.BeNil())
	l.Expect(message(s)).To(gomega.MatchRegexp(`^demo:local.File:g: .*is a folder.*; retried at status.failure.nextRetryTime$`))
	l.Expect(os.Remove(obstacle)).To(gomega.Succeed())
	l.Expect(l.files(l.applied(s))).To(gomega.HaveKeyWithValue("g.txt", "y"))
}
