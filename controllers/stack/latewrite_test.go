package stack

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

func lateScheme(t *testing.T) *runtime.Scheme {
	t.Helper()
	scheme := runtime.NewScheme()
	if err := errors.Join(eventsv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	return scheme
}

// fencedHandle is a lock of which only the fence is asked.
type fencedHandle struct{ lease.Handle }

func (fencedHandle) Fence() model.Fence { return model.Fence{Epoch: 7, Holder: "pod_run"} }

// Possible late writes are reported at once in their own Event.
func TestLateWriteIsTold(t *testing.T) {
	lost := model.Errorf(model.LeaseLostError, model.ClassTransient, "the lock was lost")
	for _, c := range []struct {
		reason string
		late   []string
		want   string // in the note; "" = no Event
	}{
		{"a run that lost nothing but its lock", nil, ""},
		{"two calls were under way", []string{"s:local.File:b", "s:local.File:a"}, "s:local.File:a, s:local.File:b"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			scheme := lateScheme(t)
			r := New(Reconciler{Client: fake.NewClientBuilder().WithScheme(scheme).Build(), Now: func() time.Time { return time.Unix(1_900_000_000, 0) }})
			report := apply.NewReport()
			report.Late = c.late
			n := &run{scope: &scope{stack: stackAt(1)}, lock: &runLock{handle: fencedHandle{}}}
			r.reportLateWrites(t.Context(), n, &engine.Result{Report: report}, lost)
			var events eventsv1.EventList
			if err := r.Client.List(t.Context(), &events); err != nil {
				t.Fatal(err)
			}
			switch {
			case c.want == "" && len(events.Items) == 0:
			case len(events.Items) != 1:
				t.Fatalf("%d events", len(events.Items))
			default:
				e := events.Items[0]
				if e.Reason != v1alpha1.EventLateWrite || e.Type != corev1.EventTypeWarning || e.Regarding.Name != n.scope.stack.Name || !strings.Contains(e.Note, c.want) {
					t.Errorf("%+v", e)
				}
			}
		})
	}
}

// A note names as many as it has room for, and says how many there are beside them.
func TestLateNote(t *testing.T) {
	many := func(n, size int) (names []string) {
		for i := range n {
			names = append(names, fmt.Sprintf("s:local.File:%0*d", size, n-i))
		}
		return names
	}
	for _, c := range []struct {
		reason string
		late   []string
		named  int
	}{
		{"one", many(1, 3), 1},
		{"more than ten fit", many(40, 3), 40},
		{"not all fit", many(500, 3), 49},
		{"only some fit", many(30, 200), 4},
		{"one that is too long by itself", many(1, 2000), 0},
		{"too long by itself, among others", many(12, 2000), 0},
		{"text of others", []string{"s:local.File:a\nb"}, 1},
	} {
		note := lateNote(c.late)
		named := 0
		for _, name := range c.late {
			if strings.Contains(note, safetext.Name(name)) {
				named++
			}
		}
		rest := len(c.late) - max(named, 1)
		if named != c.named || len(note) > clip.MaxMessage || strings.Contains(note, " more; compare") != (rest > 0) ||
			rest > 0 && !strings.Contains(note, fmt.Sprintf(" and %d more; compare", rest)) || !strings.HasSuffix(note, "they should be") {
			t.Errorf("%s: %d are named, want %d, in %d bytes: %s", c.reason, named, c.named, len(note), note)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		late := rapid.SliceOfN(rapid.StringN(1, 400, 1200), 1, 60).Draw(t, "late")
		if note := lateNote(late); len(note) > clip.MaxMessage || !utf8.ValidString(note) {
			t.Fatalf("%d bytes: %s", len(note), note)
		}
	})
}

// The API server takes the event whatever the name of the Stack.
func TestLateWriteOfAnyName(t *testing.T) {
	t.Parallel()
	l := newLand(t)
	for _, c := range []struct{ reason, name string }{
		{"a short one", "web"},
		{"the longest one", strings.Repeat("a", 253)},
		{"a dot where it is cut", strings.Repeat("a", 199) + "." + strings.Repeat("b", 53)},
		{"a dash where it is cut", strings.Repeat("a", 198) + "--" + strings.Repeat("b", 53)},
	} {
		r := New(Reconciler{Client: l.client, Now: time.Now})
		s := stackAt(1)
		s.Namespace, s.Name, s.UID = l.namespace, c.name, types.UID(uuid.NewString())
		report := apply.NewReport()
		for i := range 200 {
			report.Late = append(report.Late, fmt.Sprintf("s:local.File:%03d", i))
		}
		r.reportLateWrites(t.Context(), &run{scope: &scope{stack: s}, lock: &runLock{handle: fencedHandle{}}}, &engine.Result{Report: report}, nil)
		if notes := l.events(s, v1alpha1.EventLateWrite); len(notes) != 1 {
			t.Errorf("%s: %q", c.reason, notes)
		}
	}
}

// After a status conflict, a run that lost its lock drops its outcome. Any other failure is applied to
// the newer status.
func TestOutcomeOfALostRun(t *testing.T) {
	for kind, lost := range map[model.Kind]bool{model.LeaseLostError: true, model.FencedWriteError: true, model.ProviderError: false} {
		n := &run{scope: &scope{stack: stackAt(1)}}
		if o := n.failed(model.Errorf(kind, model.ClassTransient, "no"), stageRun, nil); o.lockLost != lost {
			t.Errorf("%s: lost %t", kind, o.lockLost)
		}
	}
}

// What the next holder of the lock wrote into status stays.
func TestLostRunLeavesTheNextHoldersStatus(t *testing.T) {
	for _, lost := range []bool{true, false} {
		scheme := lateScheme(t)
		s := stackAt(1)
		s.Namespace, s.Name, s.UID = "team-a", "web", "u"
		c := fake.NewClientBuilder().WithScheme(scheme).WithObjects(s).WithStatusSubresource(s).Build()
		r := New(Reconciler{Client: c, Live: c, Now: time.Now})
		loser := &v1alpha1.Stack{}
		if err := c.Get(t.Context(), client.ObjectKeyFromObject(s), loser); err != nil {
			t.Fatal(err)
		}
		winner := loser.DeepCopy()
		winner.Status.ObservedGeneration = 1
		winner.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: "Applied", LastTransitionTime: metav1.Now()}}
		if err := c.Status().Update(t.Context(), winner); err != nil {
			t.Fatal(err)
		}
		o := errorOutcome(model.Errorf(model.LeaseLostError, model.ClassTransient, "the lock was lost"), stageRun)
		o.lockLost = lost
		written, err := r.writeOutcome(t.Context(), &scope{stack: loser}, o)
		if written == lost || (err != nil) != lost {
			t.Errorf("lost %t: written %t, %v", lost, written, err)
		}
		got := &v1alpha1.Stack{}
		if err := c.Get(t.Context(), client.ObjectKeyFromObject(s), got); err != nil {
			t.Fatal(err)
		}
		if kept := readyReason(&got.Status) == "Applied"; kept != lost {
			t.Errorf("lost %t: the next holder's status was kept: %t", lost, kept)
		}
	}
}
