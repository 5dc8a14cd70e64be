package model

import "sync"

// Guard tells one provider call whether its run still holds the lock. A call can be delayed by another call, a quota or
// a paused process, and another run may take the lock meanwhile. The provider must therefore consult the guard
// immediately before each side effect.
//
// The check does no I/O. It uses the monotonic clock, which keeps running while a process is stopped, so a resumed
// process sees that its lease has expired before it acts.
//
// A nil Guard allows everything. The engine passes a Guard to every create, update and delete. Read and Validate change
// nothing and get none.
type Guard struct {
	allowed func() error

	mu    sync.Mutex
	asked bool // the provider has consulted the guard
	open  int  // effects under way
	late  bool // an effect ended without the lock
}

// NewGuard returns the guard for one call. allowed returns nil while the call may act; once it has returned an error,
// it must keep doing so.
func NewGuard(allowed func() error) *Guard { return &Guard{allowed: allowed} }

// Check returns nil if the call may still cause side effects. A provider calls it after every wait and returns its
// error unchanged.
func (g *Guard) Check() error {
	if g == nil {
		return nil
	}
	g.note(func() { g.asked = true })
	return g.allowed()
}

// Do calls effect and returns its error. If the call may no longer act, Do returns the error of Check instead, without
// calling effect. An effect is one system call or one request; each retry needs its own Do. If the lock was lost by the
// time effect returns, Do records that for MayBeLate.
func (g *Guard) Do(effect func() error) error {
	if g == nil {
		return effect()
	}
	g.note(func() { g.asked, g.open = true, g.open+1 })
	defer g.note(func() { g.open-- })
	if err := g.allowed(); err != nil {
		return err
	}
	err := effect()
	if g.allowed() != nil {
		g.note(func() { g.late = true })
	}
	return err
}

// MayBeLate reports whether a side effect of the call may have happened after the lock was lost. It is only meaningful
// after the loss, and is true if the provider never consulted the guard.
func (g *Guard) MayBeLate() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.late || g.open > 0 || !g.asked
}

func (g *Guard) note(change func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	change()
}
