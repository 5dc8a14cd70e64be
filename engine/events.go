package engine

import (
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
)

// dispatcher tells the engine's and the request's sink of one run, one event at a time: a lock is renewed
// beside the work (EX-39). A sink that fails breaks nothing.
type dispatcher struct {
	engine *Engine
	sinks  []func(apply.Event)
	mu     sync.Mutex
	lost   bool // the loss of the lock was told
}

func (e *Engine) newDispatcher(ofRequest func(apply.Event)) *dispatcher {
	sinks := []func(apply.Event){e.Events, ofRequest}
	return &dispatcher{engine: e, sinks: slices.DeleteFunc(sinks, func(sink func(apply.Event)) bool { return sink == nil })}
}

// events is the sink of a run, nil when nobody listens.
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

// emitLock tells of a lock.
func (n *dispatcher) emitLock(handle lease.Handle, phase string, detail map[string]any) {
	if len(n.sinks) == 0 {
		return
	}
	n.emit(apply.Event{RunID: handle.Fence().Holder, At: n.engine.Now(), Phase: phase, Detail: detail})
}

// watchRenewals tells of every renewal of a lock that tells of them itself.
func (n *dispatcher) watchRenewals(handle lease.Handle) {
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
		n.emitLock(handle, lease.EventRenew, detail)
	})
}
