package engine

import (
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
)

// narrator tells the engine's and the request's sink of one run, one event at a time: a lock is renewed
// beside the work (EX-39). A sink that fails breaks nothing.
type narrator struct {
	engine *Engine
	sinks  []func(apply.Event)
	mu     sync.Mutex
	lost   bool // the loss of the lock was told
}

func (e *Engine) narrator(ofRequest func(apply.Event)) *narrator {
	sinks := []func(apply.Event){e.Events, ofRequest}
	return &narrator{engine: e, sinks: slices.DeleteFunc(sinks, func(sink func(apply.Event)) bool { return sink == nil })}
}

// events is the sink of a run, nil when nobody listens.
func (n *narrator) events() func(apply.Event) {
	if len(n.sinks) == 0 {
		return nil
	}
	return n.tell
}

func (n *narrator) tell(event apply.Event) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if event.Phase == lease.EventLost {
		if n.lost {
			return
		}
		n.lost = true
	}
	for _, sink := range n.sinks {
		deliver(sink, event)
	}
}

func deliver(sink func(apply.Event), event apply.Event) {
	defer func() { _ = recover() }()
	sink(event)
}

// ofLock tells of a lock.
func (n *narrator) ofLock(handle lease.Handle, phase string, detail map[string]any) {
	if len(n.sinks) == 0 {
		return
	}
	n.tell(apply.Event{RunID: handle.Fence().Holder, At: n.engine.Now(), Phase: phase, Detail: detail})
}

// ofRenewals tells of every renewal of a lock that tells of them itself.
func (n *narrator) ofRenewals(handle lease.Handle) {
	observed, ok := handle.(lease.Observed)
	if !ok || len(n.sinks) == 0 {
		return
	}
	owner := handle.Fence().Holder
	observed.Observe(func(r lease.Renewal) {
		detail := map[string]any{"owner": owner}
		if r.Err != nil {
			detail["error"] = r.Err.Error()
		}
		n.ofLock(handle, lease.EventRenew, detail)
	})
}
