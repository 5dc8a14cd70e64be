package stack

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/fairqueue"
)

// newQueue makes the queue of so many workers: namespaces share them.
func (r *Reconciler) newQueue(workers int) func(string, workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
	return func(_ string, limiter workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
		q := fairqueue.New(fairqueue.Options[reconcile.Request]{
			Workers: workers, Tenant: func(r reconcile.Request) string { return r.Namespace }, RateLimiter: limiter,
			Waited: r.Metrics.Queue.waited,
		})
		r.Metrics.Queue.queue.Store(q)
		return q
	}
}

// stackEvents queues a Stack for what happened to it, in the class of who waits for it.
func (r *Reconciler) stackEvents() handler.Funcs {
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			class := fairqueue.Edit
			if e.IsInInitialList {
				class = r.startupClass(e.Object.(*v1alpha1.Stack))
			}
			enqueue(queue, class, e.Object)
		},
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			if class, ok := r.updateClass(e.ObjectOld, e.ObjectNew); ok {
				enqueue(queue, class, e.ObjectNew)
			}
		},
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) {
			enqueue(queue, fairqueue.Retry, e.Object) // it is only forgotten
			r.stopRun(client.ObjectKeyFromObject(e.Object), e.Object.GetUID())
			r.wakeConflicting(ctx, e, queue)
		},
	}
}

func enqueue(queue workqueue.TypedRateLimitingInterface[reconcile.Request], class fairqueue.Class, object client.Object) {
	request := reconcile.Request{NamespacedName: client.ObjectKeyFromObject(object)}
	if q, ok := queue.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		q.AddWithOpts(priorityqueue.AddOpts{Priority: new(class.Priority())}, request)
		return
	}
	queue.Add(request)
}

// updateClass is what an update of a Stack asks for, if it does. The operator's own writes, to
// status and to the finalizer, ask for nothing (operator.md 4, case 31).
func (r *Reconciler) updateClass(was, is metav1.Object) (class fairqueue.Class, ok bool) {
	if was.GetGeneration() != is.GetGeneration() || was.GetUID() != is.GetUID() || was.GetDeletionTimestamp().IsZero() != is.GetDeletionTimestamp().IsZero() {
		return fairqueue.Edit, true
	}
	class, ok = r.requests.Changed(was, is)
	if lostFinalizer(was, is) {
		return min(class, fairqueue.Request), true
	}
	return class, ok
}

// lostFinalizer reports whether somebody took the finalizer away from a Stack that is not
// being deleted. It is put back: without it, what the Stack made would be lost with it.
func lostFinalizer(was, is metav1.Object) bool {
	return slices.Contains(was.GetFinalizers(), v1alpha1.Finalizer) && !slices.Contains(is.GetFinalizers(), v1alpha1.Finalizer) &&
		is.GetDeletionTimestamp().IsZero()
}

// startupClass is what was asked for while no operator looked, as far as a Stack's status tells:
// after a start, those whose user waits come first (operator.md 4, case 34).
func (r *Reconciler) startupClass(s *v1alpha1.Stack) fairqueue.Class {
	if !s.DeletionTimestamp.IsZero() || s.Generation != s.Status.ObservedGeneration {
		return fairqueue.Edit
	}
	sc := r.newScope(s, nil)
	return r.requests.Urgency(sc, sc.requests, s.Status.Requests)
}

// queueMetrics tell how long Stacks wait for a worker, by class alone: namespaces are many.
type queueMetrics struct {
	queue          atomic.Pointer[fairqueue.Queue[reconcile.Request]] // nil before the operator works
	waits          *prometheus.HistogramVec
	depth, longest *prometheus.Desc
}

func newQueueMetrics() *queueMetrics {
	labels := []string{"class"}
	return &queueMetrics{
		waits: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Namespace: "atlantide", Name: "queue_wait_seconds", Help: "Time that a Stack waited for a worker, by who waits for it: edit, request or retry.",
			Buckets: []float64{.005, .02, .1, .5, 1, 3, 10, 30, 100, 300},
		}, labels),
		depth:   prometheus.NewDesc("atlantide_queue_depth", "Stacks that wait for a worker.", labels, nil),
		longest: prometheus.NewDesc("atlantide_queue_longest_wait_seconds", "Time that the Stack that waits for longest has waited for a worker.", labels, nil),
	}
}

func (m *queueMetrics) waited(class fairqueue.Class, d time.Duration) {
	m.waits.WithLabelValues(class.String()).Observe(d.Seconds())
}

// Describe is for prometheus.
func (m *queueMetrics) Describe(ch chan<- *prometheus.Desc) {
	m.waits.Describe(ch)
	ch <- m.depth
	ch <- m.longest
}

// Collect is for prometheus.
func (m *queueMetrics) Collect(ch chan<- prometheus.Metric) {
	m.waits.Collect(ch)
	q := m.queue.Load()
	if q == nil {
		return
	}
	for class, waiting := range q.Waiting() {
		label := fairqueue.Class(class).String()
		ch <- prometheus.MustNewConstMetric(m.depth, prometheus.GaugeValue, float64(waiting.Depth), label)
		ch <- prometheus.MustNewConstMetric(m.longest, prometheus.GaugeValue, waiting.Longest.Seconds(), label)
	}
}
