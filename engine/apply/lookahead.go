package apply

import (
	"context"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// lookahead writes the rows of new nodes while those still wait for a slot, so that many share
// a commit and a slot is spent on the provider alone.
//
// Only a node without any record qualifies: if the process dies, its row says that a create may
// have been called, and the next plan creates it as it would have anyway. The mark that precedes
// an update or a delete casts doubt on a healthy resource, and is written at the last moment.
type lookahead struct {
	resolving sync.Mutex // one at a time: the size of inputs is known only afterwards
	failed    sync.Once  // a commit that many nodes share is reported for one

	mu       sync.Mutex
	uncalled []string // written ahead, and then the run stopped
}

const (
	// maxLookahead is how many nodes may wait for a slot or for their confirmation.
	maxLookahead = 256
	// maxWaitingBytes bounds the memory of the inputs, and of the outputs, of such a node.
	maxWaitingBytes = 32 << 10
)

// lookaheadFor is the lookahead of a run. Parallelism 1 means strictly one step after the other.
func lookaheadFor(parallelism int) int {
	if parallelism == 1 {
		return 0
	}
	return maxLookahead
}

func isLarge(values map[string]any) bool { return model.HeapSize(values) > maxWaitingBytes }

// create runs a planned create. Inputs that are wrong are reported when it is the node's turn; a
// write that fails stops the run at once.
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

// prepare gives the inputs and the row of a node that is to be written ahead of its slot; no row
// for one that is not.
func (l *lookahead) prepare(t *task, c *plan.Change) (map[string]any, *state.Row) {
	if t.slot.Held() || sourceRow(t.plan.Snapshot, c.NodeID) != nil || isLarge(c.Desired.Properties) {
		return nil, nil
	}
	// What a crash leaves must be easy to tell from a create that was called. It is not for an
	// untraceable type, nor by inputs whose secret may be gone when the row is destroyed.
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

// withdraw deletes the rows of nodes that never had their turn, and returns the failure that
// stopped the run. Where nothing can be written any more they stay, as after a crash.
func (l *lookahead) withdraw(j *journal, failure error) error {
	if len(l.uncalled) == 0 || j.control.loss() != nil || j.unwritable.Load() {
		return failure
	}
	return j.commitAfterFailure(failure, state.Batch{DeleteRows: l.uncalled})
}
