package leasetest

import (
	"context"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Local is an in-process lock of one partition, for tests. It is never lost, and stays held forever if it is abandoned.
type Local struct {
	claim  func(ctx context.Context, fence model.Fence) error
	holder func() string

	mu    sync.Mutex
	epoch int64
	held  *localHandle
}

// NewLocal returns a lock that, on each acquisition, calls holder to name the run and claim to install the fence in the
// store.
func NewLocal(holder func() string, claim func(ctx context.Context, fence model.Fence) error) *Local {
	return &Local{claim: claim, holder: holder}
}

// Acquire implements Locker.
func (l *Local) Acquire(ctx context.Context) (lease.Handle, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.held != nil {
		return nil, model.Errorf(model.LockError, model.ClassTransient,
			"the lock is held by '%s'; wait for it to finish", l.held.fence.Holder)
	}
	l.epoch++
	h := &localHandle{lock: l, fence: model.Fence{Epoch: l.epoch, Holder: l.holder()}, lost: make(chan struct{})}
	if err := l.claim(ctx, h.fence); err != nil {
		return nil, err
	}
	l.held = h
	return h, nil
}

type localHandle struct {
	lock  *Local
	fence model.Fence
	lost  chan struct{}
}

func (h *localHandle) Fence() model.Fence { return h.fence }

func (h *localHandle) Check() error { return nil }

func (h *localHandle) Lost() <-chan struct{} { return h.lost }

func (h *localHandle) Release(context.Context) error {
	h.lock.mu.Lock()
	defer h.lock.mu.Unlock()
	if h.lock.held == h {
		h.lock.held = nil
	}
	return nil
}

func (h *localHandle) Abandon() {}
