package stack

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/retry"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func ownerOf(p *state.Partition) (types.NamespacedName, types.UID) {
	return types.NamespacedName{Namespace: p.Namespace, Name: p.Name}, types.UID(p.OwnerUID)
}

// ownerExists asks the API server, not the cache, whether a partition's Stack exists. A negative
// answer is final, because UIDs are never renamed or reused.
func (r *Reconciler) ownerExists(ctx context.Context, p *state.Partition) (bool, error) {
	key, uid := ownerOf(p)
	stack := &v1alpha1.Stack{}
	err := r.Live.Get(ctx, key, stack)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, model.Errorf(model.AtlantideError, model.ClassTransient, "cannot look for Stack '%s': %w", p.Name, err)
	}
	return stack.UID == uid, nil
}

// endIfOwnerGone ends a partition whose Stack no longer exists, and reports whether the partition is
// ended. A run in progress is stopped and its lock awaited; ending the partition fences any late
// writes. The stack names are released and the state is kept.
func (r *Reconciler) endIfOwnerGone(ctx context.Context, p *state.Partition) (bool, error) {
	if p.Ended != "" {
		return true, nil
	}
	if there, err := r.ownerExists(ctx, p); there || err != nil {
		return false, err
	}
	key, uid := ownerOf(p)
	r.stopRun(key, uid)
	if err := r.Leases.Delete(ctx, key, p.ID); err != nil {
		return false, err
	}
	// Read again now that the lock is free, to see the run's last writes.
	now, err := r.Store.Partition(ctx, p.ID)
	if err != nil || now == nil {
		return err == nil, err
	}
	if now.Ended != "" || now.OwnerUID != p.OwnerUID { // somebody ended it in between, and it may be adopted already
		*p = *now
		return p.Ended != "", nil
	}
	why := state.EndedVanished
	if now.Resources == 0 {
		why = state.EndedDestroyed // there is nothing to be lost
	}
	ended, err := r.Store.DeletePartition(ctx, p.ID, now.Serial, why)
	if err != nil {
		return false, err
	}
	if !ended {
		return false, model.Errorf(model.LockError, model.ClassTransient, "partition %s of Stack '%s', which is gone, was written just now; it is tried again", p.ID, p.Name)
	}
	p.Ended, p.Serial, p.Resources = why, now.Serial+1, now.Resources
	if why == state.EndedVanished {
		r.Metrics.Orphaned.Add(float64(now.Resources))
	}
	ctrl.LoggerFrom(ctx).Info("a Stack is gone without its finalizer; its names are free and its record is kept",
		"stack", key, "partition", p.ID, "resources", now.Resources)
	return true, nil
}

// reconcileNotFound ends the live partitions of a Stack that no longer exists.
func (r *Reconciler) reconcileNotFound(ctx context.Context, key types.NamespacedName) (ctrl.Result, error) {
	named, err := r.Store.PartitionsNamed(ctx, key.Namespace, key.Name)
	for i := range named {
		_, e := r.endIfOwnerGone(ctx, &named[i])
		err = errors.Join(err, e)
	}
	if err != nil && ctx.Err() == nil {
		ctrl.LoggerFrom(ctx).Info("what a Stack left that is gone is looked at again", "error", err.Error())
		return ctrl.Result{RequeueAfter: r.Jitter(retry.PollDelay)}, nil
	}
	return ctrl.Result{}, nil
}

// maxVanished bounds how many partitions of vanished Stacks one reconcile ends to free their names.
const maxVanished = 16

// claimNames claims the in-config stack names of a configuration. A name that belongs to a
// Stack that does not exist any more is free.
func (r *Reconciler) claimNames(ctx context.Context, sc *scope, names []string) error {
	for tries := 0; ; tries++ {
		err := r.Store.ClaimStackNames(ctx, sc.partition(), sc.stack.Namespace, names)
		taken, ok := errors.AsType[*state.NameTakenError](err)
		if !ok || tries == maxVanished {
			return err
		}
		owner, lookErr := r.Store.Partition(ctx, taken.Partition)
		if lookErr != nil || owner == nil || owner.Ended != "" {
			return errors.Join(lookErr, err)
		}
		if ended, endErr := r.endIfOwnerGone(ctx, owner); endErr != nil {
			return endErr
		} else if !ended {
			return err
		}
	}
}
