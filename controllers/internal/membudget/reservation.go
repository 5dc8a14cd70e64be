package membudget

import (
	"context"
	"slices"
)

// Reservation is memory that somebody may use until it is released.
type Reservation struct {
	budget *Budget
	size   int64
	passed int64 // the turn in which it overtook the head of the queue; -1 = none
	ended  bool
}

// Size is how many bytes are reserved.
func (r *Reservation) Size() int64 {
	r.budget.mu.Lock()
	defer r.budget.mu.Unlock()
	return r.size
}

// Grow raises the reservation to at least size, waiting until ctx ends. ctx must be bounded, because
// two growing reservations can deadlock. On error the reservation is unchanged.
func (r *Reservation) Grow(ctx context.Context, size int64) error {
	b := r.budget
	if size > b.total {
		return TooLargeError{size, b.total}
	}
	b.mu.Lock()
	if r.ended || size <= r.size {
		b.mu.Unlock()
		return nil
	}
	g := &growth{of: r, more: size - r.size, ready: make(chan struct{})}
	b.growing = append(b.growing, g)
	b.dispatch()
	b.mu.Unlock()
	select {
	case <-g.ready:
		return nil
	case <-ctx.Done():
	}
	b.mu.Lock()
	i := slices.Index(b.growing, g)
	if i >= 0 {
		b.growing = slices.Delete(b.growing, i, i+1)
		b.dispatch() // it may have blocked others
	}
	b.mu.Unlock()
	if i < 0 {
		return nil // granted just as ctx ended
	}
	return ErrWaits
}

// Shrink lowers the reservation to at most size.
func (r *Reservation) Shrink(size int64) {
	b := r.budget
	b.mu.Lock()
	if size < r.size {
		b.take(r, size-r.size)
	}
	b.dispatch()
	b.mu.Unlock()
}

// Release frees the reservation. It is idempotent.
func (r *Reservation) Release() {
	b := r.budget
	b.mu.Lock()
	b.free(r)
	b.dispatch()
	b.mu.Unlock()
}
