package lease

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Revoke frees the lock of a Stack if it is held under exactly this epoch; otherwise it changes
// nothing and returns a user error. A newer epoch is claimed before the Lease is freed, so the
// old holder's next state write fails (LS-11).
func (l *Leases) Revoke(ctx context.Context, stack types.NamespacedName, partition string, epoch int64) error {
	k := l.locker(stack, partition)
	seen, err := k.get(ctx)
	switch {
	case err != nil:
		return k.unreachable("read", err)
	case holderOf(seen) == "":
		return model.Errorf(model.LockError, model.ClassUser, "the Stack is not locked; nothing is unlocked")
	case epochOf(seen) != epoch:
		return model.Errorf(model.LockError, model.ClassUser, "the lock has epoch %d, not %d; nothing is unlocked", epochOf(seen), epoch)
	}
	fence := model.Fence{Holder: "unlock:" + l.options.Identity}
	if fence.Epoch, err = l.options.Epochs.Mint(ctx, k.partition); err != nil {
		return err
	}
	// The write fails if the Lease changed since it was read, so a later holder is never fenced.
	written, err := k.write(ctx, seen, k.acquiredLease(seen, fence.Holder, fence.Epoch, l.options.Clock.Now()))
	if err != nil {
		return k.writeError(seen, err)
	}
	l.forget(k.partition)
	err = l.options.Epochs.Claim(ctx, k.partition, fence, string(written.UID), ptr.Deref(written.Spec.LeaseTransitions, 0))
	return errors.Join(err, k.release(ctx, fence, written))
}
