package membudget

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

// now is a context that does not wait.
func now() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func at(namespace string, i int) Owner { return Owner{namespace, fmt.Sprint(i)} }

// claimed is a claim that has to be granted at once, or has to wait.
func claimed(t *testing.T, b *Budget, owner Owner, size int64, want bool) *Reservation {
	t.Helper()
	r, err := b.Claim(now(), owner, size)
	if (err == nil) != want || err != nil && !errors.Is(err, ErrWaits) {
		t.Fatalf("%v asks for %d: %v; granted at once should be %v", owner, size, err, want)
	}
	return r
}

func TestWhatNeverFits(t *testing.T) {
	b := New(10<<20, &cache{})
	_, err := b.Claim(t.Context(), at("a", 1), 11<<20)
	tooLarge, ok := errors.AsType[TooLargeError](err)
	if !ok || tooLarge.Need != 11<<20 || tooLarge.Total != 10<<20 || !strings.Contains(err.Error(), "needs at least 11 MiB") {
		t.Errorf("error %v", err)
	}
	r := claimed(t, b, at("a", 1), 10<<20, true)
	if err := r.Grow(t.Context(), 10<<20+1); !errors.As(err, &tooLarge) || tooLarge.Need != 10<<20+1 {
		t.Errorf("growing: %v", err)
	}
}

// A namespace with many that wait does not keep another one from its turn.
func TestTurnsOfNamespaces(t *testing.T) {
	b := New(10, &cache{})
	held := claimed(t, b, at("a", 0), 10, true)
	for i := range 100 {
		claimed(t, b, at("a", 1+i), 10, false)
	}
	claimed(t, b, at("b", 1), 10, false)
	claimed(t, b, at("b", 2), 10, false)
	var order []string
	for range 4 {
		held.Release()
		for _, owner := range []Owner{at("a", 1), at("a", 2), at("b", 1), at("b", 2)} {
			if r, err := b.Claim(now(), owner, 10); err == nil {
				held = r
				order = append(order, owner.Namespace+owner.Name)
				break
			}
		}
	}
	if want := []string{"a1", "b1", "a2", "b2"}; !slices.Equal(order, want) {
		t.Errorf("served %v, want %v", order, want)
	}
}

// A claim that does not fit may be overtaken, until only overtakers block it.
func TestPassing(t *testing.T) {
	b := New(10, &cache{})
	long := claimed(t, b, at("a", 1), 6, true)
	claimed(t, b, at("b", 1), 9, false)
	first := claimed(t, b, at("c", 1), 2, true) // the long one is in the way, not this one
	second := claimed(t, b, at("d", 1), 2, true)
	claimed(t, b, at("e", 1), 2, false) // there is no more
	long.Release()
	claimed(t, b, at("e", 1), 2, false) // there is, but it is kept
	first.Release()
	claimed(t, b, at("f", 1), 1, false)
	second.Release()
	claimed(t, b, at("b", 1), 9, true).Release()
	claimed(t, b, at("e", 1), 2, true)
	claimed(t, b, at("f", 1), 1, true)
}

// A waiting growth may be overtaken under the same rule as the head of the queue.
func TestPassingAGrowth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(100, &cache{})
		growing, other := claimed(t, b, at("a", 1), 45, true), claimed(t, b, at("a", 2), 45, true)
		grown := make(chan error, 1)
		go func() { grown <- growing.Grow(t.Context(), 60) }()
		synctest.Wait()
		small := claimed(t, b, at("b", 1), 5, true)
		claimed(t, b, at("b", 2), 20, false) // there is no room
		passed := claimed(t, b, at("c", 1), 5, true)
		if err := small.Grow(now(), 6); !errors.Is(err, ErrWaits) {
			t.Errorf("there is nothing left to grow into: %v", err)
		}
		other.Shrink(33)
		if len(grown) > 0 {
			t.Error("it grew where there is no room")
		}
		claimed(t, b, at("d", 1), 1, false) // it waits for those alone who passed it
		if err := small.Grow(now(), 6); err != nil {
			t.Errorf("a smaller growth waits for a larger one: %v", err)
		}
		passed.Release()
		if err := <-grown; err != nil || growing.Size() != 60 {
			t.Errorf("it has %d: %v", growing.Size(), err)
		}
	})
}

// A queued claim, granted or not, expires a minute after its owner last asked.
func TestPlacesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(10, &cache{})
		held := claimed(t, b, at("a", 1), 10, true)
		claimed(t, b, at("b", 1), 10, false)
		claimed(t, b, at("c", 1), 10, false)
		<-time.After(claimTTL - time.Second)
		claimed(t, b, at("c", 1), 10, false) // it was there again
		<-time.After(2 * time.Second)
		if n := b.Waiting(); n != 1 {
			t.Errorf("%d wait", n)
		}
		held.Release()
		if n := b.Reserved(); n != 10 {
			t.Errorf("%d are kept for who waits", n)
		}
		<-time.After(claimTTL)
		if n := b.Reserved(); n != 0 {
			t.Errorf("%d are kept for ever", n)
		}
		claimed(t, b, at("d", 1), 10, true)
		claimed(t, b, at("e", 1), 10, false)
		b.Leave(at("e", 1))
		if n := b.Waiting(); n != 0 {
			t.Errorf("%d wait after leaving", n)
		}
	})
}

func TestWaiting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := New(10, &cache{})
		held, other := claimed(t, b, at("a", 1), 5, true), claimed(t, b, at("b", 1), 5, true)
		granted := make(chan error, 2)
		go func() {
			_, err := b.Claim(t.Context(), at("c", 1), 4)
			granted <- err
		}()
		synctest.Wait()
		go func() { granted <- held.Grow(t.Context(), 8) }()
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := other.Grow(ctx, 6); !errors.Is(err, ErrWaits) {
			t.Errorf("two that wait for each other: %v", err)
		}
		other.Shrink(2)
		if err := <-granted; err != nil || held.Size() != 8 || b.Waiting() != 1 {
			t.Errorf("who holds something goes first: %v, %d held, %d wait", err, held.Size(), b.Waiting())
		}
		held.Release()
		held.Release()
		if err := <-granted; err != nil || b.Reserved() != 6 {
			t.Errorf("%v, %d reserved", err, b.Reserved())
		}
	})
}

// cache has so many bytes.
type cache struct{ size int64 }

func (c *cache) Size() int64 { return c.size }

func (c *cache) Evict(bytes int64) int64 {
	freed := min(bytes, c.size)
	c.size -= freed
	return freed
}

// The cache is evicted only if that lets a claim fit.
func TestCache(t *testing.T) {
	c := &cache{6}
	b := New(10, c)
	held := claimed(t, b, at("a", 1), 4, true)
	claimed(t, b, at("b", 1), 7, false)
	if c.size != 6 {
		t.Errorf("%d are left, and nobody got what was taken", c.size)
	}
	b.Leave(at("b", 1))
	if err := held.Grow(now(), 6); err != nil || c.size != 4 {
		t.Errorf("%v: %d are left", err, c.size)
	}
	claimed(t, b, at("b", 1), 3, true)
	if c.size != 1 {
		t.Errorf("%d are left", c.size)
	}
	c.size = 5
	if b.Reclaim(); c.size != 1 {
		t.Errorf("%d are left of what was put in", c.size)
	}
}

// For any sequence of claims and releases: the budget is never exceeded, the accounting is exact, no
// claim waits needlessly, and all are served eventually.
func TestBudgetLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const total = 20
		b := New(total, &cache{})
		held, wanted := map[Owner]*Reservation{}, map[Owner]int64{}
		size := rapid.Int64Range(0, total)
		owner := rapid.Custom(func(t *rapid.T) Owner {
			return at(rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "namespace"), rapid.IntRange(0, 3).Draw(t, "name"))
		})
		ask := func(o Owner, n int64) {
			r, err := b.Claim(now(), o, n)
			if err == nil {
				held[o] = r
				delete(wanted, o)
			} else {
				wanted[o] = n
			}
		}
		check := func() {
			sum := int64(0)
			for _, r := range held {
				sum += r.Size()
			}
			for _, p := range b.waiters {
				if p.granted != nil {
					sum += p.granted.size
				}
			}
			if b.used != sum || b.used > total || b.passed < 0 || b.passed > b.used {
				t.Fatalf("%d reserved, %d held, %d of it passed", b.used, sum, b.passed)
			}
			if len(b.growing) == 0 && len(b.ring) > 0 && b.used+b.lines[b.ring[0]][0].size <= total {
				t.Fatal("who is next could go")
			}
			for _, g := range b.growing {
				if b.used+g.more <= total {
					t.Fatal("who grows could go on")
				}
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"": func(*rapid.T) { check() },
			"claim": func(t *rapid.T) {
				if o := owner.Draw(t, "owner"); held[o] == nil {
					ask(o, size.Draw(t, "size"))
				}
			},
			"release": func(t *rapid.T) {
				if o := owner.Draw(t, "owner"); held[o] != nil {
					held[o].Release()
					delete(held, o)
				}
			},
			"grow": func(t *rapid.T) {
				if r := held[owner.Draw(t, "owner")]; r != nil {
					before, n := r.Size(), size.Draw(t, "size")
					err := r.Grow(now(), n)
					if want := max(before, n); err == nil && r.Size() != want || err != nil && r.Size() != before {
						t.Fatalf("grew from %d to %d of %d: %v", before, r.Size(), n, err)
					}
				}
			},
			"shrink": func(t *rapid.T) {
				if r := held[owner.Draw(t, "owner")]; r != nil {
					r.Shrink(size.Draw(t, "size"))
				}
			},
			"leave": func(t *rapid.T) {
				if o := owner.Draw(t, "owner"); held[o] == nil {
					b.Leave(o)
					delete(wanted, o)
				}
			},
		})
		for rounds := 0; len(held)+len(wanted) > 0; rounds++ {
			if rounds > 100 {
				t.Fatalf("%v are never served", wanted)
			}
			for o, r := range held {
				r.Release()
				delete(held, o)
			}
			for o, n := range wanted {
				ask(o, n)
			}
			check()
		}
		if b.used != 0 || b.Waiting() != 0 || len(b.waiters) != 0 {
			t.Fatalf("%d are reserved, %d wait, %d places are left", b.used, b.Waiting(), len(b.waiters))
		}
	})
}
