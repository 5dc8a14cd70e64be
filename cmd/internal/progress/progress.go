// Package progress shows how far a run is, from its events.
//
// It must not know where the events come from.
package progress

import (
	"fmt"
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// clearLine moves the cursor to the start of the line and erases it.
const clearLine = "\r\x1b[K"

// Line is a status line that is redrawn on every event. It prints nothing unless its screen is
// a terminal. It is safe for concurrent use.
type Line struct {
	screen terminal.Screen

	mu      sync.Mutex
	planned int // 0 during a rollback
	done    int
	running []apply.Event // the start of each unfinished node, oldest first
	waiting []apply.Event // the latest progress of each unfinished node, oldest first
}

// New returns a Line for a run with the given number of changes.
func New(s terminal.Screen, planned int) *Line { return &Line{screen: s, planned: planned} }

// Handle redraws the line for an event, and erases it when the run ends.
func (l *Line) Handle(e apply.Event) {
	if l.screen.Width == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	sameNode := func(other apply.Event) bool { return other.NodeID == e.NodeID }
	switch e.Phase {
	case "node_start":
		l.running = append(l.running, e)
	case apply.EventProgress:
		l.waiting = append(slices.DeleteFunc(l.waiting, sameNode), e)
	case "node_finish", "node_fail", "rollback_node":
		l.done++
		l.running, l.waiting = slices.DeleteFunc(l.running, sameNode), slices.DeleteFunc(l.waiting, sameNode)
	case "rollback_start":
		l.planned, l.done, l.waiting = 0, 0, nil
	case "run_finish":
		fmt.Fprint(l.screen, clearLine)
		return
	default:
		return
	}
	fmt.Fprint(l.screen, clearLine+safetext.Clip(l.text(), l.screen.Width-1))
}

// text prefers a node that waits to one that just started: it explains why the run takes long.
func (l *Line) text() string {
	text := fmt.Sprintf("%d/%d done", l.done, l.planned)
	if l.planned == 0 {
		text = fmt.Sprintf("%d rolled back", l.done)
	}
	if n := len(l.waiting); n > 0 {
		latest := l.waiting[n-1]
		return text + ", " + safetext.Name(fmt.Sprint(model.ShortID(latest.NodeID), ": ", latest.Detail["message"]))
	}
	if n := len(l.running); n > 0 {
		return text + fmt.Sprintf(", %d at work: %s", n, safetext.Name(model.ShortID(l.running[n-1].NodeID)))
	}
	return text
}
