// Package membudget limits the total memory of a process's work, and queues the work that does not
// fit.
//
// A budget counts its users' estimates and measures nothing. It must never know what the memory is
// for, a Stack or Kubernetes.
package membudget

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// ErrWaits means that the memory is not available yet.
var ErrWaits = errors.New("there is not enough memory for it now")

// TooLargeError means that a request exceeds the whole budget.
type TooLargeError struct{ Need, Total int64 }

func (e TooLargeError) Error() string {
	return fmt.Sprintf("it needs at least %d MiB of memory, and there are %d", mebibytes(e.Need), e.Total>>20)
}

// mebibytes converts bytes to MiB, rounding up.
func mebibytes(n int64) int64 { return (n + 1<<20 - 1) >> 20 }

// claimTTL is how long a queued claim, granted or not, is kept until its owner asks again.
const claimTTL = time.Minute

// Owner identifies a claimant. It has at most one claim pending.
type Owner struct{ Namespace, Name string }

// Budget is a shared amount of memory. Claims are served round-robin across namespaces and in order
// within one. Smaller claims may overtake one that does not fit, but only while it would not fit
// without them either. So no claim starves, and no memory is idle while a claim waits for a long run.
type Budget struct {
	total int64
	cache Cache

	mu      sync.Mutex
	used    int64
	passed  int64 // bytes held by claims that overtook the head of the queue
	turn    int64 // incremented whenever the head of the queue is served
	ring    []string
	lines   map[string][]*waiter
	waiters map[Owner]*waiter
	growing []*growth // oldest first
}

// Cache is memory that can be reclaimed on demand. Its methods are called with the budget locked, and
// must not call the budget.
type Cache interface {
	Size() int64
	// Evict frees the given number of bytes, or everything if it holds less.
	Evict(bytes int64) (freed int64)
}

// waiter is a queued claim.
type waiter struct {
	owner   Owner
	size    int64
	granted *Reservation
	ready   chan struct{} // closed when it is granted
	expiry  *time.Timer   // expires the claim; nil while its owner is blocked in Claim
}

// growth is a reservation that waits to become larger.
type growth struct {
	of    *Reservation
	more  int64
	ready chan struct{}
}

// New returns a budget of total bytes. The cache may use whatever is not reserved.
func New(total int64, cache Cache) *Budget {
	return &Budget{total: total, cache: cache, lines: map[string][]*waiter{}, waiters: map[Owner]*waiter{}}
}

// Total returns the size of the budget in bytes.
func (b *Budget) Total() int64 { return b.total }

// Reserved is how many bytes are reserved.
func (b *Budget) Reserved() int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.used
}

// Waiting returns the number of claims and growths that wait.
func (b *Budget) Waiting() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	waiting := len(b.growing)
	for _, line := range b.lines {
		waiting += len(line)
	}
	return waiting
}

// Claim reserves memory. If ctx ends first it returns ErrWaits, and the claim stays queued for a
// minute so that the owner can ask again. A claim above the total is a TooLargeError.
func (b *Budget) Claim(ctx context.Context, owner Owner, size int64) (*Reservation, error) {
	if size > b.total {
		b.Leave(owner)
		return nil, TooLargeError{size, b.total}
	}
	b.mu.Lock()
	p := b.queue(owner, size)
	b.dispatch()
	b.mu.Unlock()
	select {
	case <-p.ready:
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if p.granted != nil {
		delete(b.waiters, owner)
		return p.granted, nil
	}
	p.expiry = time.AfterFunc(claimTTL, func() { b.expire(p) })
	return nil, ErrWaits
}

// queue returns the owner's queued claim, creating it if needed. One that was granted less than it
// needs now goes back to the front of its namespace.
func (b *Budget) queue(owner Owner, size int64) *waiter {
	p := b.waiters[owner]
	if p != nil {
		if p.expiry != nil {
			p.expiry.Stop()
		}
		p.expiry = nil
		if p.granted == nil || p.granted.size >= size {
			p.size = size
			return p
		}
		b.free(p.granted)
	}
	next := &waiter{owner: owner, size: size, ready: make(chan struct{})}
	b.waiters[owner] = next
	line := b.lines[owner.Namespace]
	if len(line) == 0 {
		b.ring = append(b.ring, owner.Namespace)
	}
	if p != nil {
		b.lines[owner.Namespace] = slices.Insert(line, 0, next)
	} else {
		b.lines[owner.Namespace] = append(line, next)
	}
	return next
}

// Leave withdraws the owner's queued claim, even if it was granted meanwhile.
func (b *Budget) Leave(owner Owner) {
	b.mu.Lock()
	p := b.waiters[owner]
	b.mu.Unlock()
	if p != nil {
		b.expire(p)
	}
}

// expire drops a claim whose owner did not ask again.
func (b *Budget) expire(p *waiter) {
	b.mu.Lock()
	if b.waiters[p.owner] != p || p.expiry == nil {
		b.mu.Unlock()
		return // the owner came back
	}
	p.expiry.Stop()
	delete(b.waiters, p.owner)
	if p.granted != nil {
		b.free(p.granted)
	} else {
		b.unqueue(p)
	}
	b.dispatch()
	b.mu.Unlock()
}

// unqueue removes a claim from its namespace's queue.
func (b *Budget) unqueue(p *waiter) {
	namespace := p.owner.Namespace
	line := slices.DeleteFunc(b.lines[namespace], func(other *waiter) bool { return other == p })
	b.lines[namespace] = line
	if len(line) == 0 {
		delete(b.lines, namespace)
		b.ring = slices.DeleteFunc(b.ring, func(other string) bool { return other == namespace })
	}
}

// dispatch grants whatever fits: growths first, then queued claims. A growth that does not fit does
// not block smaller growths, and claims may overtake it as they would the head of the queue.
func (b *Budget) dispatch() {
	b.growing = slices.DeleteFunc(b.growing, func(g *growth) bool {
		if !b.fits(g.more) {
			return false
		}
		b.take(g.of, g.more)
		close(g.ready)
		return true
	})
	for len(b.ring) > 0 {
		first := b.lines[b.ring[0]][0]
		switch {
		case len(b.growing) > 0:
			more := b.growing[0].more
			if !b.overtake(more, b.ring[:1]) && !b.overtake(min(more, first.size), b.ring[1:]) {
				return
			}
		case b.fits(first.size):
			b.turn, b.passed = b.turn+1, 0
			b.grant(first, false)
		case !b.overtake(first.size, b.ring[1:]):
			return
		}
	}
}

// overtake grants the first claim of these namespaces that fits, ahead of a waiter that needs awaited
// bytes. It grants nothing if only earlier overtakers block that waiter.
func (b *Budget) overtake(awaited int64, namespaces []string) bool {
	if b.used-b.passed+awaited <= b.total {
		return false
	}
	for _, namespace := range namespaces {
		if next := b.lines[namespace][0]; b.fits(next.size) {
			b.grant(next, true)
			return true
		}
	}
	return false
}

// fits reports whether size bytes are free, and if so evicts from the cache to make room.
func (b *Budget) fits(size int64) bool {
	if b.used+size > b.total {
		return false
	}
	b.reclaim(size)
	return true
}

// reclaim evicts from the cache until size more bytes fit.
func (b *Budget) reclaim(size int64) {
	if over := b.used + size + b.cache.Size() - b.total; over > 0 {
		b.cache.Evict(over)
	}
}

// Reclaim shrinks the cache to the unreserved memory. Call it after adding to the cache.
func (b *Budget) Reclaim() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.reclaim(0)
}

// grant fulfils a claim and moves its namespace to the back of the ring.
func (b *Budget) grant(p *waiter, passing bool) {
	namespace := p.owner.Namespace
	b.unqueue(p)
	if len(b.lines[namespace]) > 0 {
		b.ring = slices.DeleteFunc(b.ring, func(other string) bool { return other == namespace })
		b.ring = append(b.ring, namespace)
	}
	p.granted = &Reservation{budget: b}
	if passing {
		p.granted.passed = b.turn
	} else {
		p.granted.passed = -1
	}
	b.take(p.granted, p.size)
	close(p.ready)
}

// take adds bytes to a reservation; more may be negative.
func (b *Budget) take(r *Reservation, more int64) {
	r.size += more
	b.used += more
	if r.passed == b.turn {
		b.passed += more
	}
}

// free ends a reservation.
func (b *Budget) free(r *Reservation) {
	if r.ended {
		return
	}
	b.take(r, -r.size)
	r.ended = true
}
