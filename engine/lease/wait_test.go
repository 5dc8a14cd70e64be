package lease_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// taken is a lock that is refused until a time.
type taken struct {
	until time.Time
	err   error
}

func (l taken) Acquire(context.Context) (lease.Handle, error) {
	if time.Now().Before(l.until) {
		return nil, l.err
	}
	return nil, nil
}

func TestWaitingLocker(t *testing.T) {
	held := model.Errorf(model.LockError, model.ClassTransient, "locked by 'other'")
	misset := model.Errorf(model.LockError, model.ClassUser, "lock_ttl must be positive")
	away := errors.New("no store")
	for _, c := range []struct {
		reason      string
		free        time.Duration // the lock is free after it
		refusal     error
		interrupted time.Duration // 0 = never
		want        error
		took        time.Duration
		told        int
	}{
		{"nobody has it", 0, held, 0, nil, 0, 0},
		{"it becomes free in time", 3 * time.Second, held, 0, nil, 3 * time.Second, 1},
		{"it does not", time.Hour, held, 0, held, 10 * time.Second, 1},
		{"what a wait does not mend is no reason to wait", time.Hour, misset, 0, misset, 0, 0},
		{"nor is a store that is away", time.Hour, away, 0, away, 0, 0},
		{"an interrupt ends the wait", time.Hour, held, 2200 * time.Millisecond, nil, 2200 * time.Millisecond, 1},
	} {
		t.Run(c.reason, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx := t.Context()
				if c.interrupted > 0 {
					var cancel context.CancelFunc
					ctx, cancel = context.WithTimeout(ctx, c.interrupted)
					defer cancel()
				}
				began, told := time.Now(), 0
				p := &lease.WaitingLocker{Locker: taken{began.Add(c.free), c.refusal}, For: 10 * time.Second, Waiting: func(error) { told++ }}
				_, err := p.Acquire(ctx)
				if c.interrupted > 0 {
					if !model.IsKind(err, model.InterruptedRunError) {
						t.Errorf("%v is no interrupt", err)
					}
				} else if !errors.Is(err, c.want) {
					t.Errorf("%v, want %v", err, c.want)
				}
				if took := time.Since(began); took != c.took || told != c.told {
					t.Errorf("after %s, told %d times; want %s and %d", took, told, c.took, c.told)
				}
			})
		})
	}
}
