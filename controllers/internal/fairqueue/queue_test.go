package fairqueue

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/client-go/util/workqueue"
	"pgregory.net/rapid"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/handler"
)

// bench is a queue whose clock stands still, used by one goroutine. Items are "tenant/name".
type bench struct {
	*Queue[string]
	now    time.Time
	rate   time.Duration
	alarms int
	waited []string
}

func tenantOf(item string) string {
	tenant, _, _ := strings.Cut(item, "/")
	return tenant
}

func newBench(workers int) *bench {
	b := &bench{now: time.Unix(1000, 0), rate: 5 * time.Second}
	b.Queue = New(Options[string]{
		Workers: workers, Tenant: tenantOf, RateLimiter: b,
		Now:       func() time.Time { return b.now },
		AfterFunc: func(time.Duration, func()) func() bool { b.alarms++; return func() bool { return true } },
		Waited:    func(c Class, d time.Duration) { b.waited = append(b.waited, fmt.Sprint(c, " ", d)) },
	})
	return b
}

func (b *bench) When(string) time.Duration { return b.rate }
func (b *bench) Forget(string)             {}
func (b *bench) NumRequeues(string) int    { return 7 }

// pass lets time pass.
func (b *bench) pass(d time.Duration) { b.now = b.now.Add(d) }

// get takes an item without waiting; "" = there is none to have.
func (b *bench) get() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if e := b.take(); e != nil {
		return e.item
	}
	return ""
}

// all takes whatever there is, one after the other, each done before the next.
func (b *bench) all() []string {
	var items []string
	for {
		item := b.get()
		if item == "" {
			return items
		}
		items = append(items, item)
		b.Done(item)
	}
}

func (b *bench) put(c Class, items ...string) {
	b.AddWithOpts(priorityqueue.AddOpts{Priority: new(c.Priority())}, items...)
}

func (b *bench) later(c Class, after time.Duration, items ...string) {
	b.AddWithOpts(priorityqueue.AddOpts{Priority: new(c.Priority()), After: after}, items...)
}

// The order in which items come out of a queue with one worker.
func TestOrder(t *testing.T) {
	cases := []struct {
		reason string
		put    func(*bench)
		want   string
	}{
		{"first in, first out", func(b *bench) { b.put(Edit, "a/1", "a/2", "a/3") }, "a/1 a/2 a/3"},
		{"who waits comes first", func(b *bench) {
			b.put(Retry, "a/1", "a/2")
			b.put(Request, "a/3")
			b.put(Edit, "a/4")
		}, "a/4 a/3 a/1 a/2"},
		{"tenants take turns", func(b *bench) {
			b.put(Edit, "a/1", "a/2", "a/3")
			b.put(Edit, "b/1", "b/2")
		}, "a/1 b/1 a/2 b/2 a/3"},
		{"who begins to wait goes to the end", func(b *bench) {
			b.put(Retry, "h/1", "g/1", "f/1", "e/1", "d/1", "c/1", "b/1", "a/1")
		}, "h/1 g/1 f/1 e/1 d/1 c/1 b/1 a/1"},
		{"an edit of one tenant comes before retries of all the others", func(b *bench) {
			b.put(Retry, "a/1", "b/1", "c/1")
			b.put(Edit, "d/1")
		}, "d/1 a/1 b/1 c/1"},
		{"added twice, taken once", func(b *bench) { b.put(Edit, "a/1", "a/1"); b.put(Edit, "a/1") }, "a/1"},
		{"an edit raises what waits for its retry in the queue", func(b *bench) {
			b.put(Retry, "a/1", "a/2")
			b.put(Edit, "a/2")
		}, "a/2 a/1"},
		{"what was raised waits behind those of its new class", func(b *bench) {
			b.put(Retry, "a/1")
			b.put(Edit, "a/2")
			b.put(Edit, "a/1")
		}, "a/2 a/1"},
		{"what is raised costs its tenant no turn", func(b *bench) {
			b.put(Retry, "a/1", "b/1")
			b.put(Edit, "b/1", "a/1")
		}, "a/1 b/1"},
		{"a retry lowers nothing", func(b *bench) { b.put(Edit, "a/1", "a/2"); b.put(Retry, "a/1") }, "a/1 a/2"},
		{"a plain add is an edit", func(b *bench) { b.put(Request, "a/1"); b.Add("a/2") }, "a/2 a/1"},
		{"what is listed at the start is a retry", func(b *bench) {
			b.AddWithOpts(priorityqueue.AddOpts{Priority: new(handler.LowPriority)}, "a/1")
			b.put(Request, "a/2")
		}, "a/2 a/1"},
		{"a priority between two classes belongs to the lower", func(b *bench) {
			b.AddWithOpts(priorityqueue.AddOpts{Priority: new(-1)}, "a/1")
			b.put(Edit, "a/2")
		}, "a/2 a/1"},
		{"a delayed item is not there yet", func(b *bench) { b.later(Edit, time.Second, "a/1"); b.put(Retry, "a/2") }, "a/2"},
		{"its time comes", func(b *bench) { b.later(Edit, time.Second, "a/1"); b.pass(time.Second) }, "a/1"},
		{"delays end in their order", func(b *bench) {
			b.later(Retry, 3*time.Second, "a/3")
			b.later(Retry, time.Second, "a/1")
			b.later(Retry, 2*time.Second, "a/2")
			b.pass(time.Minute)
		}, "a/1 a/2 a/3"},
		{"an edit does not wait for the delay of a retry", func(b *bench) {
			b.later(Retry, time.Hour, "a/1")
			b.put(Retry, "a/2")
			b.put(Edit, "a/1")
		}, "a/1 a/2"},
		{"of two delays the shorter counts", func(b *bench) {
			b.later(Retry, time.Hour, "a/1")
			b.later(Retry, time.Second, "a/1")
			b.later(Retry, time.Minute, "a/1")
			b.pass(time.Second)
		}, "a/1"},
		{"a delay does not hold back what is ready", func(b *bench) { b.put(Edit, "a/1"); b.later(Retry, time.Hour, "a/1") }, "a/1"},
		{"the rate limiter delays", func(b *bench) { b.AddRateLimited("a/1"); b.pass(4 * time.Second) }, ""},
		{"the rate limiter's delay ends", func(b *bench) { b.AddRateLimited("a/1"); b.pass(5 * time.Second) }, "a/1"},
		{"of the rate limiter and a delay the shorter counts", func(b *bench) {
			b.AddWithOpts(priorityqueue.AddOpts{After: time.Second, RateLimited: true}, "a/1")
			b.pass(time.Second)
		}, "a/1"},
		{"nothing is delayed for no time", func(b *bench) { b.AddAfter("a/1", 0); b.AddAfter("a/2", -time.Second) }, "a/1 a/2"},
	}
	for _, c := range cases {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(1)
			c.put(b)
			if got := strings.Join(b.all(), " "); got != c.want {
				t.Errorf("%s, want %s", got, c.want)
			}
			if len(b.tenants) > 0 || len(b.working) > 0 || len(b.entries) != len(b.delayed) {
				t.Errorf("left: %d tenants, %d at work, %d entries, %d delayed", len(b.tenants), len(b.working), len(b.entries), len(b.delayed))
			}
		})
	}
}

// An item that is added during processing is requeued afterwards, in its highest class.
func TestAddedWhileWorkedOn(t *testing.T) {
	b := newBench(3)
	b.put(Retry, "a/1")
	if got := b.get(); got != "a/1" {
		t.Fatalf("got %q", got)
	}
	b.put(Retry, "a/1")
	b.put(Edit, "a/1")
	b.later(Retry, 5*time.Second, "a/1") // what a controller adds before Done
	b.put(Request, "a/2")
	if got := b.get(); got != "a/2" {
		t.Errorf("got %q beside a/1, want a/2", got)
	}
	b.Done("a/2")
	b.put(Request, "a/2")
	b.Done("a/1")
	if got := b.all(); !slices.Equal(got, []string{"a/1", "a/2"}) {
		t.Errorf("then %v; the edit of a/1 comes first, without delay", got)
	}
	b.Done("a/1") // of what nobody has, nothing happens
	if len(b.tenants)+len(b.entries) > 0 {
		t.Errorf("left: %d tenants, %d entries", len(b.tenants), len(b.entries))
	}
}

// A tenant leaves a worker to the others, whatever it has to do and however long.
func TestShareOfWorkers(t *testing.T) {
	for _, c := range []struct{ workers, most int }{{1, 1}, {2, 1}, {3, 2}, {4, 3}, {16, 15}} {
		t.Run(fmt.Sprintf("%d workers", c.workers), func(t *testing.T) {
			b := newBench(c.workers)
			for i := range 300 {
				b.put(Edit, fmt.Sprintf("a/%d", i))
			}
			held := 0
			for b.get() != "" {
				held++
			}
			if held != c.most {
				t.Fatalf("one tenant has %d workers, want %d", held, c.most)
			}
			if c.workers == 1 {
				return
			}
			b.put(Retry, "b/1", "b/2")
			if got := b.get(); got != "b/1" {
				t.Errorf("another tenant gets %q", got)
			}
			if got := b.get(); got != "" {
				t.Errorf("there is no worker left for %q", got)
			}
		})
	}
}

// Neither an item nor a tenant starves, however much there is that comes before it.
func TestNothingStarves(t *testing.T) {
	for _, c := range []struct {
		reason, starving, flood string
		within                  int
	}{
		{"a retry beside edits of its own tenant", "a/retry", "a", itemPatience + 1},
		{"a retry beside edits of another tenant", "b/retry", "a", tenantPatience + 1},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(1)
			b.put(Retry, c.starving)
			for i := range c.within {
				b.put(Edit, fmt.Sprintf("%s/%d", c.flood, i), fmt.Sprintf("%s/more-%d", c.flood, i))
				got := b.get()
				if got == c.starving {
					return
				}
				b.Done(got)
			}
			t.Errorf("not within %d picks", c.within)
		})
	}
}

// The queue reports its depth and longest wait by class.
func TestWaiting(t *testing.T) {
	b := newBench(2)
	b.put(Retry, "a/1", "b/1")
	b.pass(time.Second)
	b.put(Edit, "a/1", "c/1") // a/1 is an edit from now on
	b.later(Request, time.Hour, "a/9")
	b.pass(time.Second)
	if got, want := b.Waiting(), [classes]Waiting{Edit: {2, time.Second}, Retry: {1, 2 * time.Second}}; got != want {
		t.Errorf("%v, want %v", got, want)
	}
	if b.Len() != 3 {
		t.Errorf("%d wait", b.Len())
	}
	b.all()
	if want := []string{"edit 1s", "edit 1s", "retry 2s"}; !slices.Equal(b.waited, want) {
		t.Errorf("waited %v, want %v", b.waited, want)
	}
}

// A queue that has ended gives nothing out, takes nothing in, and keeps nobody waiting.
func TestShutDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(Options[string]{Workers: 2, Tenant: tenantOf, RateLimiter: workqueue.DefaultTypedControllerRateLimiter[string]()})
		ended := make(chan bool)
		for range 2 {
			go func() { _, down := q.Get(); ended <- down }()
		}
		synctest.Wait()
		q.AddAfter("a/1", time.Hour)
		q.ShutDownWithDrain()
		for range 2 {
			if !<-ended {
				t.Error("something came out")
			}
		}
		q.Add("a/1")
		if _, down := q.Get(); !down || !q.ShuttingDown() || q.Len() > 0 {
			t.Error("it goes on")
		}
	})
}

// Workers that wait are woken when a delay ends, by the earliest of them.
func TestDelaysWake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := New(Options[string]{Tenant: tenantOf, RateLimiter: workqueue.DefaultTypedControllerRateLimiter[string]()})
		began := time.Now()
		q.AddAfter("a/late", time.Hour)
		q.AddAfter("a/soon", time.Minute)
		q.AddAfter("a/last", 2*time.Hour)
		for _, c := range []struct {
			item string
			at   time.Duration
		}{{"a/soon", time.Minute}, {"a/late", time.Hour}, {"a/last", 2 * time.Hour}} {
			got, _ := q.Get()
			if got != c.item || time.Since(began) != c.at {
				t.Errorf("%s after %s, want %s after %s", got, time.Since(began), c.item, c.at)
			}
			q.Done(got)
		}
		q.ShutDown()
	})
}

// A reference model of a workqueue: the queued and active items, with their classes and due times. It
// allows any eligible item to be next.
type model struct {
	*bench
	queued  map[string]modelEntry
	working map[string]bool
	workers int
	passed  map[string]int // picks while an item could have been taken
}

type modelEntry struct {
	class Class
	at    time.Time
}

func (m *model) add(item string, c Class, after time.Duration) {
	entry := modelEntry{c, m.now.Add(max(after, 0))}
	if was, ok := m.queued[item]; ok {
		entry.class = min(entry.class, was.class)
		if was.at.Before(entry.at) {
			entry.at = was.at
		}
	}
	m.queued[item] = entry
}

// mayHave are the items that a free worker may be given.
func (m *model) mayHave() []string {
	held := map[string]int{}
	for item := range m.working {
		held[tenantOf(item)]++
	}
	var items []string
	for item, e := range m.queued {
		free := m.workers - len(m.working)
		mine := held[tenantOf(item)]
		if !m.working[item] && !e.at.After(m.now) && free > 0 && (mine == 0 || free > 1) {
			items = append(items, item)
		}
	}
	return items
}

func TestQueueIsAWorkqueue(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		workers := rapid.IntRange(1, 5).Draw(t, "workers")
		m := &model{bench: newBench(workers), workers: workers, queued: map[string]modelEntry{}, working: map[string]bool{}, passed: map[string]int{}}
		item := rapid.Custom(func(t *rapid.T) string {
			return fmt.Sprintf("%c/%d", 'a'+rapid.IntRange(0, 3).Draw(t, "tenant"), rapid.IntRange(0, 4).Draw(t, "name"))
		})
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) {
				i, c := item.Draw(t, "item"), Class(rapid.IntRange(0, int(Retry)).Draw(t, "class"))
				after := time.Duration(rapid.IntRange(0, 3).Draw(t, "after")) * time.Second
				m.add(i, c, after)
				m.later(c, after, i)
			},
			"limited": func(t *rapid.T) {
				i := item.Draw(t, "item")
				m.add(i, Edit, m.rate)
				m.AddRateLimited(i)
			},
			"pass": func(t *rapid.T) { m.pass(time.Duration(rapid.IntRange(1, 4).Draw(t, "seconds")) * time.Second) },
			"get": func(t *rapid.T) {
				may := m.mayHave()
				got := m.get()
				if got == "" && len(may) == 0 {
					return
				}
				if !slices.Contains(may, got) {
					t.Fatalf("got %q of %v", got, may)
				}
				for _, i := range may {
					m.passed[i]++
				}
				if m.passed[got] > 20*(tenantPatience+1)*(itemPatience+1) {
					t.Fatalf("%s was passed %d times", got, m.passed[got])
				}
				delete(m.passed, got)
				delete(m.queued, got)
				m.working[got] = true
			},
			"done": func(t *rapid.T) {
				if len(m.working) == 0 {
					return
				}
				i := rapid.SampledFrom(slices.Sorted(maps.Keys(m.working))).Draw(t, "item")
				delete(m.working, i)
				m.Done(i)
			},
			"": func(t *rapid.T) {
				depth := [classes]int{}
				for i, e := range m.queued {
					if !m.working[i] && !e.at.After(m.now) {
						depth[e.class]++
					}
				}
				for c, w := range m.Waiting() {
					if w.Depth != depth[c] {
						t.Fatalf("%d wait as %s, want %d", w.Depth, Class(c), depth[c])
					}
				}
				if len(m.entries) != len(m.queued) {
					t.Fatalf("%d entries, want %d", len(m.entries), len(m.queued))
				}
				if len(m.tenants) > 4 {
					t.Fatalf("%d tenants", len(m.tenants))
				}
			},
		})
	})
}

// Under concurrent use no item is processed twice at once, no tenant exceeds its share, and no add is
// lost.
func TestConcurrentUse(t *testing.T) {
	const workers, tenants, items, adds = 4, 3, 5, 400
	q := New(Options[string]{Workers: workers, Tenant: tenantOf, RateLimiter: workqueue.DefaultTypedControllerRateLimiter[string]()})
	var added, worked [tenants * items]atomic.Int64 // a version that grows, and the one that was seen
	var busy [tenants * items]atomic.Bool
	var held [tenants]atomic.Int64
	name := func(i int) string { return fmt.Sprintf("%d/%d", i%tenants, i) }
	settled := make(chan struct{}, 1)
	var working sync.WaitGroup
	for range workers {
		working.Go(func() {
			for {
				item, down := q.Get()
				if down {
					return
				}
				var tenant, i int
				if _, err := fmt.Sscanf(item, "%d/%d", &tenant, &i); err != nil {
					t.Error(err)
				}
				if busy[i].Swap(true) {
					t.Errorf("%s is worked on twice at once", item)
				}
				if n := held[tenant].Add(1); n >= workers {
					t.Errorf("tenant %d has %d workers", tenant, n)
				}
				worked[i].Store(added[i].Load())
				if i%4 == 0 {
					q.AddAfter(item, time.Microsecond)
				}
				held[tenant].Add(-1)
				busy[i].Store(false)
				q.Done(item)
				select {
				case settled <- struct{}{}:
				default:
				}
			}
		})
	}
	var adding sync.WaitGroup
	for a := range 3 {
		adding.Go(func() {
			for n := range adds {
				i := (n*7 + a) % len(added)
				added[i].Add(1)
				q.AddWithOpts(priorityqueue.AddOpts{Priority: new(Class(n % 3).Priority())}, name(i))
			}
		})
	}
	adding.Wait()
	deadline := time.After(time.Minute)
	for i := range added {
		for worked[i].Load() != added[i].Load() {
			select {
			case <-settled:
			case <-deadline:
				t.Fatalf("%s was added %d times, its last work saw %d", name(i), added[i].Load(), worked[i].Load())
			}
		}
	}
	q.ShutDown()
	working.Wait()
}
