package apply

import (
	"context"
	"maps"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// task is the work on one node in one phase.
type task struct {
	*parts
	slot *graph.Slot
}

// node waits for a slot, runs work within NodeTimeout and emits the node's events.
func (t *task) node(c *plan.Change, work func(ctx context.Context, c *plan.Change) error) error {
	if !t.slot.Wait() {
		return nil
	}
	detail := map[string]any{}
	if c.StateOnly {
		detail["state_only"] = true
	}
	t.events.emit(Event{Phase: "node_start", NodeID: c.NodeID, Action: string(c.Action), Detail: detail})
	if err := t.timed(c, work); err != nil {
		return err
	}
	action := string(c.Action)
	t.ledger.note(func() {
		if taken := t.ledger.report.Downgraded[c.NodeID]; taken != "" {
			action, detail["planned"] = taken, string(c.Action)
		}
		if t.ledger.report.Postponed[c.NodeID] != "" {
			action, detail["planned"] = string(plan.Noop), string(c.Action)
		}
	})
	t.events.emit(Event{Phase: "node_finish", NodeID: c.NodeID, Action: action, Detail: detail})
	return nil
}

// timed waits for a slot, runs work within NodeTimeout and records a failure (EX-3, EX-32).
func (t *task) timed(c *plan.Change, work func(ctx context.Context, c *plan.Change) error) error {
	if !t.slot.Wait() {
		return nil
	}
	ctx, cancel := context.WithTimeoutCause(t.control.calls, t.NodeTimeout, errNodeTimeout)
	defer cancel()
	err := work(ctx, c)
	if err == nil {
		return nil
	}
	if t.destroyedEarly(c) {
		err = withDeletedHint(err, oldHalf(c))
	}
	return t.fail(c, err)
}

// fail records the failure of a node and emits its event.
func (t *task) fail(c *plan.Change, err error) error {
	e := *asError(err)
	if e.NodeID == "" {
		e.NodeID = c.NodeID
	}
	t.ledger.note(func() { t.ledger.failures = append(t.ledger.failures, &e) })
	detail := map[string]any{"error": e.Error()}
	maps.Copy(detail, e.Fault.Details())
	t.events.emit(Event{Phase: "node_fail", NodeID: c.NodeID, Action: string(c.Action), Detail: detail})
	return &e
}

// destroyedEarly reports whether the node's old half was destroyed in phase 0 and will not be
// restored, because rollback is off or because the failed create may have left an object in its
// place (EX-26).
func (t *task) destroyedEarly(c *plan.Change) bool {
	t.ledger.mu.Lock()
	defer t.ledger.mu.Unlock()
	return t.ledger.early[c.NodeID] != nil && (t.ledger.tried[c.NodeID] || t.plan.OnFailure != plan.OnFailureRollback)
}

// releaseSlot frees the slot before a node's last write, so that the next call does not wait for
// the store. A node with a large row keeps its slot, which bounds the memory of waiting writes.
func (t *task) releaseSlot(row *state.Row) {
	if !isLarge(row.Properties) && !isLarge(row.Outputs) {
		t.slot.Release()
	}
}
