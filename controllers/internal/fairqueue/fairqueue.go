// Package fairqueue is a work queue that keeps one tenant's load from delaying the others:
//
//   - a tenant (a namespace) that has a worker never takes the last free one (mayTake);
//   - user changes come before background work (Class), and tenants with work of the same
//     class take turns (tenants.go);
//   - nothing starves: every few picks go to the longest waiter (tenants.go).
//
// Otherwise it behaves like any workqueue: items are deduplicated, processed by one worker at a time,
// and requeued if they were added meanwhile. An item that is added several times keeps the highest
// class and the earliest time (queue.go, delayed.go).
//
// Gate is a semaphore with the same sharing rule. The package must never know what is reconciled.
package fairqueue

// Class is the urgency of an item. Lower values are served first.
type Class int

// The classes.
const (
	Edit    Class = iota // a user changed the object
	Request              // a user requested a reconcile of an unchanged object
	Retry                // background work: retries, polls, resyncs, the initial list
	classes
)

// priorities maps classes to controller-runtime's priorities, where the default is 0 and unchanged
// objects of the initial list have -100.
var priorities = [classes]int{Edit: 0, Request: -50, Retry: -100}

// Priority of a class, for an add or a result.
func (c Class) Priority() int { return priorities[c] }

func (c Class) String() string { return [classes]string{"edit", "request", "retry"}[c] }

// classOf returns the class of a priority, rounding to the less urgent one.
func classOf(priority int) Class {
	for c := range classes {
		if priority >= priorities[c] {
			return c
		}
	}
	return Retry
}

// mayTake reports whether a tenant may take one more unit of a resource. It may take the last free unit
// only if it holds none.
func mayTake(held, free int) bool { return free > 1 || free == 1 && held == 0 }
