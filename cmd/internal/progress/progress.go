// Package progress shows how far a run is, from its events.
//
// It must not know where the events come from.
package progress

import (
	"fmt"
	"sync"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Line is a line on a terminal that says how far a run is; elsewhere it is nothing. It is
// told from several goroutines.
type Line struct {
	screen  terminal.Screen
	planned int

	mu      sync.Mutex
	done    int
	running []string // the latest last
}

// New returns a Line for a run with the given number of changes.
func New(s terminal.Screen, planned int) *Line { return &Line{screen: s, planned: planned} }

// Handle takes an event of the run.
func (l *Line) Handle(e apply.Event) {
	if l.screen.Width == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	switch e.Phase {
	case "node_start":
		l.running = append(l.running, e.NodeID)
	case "node_finish", "node_fail", "rollback_node":
		l.done++
		for i, id := range l.running {
			if id == e.NodeID {
				l.running = append(l.running[:i], l.running[i+1:]...)
				break
			}
		}
	case apply.EventProgress: // shown until the next event
	case "rollback_start":
		l.planned, l.done = 0, 0
	case "run_finish":
		fmt.Fprint(l.screen, "\r\x1b[K")
		return
	default:
		return
	}
	line := fmt.Sprintf("%d/%d done", l.done, l.planned)
	if l.planned == 0 {
		line = fmt.Sprintf("%d rolled back", l.done)
	}
	if e.Phase == apply.EventProgress {
		line += ", " + safetext.Name(fmt.Sprint(model.ShortID(e.NodeID), ": ", e.Detail["message"]))
	} else if n := len(l.running); n > 0 {
		line += fmt.Sprintf(", %d at work: %s", n, safetext.Name(model.ShortID(l.running[n-1])))
	}
	fmt.Fprint(l.screen, "\r\x1b[K"+safetext.Clip(line, l.screen.Width-1))
}
