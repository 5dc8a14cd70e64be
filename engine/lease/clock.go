package lease

import "time"

// Clock is the time source of a lock.
type Clock interface {
	// Now is monotonic: it neither jumps nor stands still while the process runs.
	Now() time.Time
	// Wall returns the wall-clock time. If it drifts from Now, the machine was suspended or its clock was set (LS-12).
	Wall() time.Time
	NewTimer(d time.Duration) Timer
}

// Timer is a time.Timer of a Clock.
type Timer interface {
	C() <-chan time.Time
	Stop() bool
	Reset(d time.Duration) bool
}

// systemClock is the system clock. Its monotonic reading stops while the machine is suspended; its wall clock does not.
type systemClock struct{}

func (systemClock) Now() time.Time { return time.Now() }

func (systemClock) Wall() time.Time { return time.Now().Round(0) }

func (systemClock) NewTimer(d time.Duration) Timer { return timer{time.NewTimer(d)} }

type timer struct{ timer *time.Timer }

func (t timer) C() <-chan time.Time { return t.timer.C }

func (t timer) Stop() bool { return t.timer.Stop() }

func (t timer) Reset(d time.Duration) bool { return t.timer.Reset(d) }
