package engine

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// MoveRequest describes a change of a recorded node's id. If stack names have owners (ST-18), the
// caller must first claim the stack name in To.
type MoveRequest struct {
	// Place needs Secrets if the node holds a secret handle, or a field that refers to it does.
	Place    Place
	From, To string
	// Preview is the state that the move was decided on.
	Preview *state.Snapshot
	// Keep, if set, backs up the state before it is changed.
	Keep BackupFunc
}

// PreviewMove returns the move that MoveState would write, or the error of plan.NewMove. It takes no lock.
func PreviewMove(ctx context.Context, req MoveRequest) (*plan.Move, error) {
	return plan.NewMove(req.Preview, req.From, req.To, secretsForPlan(ctx, req.Place.Secrets))
}

// MoveState records a move in one write under the lock, and calls no provider. It returns a
// transient StateError if the state has changed since the preview, since From may now be another
// object.
func (e *Engine) MoveState(ctx context.Context, req MoveRequest) error {
	move, err := PreviewMove(ctx, req)
	if err != nil {
		return err
	}
	return e.underLock(ctx, req.Place, func(h *heldLock, current *state.Snapshot) error {
		if current.Serial != req.Preview.Serial {
			return model.Errorf(model.StateError, model.ClassTransient, "%s was written since the move was shown; nothing was moved, try again", req.Place.Label)
		}
		if req.Keep != nil {
			if err := req.Keep(ctx, current); err != nil {
				return err
			}
		}
		for _, row := range move.Batch.PutRows {
			row.Epoch, row.UpdatedAt = h.Fence().Epoch, e.Now()
		}
		return e.commitState(ctx, req.Place, h, move.Batch)
	})
}
