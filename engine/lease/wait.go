package lease

import (
	"context"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// WaitingLocker is a Locker that waits while the lock is held.
type WaitingLocker struct {
	Locker Locker
	For    time.Duration // maximum wait
	// Waiting is called once, with the first LockError, when waiting begins.
	Waiting func(refused error)
}

// retryInterval is the delay between attempts. It balances load on the store against a user's waiting time.
const retryInterval = 500 * time.Millisecond

// Acquire implements Locker. On timeout it returns the error of the last attempt; if ctx ends first, an
// InterruptedRunError.
func (p *WaitingLocker) Acquire(ctx context.Context) (Handle, error) {
	over := time.NewTimer(p.For)
	defer over.Stop()
	again := time.NewTicker(retryInterval)
	defer again.Stop()
	for waiting := false; ; waiting = true {
		handle, err := p.Locker.Acquire(ctx)
		if err == nil || !model.IsKind(err, model.LockError) || model.ClassOf(err) != model.ClassTransient {
			return handle, err
		}
		if !waiting {
			p.Waiting(err)
		}
		select {
		case <-again.C:
		case <-over.C:
			return nil, err
		case <-ctx.Done():
			return nil, model.Errorf(model.InterruptedRunError, model.ClassUser, "interrupted while it waited for the lock; nothing was changed")
		}
	}
}
