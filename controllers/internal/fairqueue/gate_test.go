package fairqueue

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// A tenant leaves one slot free for others, and waiters take turns.
func TestGate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewGate(3)
		var order []string
		enter := func(tenant string) (leave func()) {
			left := make(chan struct{})
			go func() {
				out, err := g.Enter(t.Context(), tenant)
				if err != nil {
					t.Error(err)
					return
				}
				order = append(order, tenant)
				<-left
				out()
				out() // once is enough
			}()
			synctest.Wait()
			return func() { close(left); synctest.Wait() }
		}
		leave := []func(){enter("a"), enter("a"), enter("a"), enter("a"), enter("b"), enter("b"), enter("c")}
		if want := []string{"a", "a", "b"}; !slices.Equal(order, want) {
			t.Fatalf("inside are %v, want %v", order, want)
		}
		leave[0]() // a may not take the last place while it has one; b neither
		leave[1]()
		leave[4]()
		if want := []string{"a", "a", "b", "c", "a", "b"}; !slices.Equal(order, want) {
			t.Errorf("%v, want %v", order, want)
		}
		for _, i := range []int{2, 3, 5, 6} {
			leave[i]()
		}
		if len(order) != 7 || g.used != 0 || len(g.tenants) != 0 {
			t.Errorf("after all: %v, %d places used, %d tenants", order, g.used, len(g.tenants))
		}
	})
}

// A waiter that gives up takes no slot.
func TestGateGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewGate(1)
		leave, err := g.Enter(t.Context(), "a")
		if err != nil {
			t.Fatal(err)
		}
		why := errors.New("enough")
		ctx, cancel := context.WithCancelCause(t.Context())
		ended := make(chan error)
		go func() { _, err := g.Enter(ctx, "b"); ended <- err }()
		synctest.Wait()
		cancel(why)
		if err := <-ended; !errors.Is(err, why) {
			t.Errorf("error %v", err)
		}
		if _, err := g.Enter(ctx, "b"); !errors.Is(err, why) {
			t.Errorf("error %v", err)
		}
		leave()
		if g.used != 0 || len(g.tenants) != 0 {
			t.Errorf("%d places used, %d tenants", g.used, len(g.tenants))
		}
	})
}

// Concurrent entries and cancellations never exceed the number of slots.
func TestGateConcurrentUse(t *testing.T) {
	const places, tenants = 3, 4
	g := NewGate(places)
	var inside atomic.Int64
	var held [tenants]atomic.Int64
	var all sync.WaitGroup
	for i := range 32 {
		all.Go(func() {
			tenant := i % tenants
			for n := range 100 {
				ctx, cancel := context.WithCancel(t.Context())
				if n%3 == 0 {
					go cancel()
				}
				leave, err := g.Enter(ctx, fmt.Sprint(tenant))
				if err == nil {
					if inside.Add(1) > places || held[tenant].Add(1) >= places {
						t.Error("more are inside than may be")
					}
					held[tenant].Add(-1)
					inside.Add(-1)
					leave()
				}
				cancel()
			}
		})
	}
	all.Wait()
	if g.used != 0 || len(g.tenants) != 0 {
		t.Errorf("%d places used, %d tenants", g.used, len(g.tenants))
	}
}
