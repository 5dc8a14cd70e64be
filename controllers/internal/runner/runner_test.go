package runner

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/atlantide-org/atlantide-operator/controllers/internal/fairqueue"
)

func started(ctx context.Context, t *testing.T, size int) (*Runner[string], *fairqueue.Queue[reconcile.Request]) {
	t.Helper()
	r := New[string](size, 100)
	queue := fairqueue.New(fairqueue.Options[reconcile.Request]{Workers: 8, Tenant: func(r reconcile.Request) string { return r.Namespace }})
	t.Cleanup(queue.ShutDown)
	if err := r.Start(ctx, queue); err != nil {
		t.Fatal(err)
	}
	return r, queue
}

func keyOf(namespace string, i int) types.NamespacedName {
	return types.NamespacedName{Namespace: namespace, Name: strconv.Itoa(i)}
}

func TestNamespacesShareSlots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, queue := started(t.Context(), t, 16)
		for n, want := range []int{8, 4, 2, 1, 1, 0} {
			got, began := 0, time.Now()
			for i := range 300 {
				if r.Reserve(t.Context(), keyOf(strconv.Itoa(n), i), 0) {
					got++
				}
			}
			if waited := time.Since(began); got != want || waited > turnover {
				t.Errorf("namespace %d got %d slots in %s, want %d", n, got, waited, want)
			}
		}
		if taken, free, waiting := r.Usage(); taken != 16 || free != 0 || waiting != 6*300-16 {
			t.Errorf("%d taken, %d free, %d waiting", taken, free, waiting)
		}
		r.Leave(keyOf("5", 0)) // gives up its place in line
		r.Leave(keyOf("0", 0)) // frees a slot
		if woken, _ := queue.Get(); woken.NamespacedName != keyOf("5", 1) || queue.Len() != 0 {
			t.Errorf("%s and %d more were woken, want the first of the namespace without a slot", woken, queue.Len())
		}
		if r.Reserve(t.Context(), keyOf("6", 0), 0) || !r.Reserve(t.Context(), keyOf("5", 1), 0) {
			t.Error("the slot was not kept for the object that was woken")
		}
	})
}

func TestNamespacesShareMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, queue := started(t.Context(), t, 16) // and 100 bytes
		reserve := func(reason string, key types.NamespacedName, bytes int64, want bool) {
			t.Helper()
			if got := r.Reserve(t.Context(), key, bytes); got != want {
				t.Fatalf("%s: granted = %v", reason, got)
			}
		}
		reserve("a first job", keyOf("a", 0), 25, true)
		reserve("up to half", keyOf("a", 1), 25, true)
		reserve("more than half", keyOf("a", 2), 1, false)
		reserve("a first job may have any size", keyOf("b", 0), 200, true)
		r.Leave(keyOf("b", 0))
		r.Leave(keyOf("a", 1))
		if woken, _ := queue.Get(); woken.NamespacedName != keyOf("a", 2) {
			t.Errorf("%s was woken", woken)
		}
		reserve("a job that grew while it waited is judged again", keyOf("a", 2), 26, false)
		reserve("a small job does not overtake it", keyOf("a", 3), 1, false)
		r.Leave(keyOf("a", 2))
		if woken, _ := queue.Get(); woken.NamespacedName != keyOf("a", 3) {
			t.Errorf("%s was woken", woken)
		}
		r.Resize(keyOf("a", 0), 49)
		reserve("the growth of a running job counts", keyOf("a", 4), 1, false)
	})
}

func TestPausedObjectKeepsItsPlaceButNoSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, _ := started(t.Context(), t, 1)
		r.Reserve(t.Context(), keyOf("a", 0), 0)
		r.Pause(keyOf("a", 0))
		if r.Reserve(t.Context(), keyOf("a", 1), 0) || !r.Reserve(t.Context(), keyOf("b", 0), 0) {
			t.Error("the slot did not go to the other namespace")
		}
		r.Leave(keyOf("b", 0))
		if !r.Reserve(t.Context(), keyOf("a", 0), 0) {
			t.Error("the object lost its place")
		}
	})
}

func TestShortJobIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, queue := started(t.Context(), t, 1)
		r.Reserve(t.Context(), keyOf("a", 0), 0)
		time.AfterFunc(turnover/2, func() { r.Leave(keyOf("a", 0)) })
		if !r.Reserve(t.Context(), keyOf("a", 1), 0) || queue.Len() != 0 {
			t.Error("the object has to be reconciled twice")
		}
	})
}

func TestEndOfAJobQueuesItsObject(t *testing.T) {
	for _, c := range []struct {
		reason  string
		revisit bool
		end     func() error
		after   time.Duration
	}{
		{"its result counts", false, func() error { return nil }, time.Hour},
		{"an event during the job is not lost", true, func() error { return nil }, 0},
		{"an error is retried", false, func() error { return errors.New("no") }, errorDelay},
		{"a panic is an error", false, func() error { panic("no") }, errorDelay},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, queue := started(t.Context(), t, 1)
			key, finish, began := keyOf("a", 0), make(chan struct{}), time.Now()
			r.Reserve(t.Context(), key, 0)
			r.Go(logr.Discard(), key, "job", func(context.Context) (reconcile.Result, error) {
				<-finish
				return reconcile.Result{RequeueAfter: time.Hour}, c.end()
			})
			if c.revisit {
				r.Revisit(key)
			}
			close(finish)
			queue.Get()
			if after := time.Since(began); after != c.after || r.Active(key) != "" || !r.Reserve(t.Context(), keyOf("b", 0), 0) {
				t.Errorf("%s: queued after %s, or its slot is not free", c.reason, after)
			}
		})
	}
}

func TestErrorsBackOffUntilAJobSucceeds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, queue := started(t.Context(), t, 1)
		key, failed := keyOf("a", 0), errors.New("no")
		for i, c := range []struct {
			err   error
			after time.Duration
		}{{failed, errorDelay}, {failed, 2 * errorDelay}, {nil, time.Hour}, {failed, errorDelay}} {
			began := time.Now()
			r.Reserve(t.Context(), key, 0)
			r.Go(logr.Discard(), key, "job", func(context.Context) (reconcile.Result, error) {
				return reconcile.Result{RequeueAfter: time.Hour}, c.err
			})
			request, _ := queue.Get()
			queue.Done(request)
			if after := time.Since(began); after != c.after {
				t.Errorf("job %d: queued after %s, want %s", i, after, c.after)
			}
		}
	})
}

func TestDrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		r, _ := started(ctx, t, 1)
		key := keyOf("a", 0)
		work := func(ctx context.Context) (reconcile.Result, error) { <-ctx.Done(); return reconcile.Result{}, nil }
		r.Reserve(ctx, key, 0)
		r.Go(logr.Discard(), key, "job", work)
		brief, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if r.Drain(brief); brief.Err() == nil || r.Active(key) == "" {
			t.Error("Drain did not wait for exactly as long as it may")
		}
		time.AfterFunc(time.Minute, stop)
		if r.Drain(t.Context()); r.Active(key) != "" || r.Go(logr.Discard(), key, "late", work) {
			t.Error("a job runs after Drain")
		}
	})
}
