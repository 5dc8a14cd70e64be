// Package runner runs a controller's long jobs outside its workers, at most one per object, in
// a limited number of slots that namespaces share (operator.md 1.16). When a job ends, or a slot
// comes free for an object that waits, the object is put into the controller's queue.
//
// Nothing here outlives the process. The package must never know what a job does.
package runner

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Runner runs jobs, each described by a J. It is an event source of its controller, and safe
// for concurrent use.
type Runner[J any] struct {
	mu      sync.Mutex
	slots   slots
	jobs    map[types.NamespacedName]*job[J]
	backoff workqueue.TypedRateLimiter[types.NamespacedName]
	// changed is closed and replaced whenever the slots may have changed.
	changed chan struct{}
	// lifetime and queue are the controller's, and nil before Start.
	lifetime context.Context
	queue    priorityqueue.PriorityQueue[reconcile.Request]
	draining bool
}

type job[J any] struct {
	description J
	revisit     bool // its object is reconciled as soon as it ends
}

// Work is the rest of a reconcile. Its result and error requeue the object as a reconcile's do.
type Work func(context.Context) (reconcile.Result, error)

// New makes a Runner with size slots, whose jobs share the given bytes of memory.
func New[J any](size int, bytes int64) *Runner[J] {
	return &Runner[J]{
		slots: slots{free: size, freeBytes: bytes, tenants: map[string]*tenant{}},
		jobs:  map[types.NamespacedName]*job[J]{}, changed: make(chan struct{}),
		backoff: workqueue.NewTypedItemExponentialFailureRateLimiter[types.NamespacedName](errorDelay, maxErrorDelay),
	}
}

// Start is called by the controller. The end of ctx cancels all jobs.
func (r *Runner[J]) Start(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
	prioritized, ok := queue.(priorityqueue.PriorityQueue[reconcile.Request])
	if !ok {
		return errors.New("a runner needs a controller with a priority queue")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lifetime, r.queue = ctx, prioritized
	return nil
}

// String names the event source in the controller's log.
func (*Runner[J]) String() string { return "runner" }

// turnover is for how long after a namespace got its latest slot Reserve waits for the next.
// While jobs are short, waiting is cheaper than preparing each of them twice.
const turnover = time.Second

// Reserve reports whether an object has a slot for a job that holds the given bytes. If not, it
// keeps its place in line and is queued when a slot is set aside for it.
// Place and slot are held until Go or Leave.
func (r *Runner[J]) Reserve(ctx context.Context, key types.NamespacedName, bytes int64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	t, place := r.slots.join(key)
	if bytes > place.bytes && r.jobs[key] == nil {
		r.slots.revoke(t, place) // the slot was set aside for a smaller job
	}
	r.slots.resize(t, place, bytes)
	place.absent, place.paused = false, false
	r.admit()
	ctx, cancel := context.WithDeadline(ctx, t.admitted.Add(turnover))
	defer cancel()
	r.await(ctx, func() bool { return place.granted })
	place.absent = true
	return place.granted
}

// Resize records how many bytes a running job holds now.
func (r *Runner[J]) Resize(key types.NamespacedName, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t, place := r.slots.find(key); place != nil {
		r.slots.resize(t, place, bytes)
	}
}

// Pause offers an object's unused slot to other namespaces. The object keeps its place in line,
// but gets no slot until it calls Reserve again.
func (r *Runner[J]) Pause(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t, place := r.slots.find(key); place != nil && r.jobs[key] == nil {
		r.slots.revoke(t, place)
		place.paused = true
		r.admit()
	}
}

// Leave gives up the place or the unused slot of an object, if it has one.
func (r *Runner[J]) Leave(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.jobs[key] == nil {
		r.release(key)
	}
}

// Go starts work in the slot that Reserve gave. It reports false, and starts nothing, if the
// controller is not running or the object has a job already.
func (r *Runner[J]) Go(log logr.Logger, key types.NamespacedName, description J, work Work) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lifetime == nil || r.draining || r.jobs[key] != nil {
		return false
	}
	r.jobs[key] = &job[J]{description: description}
	ctx := logr.NewContext(r.lifetime, log)
	go func() {
		result, err := recovering(ctx, work)
		if err != nil {
			log.Error(err, "cannot finish a run")
		}
		r.end(key, result, err)
	}()
	return true
}

// recovering keeps a panic in one tenant's job from ending the process.
func recovering(ctx context.Context, work Work) (result reconcile.Result, err error) {
	defer func() {
		if p := recover(); p != nil {
			result, err = reconcile.Result{}, fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	return work(ctx)
}

// Bounds of the exponential backoff after a job returned an error. The queue's rate limiter
// cannot pace that: the reconcile that starts a job resets it.
const (
	errorDelay    = time.Second
	maxErrorDelay = 5 * time.Minute
)

// Forget drops the backoff of an object that is gone.
func (r *Runner[J]) Forget(key types.NamespacedName) { r.backoff.Forget(key) }

func (r *Runner[J]) end(key types.NamespacedName, result reconcile.Result, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	request := reconcile.Request{NamespacedName: key}
	if err != nil {
		result.RequeueAfter = r.backoff.When(key)
	} else {
		r.backoff.Forget(key)
	}
	if r.jobs[key].revisit {
		r.queue.Add(request)
	} else if result.RequeueAfter > 0 {
		r.queue.AddWithOpts(priorityqueue.AddOpts{After: result.RequeueAfter, Priority: result.Priority}, request)
	}
	delete(r.jobs, key)
	r.release(key)
}

// Active returns the description of an object's job, or the zero value.
func (r *Runner[J]) Active(key types.NamespacedName) (description J) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if j := r.jobs[key]; j != nil {
		description = j.description
	}
	return description
}

// Revisit is Active for a reconcile that cannot do its work beside a job: the object is queued
// again as soon as that job ends, so no event is lost.
func (r *Runner[J]) Revisit(key types.NamespacedName) (description J) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if j := r.jobs[key]; j != nil {
		description, j.revisit = j.description, true
	}
	return description
}

// Usage counts the slots that are taken and free, and the objects that wait for one.
func (r *Runner[J]) Usage() (taken, free, waiting int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, t := range r.slots.tenants {
		taken += t.held()
		waiting += len(t.line)
	}
	return taken, r.slots.free, waiting
}

// Drain refuses new jobs, and waits until all have ended or ctx has.
func (r *Runner[J]) Drain(ctx context.Context) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.draining = true
	r.await(ctx, func() bool { return len(r.jobs) == 0 })
}

// await, release and admit are called with mu held; await unlocks it while it waits.
func (r *Runner[J]) await(ctx context.Context, done func() bool) {
	for !done() && ctx.Err() == nil {
		changed := r.changed
		r.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		r.mu.Lock()
	}
}

func (r *Runner[J]) release(key types.NamespacedName) {
	if r.slots.leave(key) {
		r.admit()
	}
}

func (r *Runner[J]) admit() {
	for p := r.slots.grant(time.Now()); p != nil; p = r.slots.grant(time.Now()) {
		if p.absent {
			r.queue.Add(reconcile.Request{NamespacedName: p.key})
		}
	}
	close(r.changed)
	r.changed = make(chan struct{})
}
