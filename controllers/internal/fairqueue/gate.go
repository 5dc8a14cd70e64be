package fairqueue

import (
	"container/list"
	"context"
	"sync"
)

// Gate is a semaphore that tenants share like workers: a tenant that holds a slot never takes the last
// free one, and waiting tenants take turns.
type Gate struct {
	places int

	mu      sync.Mutex
	used    int
	turn    uint64
	tenants map[string]*gateTenant // that hold a place or wait for one
}

type gateTenant struct {
	held    int
	turn    uint64    // when it last got a place or began to wait for one
	waiting list.List // of chan struct{}, closed on admission
}

// NewGate returns a gate with the given number of slots, at least 1.
func NewGate(places int) *Gate {
	return &Gate{places: max(places, 1), tenants: map[string]*gateTenant{}}
}

// Enter waits for a slot, or returns the context's error. leave must be called exactly once.
func (g *Gate) Enter(ctx context.Context, tenant string) (leave func(), err error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	place := make(chan struct{})
	waiting := g.wait(tenant, place)
	leave = sync.OnceFunc(func() { g.leave(tenant) })
	select {
	case <-place:
		return leave, nil
	case <-ctx.Done():
	}
	g.mu.Lock()
	select {
	case <-place: // admitted just as ctx ended
		g.mu.Unlock()
		leave()
	default:
		g.tenants[tenant].waiting.Remove(waiting)
		g.retire(tenant)
		g.mu.Unlock()
	}
	return nil, context.Cause(ctx)
}

func (g *Gate) wait(tenant string, place chan struct{}) *list.Element {
	g.mu.Lock()
	defer g.mu.Unlock()
	v := g.tenants[tenant]
	if v == nil {
		v = &gateTenant{}
		g.tenants[tenant] = v
	}
	if v.waiting.Len() == 0 {
		g.turn++
		v.turn = g.turn
	}
	waiting := v.waiting.PushBack(place)
	g.admit()
	return waiting
}

func (g *Gate) leave(tenant string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.used--
	g.tenants[tenant].held--
	g.admit()
	g.retire(tenant)
}

// admit gives the free slots to the next waiters.
func (g *Gate) admit() {
	for {
		var next *gateTenant
		for _, v := range g.tenants {
			if v.waiting.Len() > 0 && mayTake(v.held, g.places-g.used) && (next == nil || v.turn < next.turn) {
				next = v
			}
		}
		if next == nil {
			return
		}
		g.turn++
		next.turn = g.turn
		next.held++
		g.used++
		close(next.waiting.Remove(next.waiting.Front()).(chan struct{}))
	}
}

func (g *Gate) retire(tenant string) {
	if v := g.tenants[tenant]; v.held == 0 && v.waiting.Len() == 0 {
		delete(g.tenants, tenant)
	}
}
