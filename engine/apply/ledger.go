package apply

import (
	"maps"
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// ledger records what a run has done so far, for later phases, the rollback and the report. While
// nodes are running it must be modified only through note.
type ledger struct {
	mu       sync.Mutex
	report   *Report
	gone     map[string]bool                  // deletes that are done, by change id
	early    map[string]*state.Row            // write-ahead rows of the replaces whose old half phase 0 destroyed
	old      map[string]*state.PendingDestroy // old halves that this run's replaces left to the clean-up
	cleaned  map[string]bool                  // entries of old that were destroyed
	reported map[string]bool                  // entries of old that are already reported as orphaned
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

// withLateWrites adds to failure the nodes that may have been changed after the lock was lost.
func (l *ledger) withLateWrites(failure error) error {
	if failure == nil || len(l.report.Late) == 0 {
		return failure
	}
	slices.Sort(l.report.Late)
	e := withHint(failure, model.Listed(l.report.Late, ", ")+" may have been written late, over what another run made; "+model.AdviceRefresh)
	e.Nodes = slices.Clone(l.report.Late)
	return e
}

// orphaned reports the remaining old halves as orphaned if failure is not nil, and returns failure
// (EX-35, X-37).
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

// deletes reports whether c is a delete that has not run yet. Each delete runs at most once (EX-17).
func (l *ledger) deletes(c *plan.Change) bool {
	return c.Action == plan.Delete && !l.gone[c.NodeID]
}

// note calls change with the ledger locked.
func (l *ledger) note(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
}
