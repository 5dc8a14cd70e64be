package apply

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// saga undoes a run that failed, one step at a time, after every node has returned.
type saga struct {
	*parts
	restored map[string]map[string]any // outputs of the nodes that the rollback recreated
	remade   map[string]bool           // whether those outputs differ from the recorded ones
}

func newSaga(p *parts) *saga {
	return &saga{parts: p, restored: map[string]map[string]any{}, remade: map[string]bool{}}
}

// rollback undoes phases 0 and 1 in reverse order and returns failure with any rollback errors
// attached (EX-23, EX-24, EX-31). It is skipped if the lock is lost or the run is handed over; see
// skipReason. Cancelling ctx does not stop it.
func (s *saga) rollback(ctx context.Context, failure error) error {
	if s.plan.OnFailure != plan.OnFailureRollback {
		return failure
	}
	if reason := s.skipReason(ctx, failure); reason != "" {
		s.ledger.report.RollbackSkipped = &reason
		s.events.emit(Event{Phase: "rollback_skipped", Detail: map[string]any{"reason": reason}})
		return s.withLockLoss(failure)
	}
	undos := slices.Clone(s.ledger.undos)
	slices.Reverse(undos)
	if len(undos) > 0 {
		ids := make([]string, len(undos))
		for i, u := range undos {
			ids[i] = u.id
		}
		s.events.emit(Event{Phase: "rollback_start", Detail: map[string]any{"nodes": ids}})
	}
	var failures []*model.Error
	for i, u := range undos {
		if reason := s.abortReason(); reason != "" {
			s.notAttempted(undos[i:], reason)
			break
		}
		if err := s.undoAndReport(u); err != nil {
			failures = append(failures, err)
		}
	}
	return s.finalError(failure, failures)
}

// errNotRetained is wrapped by the error of a run whose Retain hook failed.
var errNotRetained = errors.New("there is no memory for what they take")

// skipReason returns why the rollback must not start, or "".
func (s *saga) skipReason(ctx context.Context, failure error) string {
	if errors.Is(context.Cause(ctx), ErrHandOver) {
		return "the run was handed over to another process, which goes on from what is recorded"
	}
	if errors.Is(failure, errNotRetained) {
		return "there was no memory for what the resources gave: nothing failed, so that nothing was undone; plan again to do the rest"
	}
	if s.control.check() != nil || s.control.loss() != nil {
		return "the lock was lost: nothing was undone, and what the run made stays; " + model.AdviceRefresh
	}
	if errors.Is(failure, state.ErrUnavailable) {
		return "the state store is unavailable: what an undo did could not be recorded; plan again once it is back"
	}
	if s.abortReason() != "" {
		return "the state cannot be written: what an undo did could not be recorded; plan again once it can be"
	}
	return ""
}

// withLockLoss makes a lost lock the primary error, with failure attached. If the lock is held it
// returns failure.
func (s *saga) withLockLoss(failure error) error {
	lost := s.control.loss()
	if lost == nil || model.IsKind(failure, model.LeaseLostError) || model.IsKind(failure, model.FencedWriteError) {
		return failure
	}
	return grouped(asError(lost), []*model.Error{asError(failure)})
}

// abortReason returns why a running rollback must stop, or "".
func (s *saga) abortReason() string {
	switch {
	case s.control.loss() != nil:
		return "the lock was lost during the rollback"
	case s.journal.unwritable.Load():
		return "the state could not be written during the rollback"
	}
	return ""
}

func (s *saga) notAttempted(undos []undo, reason string) {
	for _, u := range undos {
		s.ledger.note(func() { s.ledger.report.RollbackFailed[u.id] = "not attempted: " + reason })
	}
}

// undoAndReport runs one undo and reports the result. Only the node timeout or a lost lock cancels
// its calls (EX-30).
func (s *saga) undoAndReport(u undo) *model.Error {
	s.ledger.note(func() {
		if !slices.Contains(s.ledger.report.RolledBack, u.id) {
			s.ledger.report.RolledBack = append(s.ledger.report.RolledBack, u.id)
		}
	})
	ctx, cancel := context.WithTimeoutCause(s.control.writes, s.NodeTimeout, errNodeTimeout)
	defer cancel()
	err := s.undo(ctx, u)
	detail := map[string]any{"undone": err == nil}
	if err != nil {
		detail["error"] = err.Error()
	}
	if s.remade[u.id] {
		detail["remade"] = true // with other outputs than before
	}
	s.events.emit(Event{Phase: "rollback_node", NodeID: u.id, Detail: detail})
	if err == nil {
		return nil
	}
	s.ledger.note(func() { s.ledger.report.RollbackFailed[u.id] = err.Error() })
	e := model.Errorf(model.RollbackError, model.ClassOf(err), "%s was not rolled back: %w", u.id, err)
	e.NodeID, e.Op = u.id, "rollback"
	return e
}

// finalError returns failure with the rollback's errors attached. They never replace it as the
// primary error.
func (s *saga) finalError(failure error, failures []*model.Error) error {
	e := *asError(failure)
	if e.Kind == model.InterruptedRunError && e.NodeID == "" {
		e.Message = "the run was interrupted and what it had done was rolled back; plan again to see what is left"
	}
	if len(failures) > 0 && e.Kind == model.InterruptedRunError && e.NodeID == "" {
		e.Message = "the run was interrupted, and not all that it had done could be rolled back; " + model.AdviceRefresh
	}
	e.AlsoFailed = slices.Concat(e.AlsoFailed, failures)
	maps.DeleteFunc(s.remade, func(_ string, other bool) bool { return !other })
	if remade := slices.Sorted(maps.Keys(s.remade)); len(remade) > 0 {
		return withHint(&e, "the rollback made "+model.Listed(remade, ", ")+" anew, with other outputs than before; the next apply records what is made from them")
	}
	return &e
}

// poison marks a node's row before its undo, so that the next plan notices a rollback that crashed
// halfway (EX-25). If the undo deletes the object, the row is also marked unconfirmed. proved
// reports whether the write verified the fence.
func (s *saga) poison(u undo) (proved bool, err error) {
	row := s.journal.row(u.id)
	if row == nil {
		return notWrittenAhead, nil
	}
	marked := *row
	marked.UpdatedAt = s.Now()
	if row.Status == state.StatusCreated { // an unconfirmed row is planned anyway
		marked.InputHash = ""
	}
	if u.kind == undoCreated || u.kind == undoReplacedFirst {
		marked = *s.journal.markDeleting(u.made) // its row may not have been confirmed
	}
	err = s.journal.ahead(state.Batch{PutRows: []*state.Row{&marked}})
	if err == nil {
		return writtenAhead, nil
	}
	if s.abortReason() != "" {
		return notWrittenAhead, err
	}
	s.ledger.note(func() { s.ledger.report.PoisonFailed[u.id] = err.Error() })
	return notWrittenAhead, nil // the undo goes on (EX-29)
}

// staleDependents returns poisoned copies of the rows that depend on a node which the rollback
// recreated with different outputs. They were rolled back earlier, against the old outputs (EX-27).
// They must be written together with the node's row: afterwards, a plan would notice only those
// that read a changed output.
func (s *saga) staleDependents(id string) []*state.Row {
	seen := map[string]bool{id: true}
	var stale []*state.Row
	rows := s.journal.dependents()
	for frontier := []string{id}; len(frontier) > 0; {
		up := frontier[len(frontier)-1]
		frontier = frontier[:len(frontier)-1]
		for _, row := range rows[up] {
			if seen[row.ID] {
				continue
			}
			seen[row.ID] = true
			frontier = append(frontier, row.ID)
			if row.Status != state.StatusCreated {
				continue // the next plan creates it anyway, with its recorded attempt
			}
			marked := *row
			marked.InputHash, marked.UpdatedAt = "", s.Now()
			stale = append(stale, &marked)
		}
	}
	return stale
}

// sameOutputs reports whether a recreated node has the outputs recorded in prior.
func (s *saga) sameOutputs(prior *state.Row, outputs map[string]any) bool {
	was, err := s.Secrets.plainOutputs(prior)
	return err == nil && ir.Equal(was, outputs)
}
