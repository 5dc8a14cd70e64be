package lease

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Keeper renews an acquired lock in the background and acts as its guard. A Handle embeds a Keeper and adds Release and
// Abandon. It is safe for concurrent use.
type Keeper struct {
	config KeeperConfig

	mu       sync.Mutex
	asked    Moment    // when the acquisition or last successful renewal was sent
	deadline time.Time // the holder may act until then; each renewal extends it
	err      error     // why the lock was lost; set once
	lost     chan struct{}
	sink     func(Renewal)

	stop    context.CancelFunc
	stopped chan struct{} // closed when the renewal loop has exited
}

// KeeperConfig configures a Keeper.
type KeeperConfig struct {
	Fence model.Fence // never changes by a renewal (LS-9)
	Times Times
	Clock Clock                                      // nil = the system clock
	Delay func(interval time.Duration) time.Duration // adds jitter to renewals; nil = none
	// Renew makes one attempt to extend the lock by its TTL. sent is the time just before the request. A GoneError
	// means that the lock is lost; any other error is retried until the deadline.
	Renew func(ctx context.Context, sent time.Time) error
	// Text returns the message for a lost lock, including the next step. why is a clause that gives the reason.
	Text func(why string) string
}

// GoneError is returned by a renewal that finds the lock lost. Its value is the reason.
type GoneError string

func (g GoneError) Error() string { return "the lock is lost: " + string(g) }

// Moment is the time just before a request was sent. A lock's TTL is counted from it, because no other party can have
// seen the request earlier (LS-16c).
type Moment struct {
	Monotonic time.Time
	Wall      time.Time
}

// MomentOf returns the current time of c, or of the system clock if c is nil.
func MomentOf(c Clock) Moment {
	if c == nil {
		c = systemClock{}
	}
	return Moment{Monotonic: c.Now(), Wall: c.Wall()}
}

// NewKeeper returns a Keeper for a lock that was requested at asked. Renewals begin with Start.
func NewKeeper(k KeeperConfig, asked Moment) *Keeper {
	if k.Clock == nil {
		k.Clock = systemClock{}
	}
	if k.Delay == nil {
		k.Delay = func(interval time.Duration) time.Duration { return interval }
	}
	return &Keeper{
		config: k, asked: asked, deadline: asked.Monotonic.Add(k.Times.TTL - k.Times.Grace), lost: make(chan struct{}),
	}
}

// Fence implements Handle.
func (k *Keeper) Fence() model.Fence { return k.config.Fence }

// Lost implements Handle.
func (k *Keeper) Lost() <-chan struct{} { return k.lost }

// Observe implements Observable for the handles that embed it.
func (k *Keeper) Observe(sink func(Renewal)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.sink = sink
}

// Check implements Handle. It is the guard of ST-14 and LS-12.
func (k *Keeper) Check() error {
	why, err := k.lapsed()
	if why == "" {
		return err
	}
	return k.lose(why)
}

// lapsed returns the reason if the lock has just expired, or the recorded error if it was lost earlier. Both are zero
// while it is held.
func (k *Keeper) lapsed() (why string, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := k.config.Clock.Now()
	slept := k.config.Clock.Wall().Sub(k.asked.Wall) - now.Sub(k.asked.Monotonic)
	switch {
	case k.err != nil:
		return "", k.err
	case !now.Before(k.deadline):
		return "it was not renewed in time", nil
	case slept.Abs() > k.config.Times.Grace:
		return "the clock was set, or the machine slept, by " + slept.Round(time.Second).String(), nil
	}
	return "", nil
}

// lose marks the lock as permanently lost and returns the error that Check reports.
func (k *Keeper) lose(why string) error {
	_, err := k.end(why)
	return err
}

// end marks the lock as lost and reports whether this call was the first to do so.
func (k *Keeper) end(why string) (ended bool, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.err == nil {
		k.err = &model.Error{Kind: model.LeaseLostError, Class: model.ClassTransient, Message: k.config.Text(why)}
		close(k.lost)
		ended = true
	}
	return ended, k.err
}

// reportRenewal passes the result of a renewal to the sink, ignoring any panic in it (EX-39).
func (k *Keeper) reportRenewal(err error) {
	k.mu.Lock()
	sink := k.sink
	k.mu.Unlock()
	if sink == nil {
		return
	}
	defer func() { _ = recover() }()
	sink(Renewal{Err: err})
}

// extend moves the deadline after a successful renewal that was sent at asked. It returns false if the lock expired
// before the response arrived, because a lost lock stays lost (T-169).
func (k *Keeper) extend(asked Moment) bool {
	if k.Check() != nil {
		return false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if next := asked.Monotonic.Add(k.config.Times.TTL - k.config.Times.Grace); next.After(k.deadline) {
		k.deadline, k.asked = next, asked
	}
	return true
}

func (k *Keeper) remaining() time.Duration {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.deadline.Sub(k.config.Clock.Now())
}

// Start renews until the lock is ended or lost.
func (k *Keeper) Start() {
	ctx, cancel := context.WithCancel(context.Background())
	k.stop, k.stopped = cancel, make(chan struct{})
	go func() {
		defer close(k.stopped)
		defer cancel()
		k.renewLoop(ctx)
	}()
}

// renewLoop is the renewal loop. It has at most one renewal in flight, and watches the deadline separately because a request
// may hang.
func (k *Keeper) renewLoop(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	results := make(chan error, 1) // never blocks: the next one starts after it is read
	var onTheWay sync.WaitGroup
	defer func() {
		cancel()
		onTheWay.Wait()
	}()
	next := k.config.Clock.NewTimer(k.config.Delay(k.config.Times.Renew))
	defer next.Stop()
	for {
		expiry := k.config.Clock.NewTimer(k.remaining())
		select {
		case <-ctx.Done():
		case <-expiry.C():
		case <-next.C():
			onTheWay.Go(func() { results <- k.renew(ctx) })
		case err := <-results:
			wait := k.config.Times.Renew
			if err != nil {
				wait /= 10 // retry sooner, until the deadline (LS-9)
			}
			next.Reset(k.config.Delay(wait))
		}
		expiry.Stop()
		if ctx.Err() != nil || k.Check() != nil {
			return
		}
	}
}

// renew makes one renewal attempt. It returns an error only if a retry may help, so not if the lock is lost.
func (k *Keeper) renew(ctx context.Context) error {
	asked := MomentOf(k.config.Clock)
	err := k.config.Renew(ctx, asked.Monotonic)
	if gone, is := errors.AsType[GoneError](err); is {
		_ = k.lose(string(gone))
		return nil
	}
	if err == nil && !k.extend(asked) {
		return nil // do not report the renewal of a lost lock
	}
	if err == nil || ctx.Err() == nil {
		k.reportRenewal(err)
	}
	return err
}

// End stops renewing and makes Check fail from now on. It reports whether the lock was already lost.
func (k *Keeper) End(why string) (lost bool) {
	if k.stop != nil {
		k.stop()
		<-k.stopped
	}
	if k.Check() != nil {
		return true
	}
	ended, _ := k.end(why)
	return !ended
}
