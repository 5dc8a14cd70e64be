package lease

import (
	"context"
	"errors"
	"fmt"
	"time"

	v1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// attempts bounds how often an acquisition starts over when others write the same
// Lease; each costs an epoch.
const attempts = 5

// locker takes the lock of one Stack.
type locker struct {
	*Leases
	partition string
	stack     types.NamespacedName
	leaseName string
}

// Acquire implements lease.Locker (LS-7). A lock that somebody else holds is a
// LockError; coming back later is how to wait for it.
func (l *locker) Acquire(ctx context.Context) (lease.Handle, error) {
	holder := l.options.Identity + "_" + l.options.NewRunID()
	if inside, entered := l.lockLocal(l.partition, holder); !entered {
		return nil, l.lockError("is locked by '%s' of this process", inside)
	}
	h, err := l.acquire(ctx, holder)
	if err != nil {
		l.unlockLocal(l.partition)
		return nil, err
	}
	return h, nil
}

func (l *locker) acquire(ctx context.Context, holder string) (lease.Handle, error) {
	asked := map[int64]lease.Moment{} // time just before each write, by epoch
	left := ""                        // the previous holder
	var last error                    // of a write
	for range attempts {
		seen, err := l.get(ctx)
		if err != nil {
			return nil, l.unreachable("read", err)
		}
		if holderOf(seen) == holder {
			// Our earlier write succeeded, but its response was lost.
			return l.claim(ctx, seen, holder, asked[epochOf(seen)], left)
		}
		if err := l.refuseHeld(seen); err != nil {
			return nil, err
		}
		// Minting between the read and the write makes epochs increase in the order of acquisition
		// (LS-8).
		epoch, err := l.options.Epochs.Mint(ctx, l.partition)
		if err != nil {
			return nil, err
		}
		moment := lease.MomentOf(l.lockClock())
		asked[epoch], left = moment, holderOf(seen)
		written, err := l.write(ctx, seen, l.acquiredLease(seen, holder, epoch, moment.Monotonic))
		if err == nil {
			return l.claim(ctx, written, holder, moment, left)
		}
		// After a conflict or a lost response, read the Lease again.
		if last = l.writeError(seen, err); ctx.Err() != nil || isRejected(err) {
			break
		}
	}
	return nil, last
}

// writeError converts a failed write into an error: a LockError if another process wrote or removed the
// Lease.
func (l *locker) writeError(seen *v1.Lease, err error) error {
	switch {
	case seen == nil && apierrors.IsAlreadyExists(err), seen != nil && (apierrors.IsConflict(err) || apierrors.IsNotFound(err)):
		return l.lockError("is wanted by others at the same time; try again")
	case seen == nil:
		return l.unreachable("created", err)
	default:
		return l.unreachable("updated", err)
	}
}

// isRejected reports whether the API server rejected a write for good. A retry would waste an epoch.
func isRejected(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) || apierrors.IsInvalid(err) || apierrors.IsBadRequest(err)
}

// refuseHeld returns a LockError unless the Lease is free, or has been unchanged for its whole
// duration by this process's clock. Remote timestamps are ignored (LS-7).
func (l *locker) refuseHeld(seen *v1.Lease) error {
	now := l.options.Clock.Now()
	o := observationOf(seen, now, l.options.TTL)
	since := l.observe(l.partition, o)
	if o.holder == "" || now.Sub(since) >= o.duration {
		return nil
	}
	return l.lockError("is locked by '%s'; it is taken over when it was not renewed for %s, which is %s now; its epoch is %d",
		o.holder, o.duration, now.Sub(since).Round(time.Second), epochOf(seen))
}

// claim records the Lease's epoch in the state store, which then rejects all other writers.
func (l *locker) claim(ctx context.Context, written *v1.Lease, holder string, asked lease.Moment, left string) (lease.Handle, error) {
	fence := model.Fence{Epoch: epochOf(written), Holder: holder}
	transitions := ptr.Deref(written.Spec.LeaseTransitions, 0)
	claim := func() error {
		return l.options.Epochs.Claim(ctx, l.partition, fence, string(written.UID), transitions)
	}
	err := claim()
	if err != nil && model.ClassOf(err) == model.ClassTransient && !model.IsKind(err, model.LockError) {
		err = claim() // its answer may have been lost
	}
	if err != nil {
		return nil, errors.Join(err, l.clear(ctx, fence, written))
	}
	l.observe(l.partition, observation{})
	h := newHandle(l, fence, written, asked, left)
	if err := h.Check(); err != nil { // the lock expired while it was being acquired
		return nil, errors.Join(err, l.release(ctx, fence, written))
	}
	h.Start()
	return h, nil
}

// clear frees the Lease if the fence still holds it, keeping its transitions and epoch. It ignores the
// cancellation of ctx, since nobody else would clean up. written is this holder's last write; the
// Lease is read again only after a conflict.
func (l *locker) clear(ctx context.Context, fence model.Fence, written *v1.Lease) error {
	ctx = context.WithoutCancel(ctx)
	var err error
	held := written.DeepCopy()
	for range attempts {
		held.Spec.HolderIdentity = new("")
		if _, err = l.write(ctx, held, held); !apierrors.IsConflict(err) {
			break
		}
		var unread error
		if held, unread = l.get(ctx); unread != nil || held == nil || !heldBy(held, fence) {
			err = unread
			break
		}
	}
	if err == nil || apierrors.IsNotFound(err) {
		return nil
	}
	return l.unreachable("released", err)
}

// Delete removes the Lease of a Stack at the end of finalization (LS-3). It returns a LockError if the
// Lease is held and has not expired. A missing Lease is not an error.
func (l *Leases) Delete(ctx context.Context, stack types.NamespacedName, partition string) error {
	k := l.locker(stack, partition)
	seen, err := k.get(ctx)
	if err != nil {
		return k.unreachable("read", err)
	}
	if seen == nil {
		l.forget(k.partition)
		return nil
	}
	if err := k.refuseHeld(seen); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, l.options.RequestTimeout)
	defer cancel()
	// The preconditions guard against a concurrent acquisition.
	err = l.options.Client.Leases(l.options.Namespace).Delete(ctx, k.leaseName, metav1.DeleteOptions{
		Preconditions: &metav1.Preconditions{UID: &seen.UID, ResourceVersion: &seen.ResourceVersion}})
	switch {
	case err == nil, apierrors.IsNotFound(err):
		l.forget(k.partition)
		return nil
	case apierrors.IsConflict(err):
		return k.lockError("was just locked by somebody")
	default:
		return k.unreachable("deleted", err)
	}
}

// get reads the Lease from the API server, nil when there is none.
func (l *locker) get(ctx context.Context) (*v1.Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, l.options.RequestTimeout)
	defer cancel()
	got, err := l.options.Client.Leases(l.options.Namespace).Get(ctx, l.leaseName, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return got, nil
}

// write creates the Lease, or replaces exactly the one that was seen.
func (l *locker) write(ctx context.Context, seen, next *v1.Lease) (*v1.Lease, error) {
	ctx, cancel := context.WithTimeout(ctx, l.options.RequestTimeout)
	defer cancel()
	client := l.options.Client.Leases(l.options.Namespace)
	if seen == nil {
		return client.Create(ctx, next, metav1.CreateOptions{})
	}
	return client.Update(ctx, next, metav1.UpdateOptions{})
}

// heldBy reports whether the Lease is the one that the fence was claimed under.
func heldBy(l *v1.Lease, fence model.Fence) bool {
	return holderOf(l) == fence.Holder && epochOf(l) == fence.Epoch
}

func (l *locker) lockError(format string, args ...any) error {
	return &model.Error{Kind: model.LockError, Class: model.ClassTransient, Message: "Stack " + l.stack.String() + " " + fmt.Sprintf(format, args...)}
}

// unreachable is the error of a request that did not get through. It is no LockError:
// nobody else is known to hold the lock.
func (l *locker) unreachable(done string, err error) error {
	return &model.Error{Kind: model.AtlantideError, Class: model.ClassTransient, Cause: err,
		Message: fmt.Sprintf("the lease %s of Stack %s could not be %s: %s; it is tried again", l.leaseName, l.stack, done, reasonOf(err))}
}

// reasonOf says what the API server said, without its address.
func reasonOf(err error) string {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		return string(status.Status().Reason)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return "no answer in time"
	}
	return "the API server is unreachable"
}
