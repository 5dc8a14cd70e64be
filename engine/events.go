package engine

import (
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
)

// dispatcher delivers the events of one run to the engine's and the request's sinks. It serializes
// them, because lock renewals run concurrently with the work (EX-39). A panic in a sink is ignored.
type dispatcher struct {
	engine *Engine
	sinks  []func(apply.Event)
	mu     sync.Mutex
	lost   bool // lease.EventLost was delivered
}

func (e *Engine) newDispatcher(ofRequest func(apply.Event)) *dispatcher {
	sinks := []func(apply.Event){e.Events, ofRequest}
	return &dispatcher{engine: e, sinks: slices.DeleteFunc(sinks, func(sink func(apply.Event)) bool { return sink == nil })}
}

// events returns the event callback for a run, or nil if there are no sinks.
func (n *dispatcher) events() func(apply.Event) {
	if len(n.sinks) == 0 {
		return nil
	}
	return n.emit
}

func (n *dispatcher) emit(event apply.Event) {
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

// emitLock emits an event about the lock.
func (n *dispatcher) emitLock(handle lease.Handle, phase string, detail map[string]any) {
	if len(n.sinks) == 0 {
		return
	}
	n.emit(apply.Event{RunID: handle.Fence().Holder, At: n.engine.Now(), Phase: phase, Detail: detail})
}

// watchRenewals emits an event for each renewal, if handle implements lease.Observable.
func (n *dispatcher) watchRenewals(handle lease.Handle) {
	observed, ok := handle.(lease.Observable)
	if !ok || len(n.sinks) == 0 {
		return
	}
	owner := handle.Fence().Holder
	observed.Observe(func(r lease.Renewal) {
		detail := map[string]any{"owner": owner}
		if r.Err != nil {
			detail["error"] = r.Err.Error()
		}
		n.emitLock(handle, lease.EventRenew, detail)
	})
}
