package main

import (
	"fmt"
	"sync"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// progress is a line on a terminal that says how far a run is; elsewhere it is nothing. It is
// told from several goroutines.
type progress struct {
	terminal.Screen
	planned int

	mu     sync.Mutex
	done   int
	atWork []string // the latest last
}

// newProgress shows on a screen how far a run of the plan is.
func newProgress(s terminal.Screen, p *plan.Plan) *progress {
	b := &progress{Screen: s}
	for i := range p.Changes {
		if p.Changes[i].Pending() {
			b.planned++
		}
	}
	return b
}

// tell takes an event of the run.
func (b *progress) tell(e apply.Event) {
	if b.Width == 0 {
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch e.Phase {
	case "node_start":
		b.atWork = append(b.atWork, e.NodeID)
	case "node_finish", "node_fail", "rollback_node":
		b.done++
		for i, id := range b.atWork {
			if id == e.NodeID {
				b.atWork = append(b.atWork[:i], b.atWork[i+1:]...)
				break
			}
		}
	case apply.EventProgress: // shown until the next event
	case "rollback_start":
		b.planned, b.done = 0, 0
	case "run_finish":
		fmt.Fprint(b, "\r\x1b[K")
		return
	default:
		return
	}
	line := fmt.Sprintf("%d/%d done", b.done, b.planned)
	if b.planned == 0 {
		line = fmt.Sprintf("%d rolled back", b.done)
	}
	if e.Phase == apply.EventProgress {
		line += ", " + safetext.Name(fmt.Sprint(model.ShortID(e.NodeID), ": ", e.Detail["message"]))
	} else if n := len(b.atWork); n > 0 {
		line += fmt.Sprintf(", %d at work: %s", n, safetext.Name(model.ShortID(b.atWork[n-1])))
	}
	fmt.Fprint(b, "\r\x1b[K"+safetext.Clip(line, b.Width-1))
}
