package apply

import (
	"sync"
	"time"
)

// Event reports a step of a run (EX-39).
type Event struct {
	RunID string // the holder of the lock
	At    time.Time
	// Phase is run_start, run_finish, node_start, node_progress, node_finish, node_fail, rollback_start,
	// rollback_node, rollback_skipped, late_write, lease_acquire, lease_renew, lease_lost or
	// lease_release (a failed one).
	Phase  string
	NodeID string
	Action string
	Detail map[string]any
}

// EventLate is the phase of an event about a call that may have come after the loss of the
// lock.
const EventLate = "late_write"

// EventProgress is the phase of an event whose "message" says what a call is waiting for.
const EventProgress = "node_progress"

// emitter delivers the events of a run to its sink, one at a time and with secrets removed.
type emitter struct {
	*Run
	mu sync.Mutex
}

// emit delivers e. A panic in the sink is ignored.
func (em *emitter) emit(e Event) {
	if em.Events == nil {
		return
	}
	e.RunID, e.At, e.Detail = em.Lease.Fence().Holder, em.Now(), em.Secrets.scrubbedDetail(e.Detail)
	em.mu.Lock()
	defer em.mu.Unlock()
	defer func() { _ = recover() }()
	em.Events(e)
}
