package apply

import (
	"context"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// lookahead writes the write-ahead rows of new nodes while they wait for a slot, so that many rows
// share a commit and slots are spent only on provider calls.
//
// Only nodes without any record qualify. After a crash their rows say that a create may have been
// called, and the next plan creates them, as it would have anyway. The write before an update or
// delete marks a healthy resource as suspect, so it is made as late as possible.
type lookahead struct {
	resolving sync.Mutex // one at a time: the size of inputs is known only afterwards
	failed    sync.Once  // the failure of a shared commit is reported for one node only

	mu       sync.Mutex
	uncalled []string // written ahead, and then the run stopped
}

const (
	// maxLookahead is how many nodes may wait for a slot or for their confirmation.
	maxLookahead = 256
	// maxWaitingBytes bounds the memory of the inputs, and of the outputs, of such a node.
	maxWaitingBytes = 32 << 10
)

// lookaheadFor returns how many nodes a run may look ahead. Parallelism 1 is strictly sequential.
func lookaheadFor(parallelism int) int {
	if parallelism == 1 {
		return 0
	}
	return maxLookahead
}

func isLarge(values map[string]any) bool { return model.HeapSize(values) > maxWaitingBytes }

// create runs a planned create. Invalid inputs are reported when the node gets its slot; a failed
// write stops the run at once.
func (l *lookahead) create(t *task, c *plan.Change) error {
	inputs, row := l.prepare(t, c)
	if row == nil || t.sessions.occupied(t.control.stopped, row, inputs) {
		return t.node(c, t.create)
	}
	err := t.journal.writeAhead(row, nil)
	if err != nil {
		l.failed.Do(func() { err = t.fail(c, err) })
	}
	if err != nil || !t.slot.Wait() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.uncalled = append(l.uncalled, row.ID)
		return err
	}
	return t.node(c, func(ctx context.Context, c *plan.Change) error {
		err := t.caller.create(ctx, row, inputs, nil, t.journal.recentlyProved())
		return t.done(row, err, &t.ledger.report.Created, undo{kind: undoCreated, node: c.Desired})
	})
}

// prepare returns the node's inputs and row, or a nil row if the node does not qualify for the lookahead.
func (l *lookahead) prepare(t *task, c *plan.Change) (map[string]any, *state.Row) {
	if t.slot.Held() || sourceRow(t.plan.Snapshot, c.NodeID) != nil || isLarge(c.Desired.Properties) {
		return nil, nil
	}
	// After a crash it must be possible to find out whether the create was called. That rules out
	// untraceable types, and inputs with a secret that may be gone by the time the row is
	// destroyed.
	if schema := t.Schemas.Type(c.Desired.Type); schema == nil || schema.Untraceable || model.HoldsSecret(c.Desired.Properties) {
		return nil, nil
	}
	l.resolving.Lock()
	defer l.resolving.Unlock()
	if t.control.stopped.Err() != nil {
		return nil, nil
	}
	inputs, row, err := t.prepare(c)
	if err != nil || isLarge(inputs) {
		return nil, nil
	}
	return inputs, row
}

// withdraw deletes the write-ahead rows of nodes that never got a slot, and returns failure. If the
// state can no longer be written the rows stay, as after a crash.
func (l *lookahead) withdraw(j *journal, failure error) error {
	if len(l.uncalled) == 0 || j.control.loss() != nil || j.unwritable.Load() {
		return failure
	}
	return j.commitAfterFailure(failure, state.Batch{DeleteRows: l.uncalled})
}
