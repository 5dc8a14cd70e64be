package lease

import (
	"context"
	"errors"
	"sync"
	"time"

	v1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// handle is a held lock. Its fence never changes (LS-9).
type handle struct {
	*lease.Keeper
	locker         *locker
	previousHolder string // who held the Lease when it was taken over, "" if it was free

	record *v1.Lease // as last written; owned by the renewal goroutine while that runs

	end sync.Once
}

var (
	_ lease.Handle     = (*handle)(nil)
	_ lease.Observable = (*handle)(nil)
	_ lease.Successor  = (*handle)(nil)
)

// newHandle returns the handle of a Lease. asked is the time just before it was written.
func newHandle(l *locker, fence model.Fence, written *v1.Lease, asked lease.Moment, left string) *handle {
	h := &handle{locker: l, record: written, previousHolder: left}
	h.Keeper = lease.NewKeeper(lease.KeeperConfig{
		Fence: fence, Times: lease.Times{TTL: l.options.TTL, Renew: l.options.Renew, Grace: l.options.Grace},
		Clock: l.lockClock(), Delay: l.options.Jitter, Renew: h.renew,
		Text: func(why string) string {
			return "the lock of Stack " + l.stack.String() + " was lost: " + why +
				"; the run stops, nothing is rolled back, and the next plan starts from what was recorded"
		},
	}, asked)
	return h
}

// TookOver implements lease.Successor.
func (h *handle) TookOver() (holder string) { return h.previousHolder }

// renew updates the Lease's renewTime (LS-9).
func (h *handle) renew(ctx context.Context, sent time.Time) error {
	l := h.locker
	for range attempts {
		next := h.record.DeepCopy()
		at := metav1.NewMicroTime(sent)
		next.Spec.RenewTime = &at
		written, err := l.write(ctx, h.record, next)
		switch {
		case err == nil:
			h.record = written
			return nil
		case apierrors.IsNotFound(err):
			return lease.GoneError("its Lease was deleted")
		case !apierrors.IsConflict(err):
			return err
		}
		// Somebody wrote it: go on only while it is still ours.
		live, err := l.get(ctx)
		switch {
		case err != nil:
			return err
		case live == nil:
			return lease.GoneError("its Lease was deleted")
		case !heldBy(live, h.Fence()) || live.UID != h.record.UID:
			return lease.GoneError("somebody else holds its Lease")
		}
		h.record = live
	}
	return errors.New("the lease is written by others all the time")
}

// Release implements lease.Handle (LS-10).
func (h *handle) Release(ctx context.Context) (err error) {
	h.end.Do(func() {
		lost := h.End("it was released")
		err = h.locker.release(ctx, h.Fence(), h.record)
		h.locker.unlockLocal(h.locker.partition)
		if lost {
			err = nil // the loss was already reported; the release was best effort
		}
	})
	return err
}

// release releases the lock in the store and then in the API server, in each only if the fence still
// holds it.
func (l *locker) release(ctx context.Context, fence model.Fence, written *v1.Lease) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*l.options.RequestTimeout)
	defer cancel()
	return errors.Join(l.options.Epochs.ClearHolder(ctx, l.partition, fence), l.clear(ctx, fence, written))
}

// Abandon implements lease.Handle. It stops renewing and lets the Lease expire.
func (h *handle) Abandon() {
	h.end.Do(func() {
		h.End("it was abandoned")
		h.locker.unlockLocal(h.locker.partition)
	})
}
