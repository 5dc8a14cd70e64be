package main

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state/memory"
)

// locker is an uncontended lock that only mints epochs. A case has one run at a time.
type locker struct {
	store     *memory.Store
	partition string
	epoch     int64
}

func (l *locker) Acquire(ctx context.Context) (lease.Handle, error) {
	l.epoch++
	fence := model.Fence{Epoch: l.epoch, Holder: "conformance"}
	return held{fence}, l.store.Claim(ctx, l.partition, fence)
}

type held struct{ fence model.Fence }

func (h held) Fence() model.Fence          { return h.fence }
func (held) Check() error                  { return nil }
func (held) Lost() <-chan struct{}         { return nil }
func (held) Release(context.Context) error { return nil }
func (held) Abandon()                      {}
