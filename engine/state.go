package engine

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// BackupFunc saves a backup that was taken under the lock. An error aborts the operation before
// anything is written.
type BackupFunc func(ctx context.Context, s *state.Snapshot) error

// RecordedNode summarizes a row for ListState (RF-21).
type RecordedNode struct {
	ID, Type, Provider, Status string
	Drifted                    bool // the row is poisoned, so the next plan cannot skip it
	Dependencies               []string
}

// ListState lists the rows and the old halves of unfinished replaces, by id.
func ListState(s *state.Snapshot) []RecordedNode {
	rows := allRows(s)
	list := make([]RecordedNode, 0, len(rows))
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		r := rows[id]
		list = append(list, RecordedNode{ID: id, Type: r.Type, Provider: r.Provider, Status: r.Status, Drifted: r.InputHash == "", Dependencies: r.Dependencies})
	}
	return list
}

// ShowState returns one row, without decrypting its outputs.
func ShowState(s *state.Snapshot, id string) (*state.Row, error) {
	if row := allRows(s)[id]; row != nil {
		return row, nil
	}
	return nil, unknownNodes([]string{id})
}

// allRows returns the rows and the old halves of unfinished replaces, under the ids that plans show.
func allRows(s *state.Snapshot) map[string]*state.Row {
	rows := maps.Clone(s.Rows)
	if rows == nil {
		rows = map[string]*state.Row{}
	}
	for id, entry := range s.Pending {
		rows[id+state.ReplacedSuffix] = entry.Row
	}
	return rows
}

func unknownNodes(ids []string) error {
	e := model.Errorf(model.StateError, model.ClassUser, "the state has no %s", quoted(ids))
	e.Hint = "`atlantide state list` shows what it has"
	return e
}

func quoted(ids []string) string {
	shown := make([]string, len(ids))
	for i, id := range ids {
		shown[i] = fmt.Sprintf("%+.200q", id)
	}
	return model.Listed(shown, ", ")
}

// RemovableState returns the rows that RemoveState would remove. It returns an error that lists the
// unknown ids or, unless force is set, those with prevent_destroy (RF-22).
func RemovableState(s *state.Snapshot, ids []string, force bool) ([]*state.Row, error) {
	rows := allRows(s)
	var found []*state.Row
	var unknown, guarded []string
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) {
		switch row := rows[id]; {
		case row == nil:
			unknown = append(unknown, id)
		case row.PreventDestroy && !force:
			guarded = append(guarded, id)
		default:
			found = append(found, row)
		}
	}
	if len(unknown) > 0 {
		return nil, unknownNodes(unknown)
	}
	if len(guarded) > 0 {
		e := model.Errorf(model.StateError, model.ClassUser, "%s must not be destroyed (prevent_destroy), and forgetting it would leave it unguarded", quoted(guarded))
		e.Hint = "--force forgets it all the same"
		return nil, e
	}
	return found, nil
}

// RemoveState removes rows without calling a provider. The resources remain, and a later apply
// would try to create them again. preview is the state that the user was shown. If keep is set, it
// receives a backup first, and the removal fails if rows were added since preview (RF-22).
func (e *Engine) RemoveState(ctx context.Context, at Place, preview *state.Snapshot, ids []string, force bool, keep BackupFunc) error {
	if _, err := RemovableState(preview, ids, force); err != nil {
		return err
	}
	return e.underLock(ctx, at, func(h *heldLock, current *state.Snapshot) error {
		if _, err := RemovableState(current, ids, force); err != nil {
			return err
		}
		if keep != nil {
			if err := refuseNewRows(at, preview, current); err != nil {
				return err
			}
			if err := keep(ctx, current); err != nil {
				return err
			}
		}
		var batch state.Batch
		for _, id := range ids {
			if base, isOld := strings.CutSuffix(id, state.ReplacedSuffix); isOld && current.Rows[id] == nil {
				batch.DeletePending = append(batch.DeletePending, base)
			} else {
				batch.DeleteRows = append(batch.DeleteRows, id)
			}
		}
		return e.commitState(ctx, at, h, batch)
	})
}

// refuseNewRows returns an error if now has rows that before lacks.
func refuseNewRows(at Place, before, now *state.Snapshot) error {
	had := allRows(before)
	var gained []string
	for id := range allRows(now) {
		if had[id] == nil {
			gained = append(gained, id)
		}
	}
	if len(gained) == 0 {
		return nil
	}
	slices.Sort(gained)
	return model.Errorf(model.StateError, model.ClassTransient, "%s gained %s while it was waited for; nothing was done, try again", at.Label, quoted(gained))
}

// commitState writes under the lock, unless it was lost meanwhile.
func (e *Engine) commitState(ctx context.Context, at Place, h *heldLock, batch state.Batch) error {
	if err := h.Check(); err != nil {
		return err
	}
	return h.fenced(at.Store.Commit(ctx, at.Partition, h.Fence(), batch))
}

// HoldSelection selects locks: all, those of an owner, or those that cover given nodes.
type HoldSelection struct {
	All   bool
	Owner string
	Nodes []string
}

// SelectHolds returns the holds that match. An empty selection returns none; any other selection
// without a match is an error (RF-26).
func SelectHolds(holds []state.Hold, by HoldSelection) ([]state.Hold, error) {
	if !by.All && by.Owner == "" && len(by.Nodes) == 0 {
		return nil, nil
	}
	var selected []state.Hold
	for _, h := range holds {
		ofNode := slices.Contains(by.Nodes, h.Node) || h.Node == "" && len(by.Nodes) > 0
		if by.All || by.Owner != "" && h.Holder == by.Owner || ofNode {
			selected = append(selected, h)
		}
	}
	if len(selected) == 0 {
		return nil, model.Errorf(model.LockError, model.ClassUser, "no lock of the state is meant by that; `atlantide state unlock` lists them")
	}
	return selected, nil
}

// BreakHolds breaks the locks of the selected holders, leaving any newer holder alone, and returns
// how many of the selected holds it removed. A run whose lock is broken can no longer write.
func BreakHolds(ctx context.Context, locks state.Locks, partition string, selected []state.Hold) (broken int, err error) {
	held := map[string]int{}
	for _, h := range selected {
		held[h.Holder]++
	}
	for _, holder := range slices.Sorted(maps.Keys(held)) {
		was, err := locks.BreakLock(ctx, partition, holder)
		if err != nil {
			return broken, err
		}
		if was {
			broken += held[holder]
		}
	}
	return broken, nil
}

// StateChecker is a store with health checks.
type StateChecker interface {
	Checks(ctx context.Context) []state.Check
}

// CheckState runs the store's health checks and reports whether none failed (RF-27). further holds
// the results of other checks, such as those of secrets.
func CheckState(ctx context.Context, store StateChecker, further ...state.Check) (checks []state.Check, ok bool) {
	checks = append(store.Checks(ctx), further...)
	failed := slices.ContainsFunc(checks, func(c state.Check) bool { return c.Status == state.CheckFail })
	return checks, !failed
}
