package apply

import (
	"maps"
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// ledger is what the nodes of a run have done so far, for later phases, the saga and the
// report. While nodes are at work it is changed through note alone.
type ledger struct {
	mu       sync.Mutex
	report   *Report
	gone     map[string]bool                  // deletes that are done, by change id
	early    map[string]*state.Row            // replaces whose old half went in phase 0, with the row that is written ahead
	old      map[string]*state.PendingDestroy // old halves that this run's replaces left to the clean-up
	cleaned  map[string]bool                  // of these, those that are gone
	reported map[string]bool                  // of these, those that the report names
	tried    map[string]bool                  // nodes whose create may have made something
	undos    []undo                           // in order of completion
	failures []*model.Error
}

func newLedger(p *plan.Plan) *ledger {
	l := &ledger{
		report: NewReport(), early: map[string]*state.Row{}, old: map[string]*state.PendingDestroy{},
		gone: map[string]bool{}, cleaned: map[string]bool{}, reported: map[string]bool{}, tried: map[string]bool{},
	}
	maps.Copy(l.report.Orphaned, p.Leaks)
	return l
}

// withLateWrites is a failure that names what may have been written after the lock was lost.
func (l *ledger) withLateWrites(failure error) error {
	if failure == nil || len(l.report.Late) == 0 {
		return failure
	}
	slices.Sort(l.report.Late)
	e := withHint(failure, model.Listed(l.report.Late, ", ")+" may have been written late, over what another run made; "+model.AdviceRefresh)
	e.Nodes = slices.Clone(l.report.Late)
	return e
}

// orphaned names the old halves that are left when a run ends early (EX-35, X-37).
func (l *ledger) orphaned(failure error) error {
	if failure == nil {
		return nil
	}
	l.note(func() {
		for id := range l.old {
			if !l.cleaned[id] && !l.reported[id] {
				l.report.orphan(id, "its old half is left; it is recorded, and the next plan deletes it")
			}
		}
	})
	return failure
}

// deletes reports whether a change still is to be deleted: each is at most once (EX-17).
func (l *ledger) deletes(c *plan.Change) bool {
	return c.Action == plan.Delete && !l.gone[c.NodeID]
}

// note changes what is shared between nodes.
func (l *ledger) note(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
}
