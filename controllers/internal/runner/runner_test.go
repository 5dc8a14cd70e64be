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
	r := New[string](size)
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
				if r.Reserve(t.Context(), keyOf(strconv.Itoa(n), i)) {
					got++
				}
			}
			if waited := time.Since(began); got != want || waited > turnover {
				t.Errorf("namespace %d got %d slots in %s, want %d", n, got, waited, want)
			}
		}
		r.Leave(keyOf("5", 0)) // gives up its place in line
		r.Leave(keyOf("0", 0)) // frees a slot
		if woken, _ := queue.Get(); woken.NamespacedName != keyOf("5", 1) || queue.Len() != 0 {
			t.Errorf("%s and %d more were woken, want the first of the namespace without a slot", woken, queue.Len())
		}
		if r.Reserve(t.Context(), keyOf("6", 0)) || !r.Reserve(t.Context(), keyOf("5", 1)) {
			t.Error("the slot was not kept for the object that was woken")
		}
	})
}

func TestShortJobIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, queue := started(t.Context(), t, 1)
		r.Reserve(t.Context(), keyOf("a", 0))
		time.AfterFunc(turnover/2, func() { r.Leave(keyOf("a", 0)) })
		if !r.Reserve(t.Context(), keyOf("a", 1)) || queue.Len() != 0 {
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
			r.Reserve(t.Context(), key)
			r.Go(logr.Discard(), key, "job", func(context.Context) (reconcile.Result, error) {
				<-finish
				return reconcile.Result{RequeueAfter: time.Hour}, c.end()
			})
			if c.revisit {
				r.Revisit(key)
			}
			close(finish)
			queue.Get()
			if after := time.Since(began); after != c.after || r.Active(key) != "" || !r.Reserve(t.Context(), keyOf("b", 0)) {
				t.Errorf("%s: queued after %s, or its slot is not free", c.reason, after)
			}
		})
	}
}

func TestDrain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		r, _ := started(ctx, t, 1)
		key := keyOf("a", 0)
		work := func(ctx context.Context) (reconcile.Result, error) { <-ctx.Done(); return reconcile.Result{}, nil }
		r.Reserve(ctx, key)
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
