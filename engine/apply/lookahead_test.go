package apply_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/apply/applytest"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// crowd is n independent nodes of a type.
func crowd(resourceType string, n int, value any) []ir.Node {
	nodes := make([]ir.Node, n)
	for i := range nodes {
		nodes[i] = node(fmt.Sprintf("s:%s:n%03d", resourceType, i), map[string]any{"key": fmt.Sprint(i), "value": value})
	}
	return nodes
}

// applyPaused starts an apply and returns when all of it is blocked; wait gives its error.
func (b *bench) applyPaused(nodes []ir.Node) (wait func() error) {
	ended := make(chan error)
	go func() {
		_, err := b.apply(nodes)
		ended <- err
	}()
	synctest.Wait()
	return func() error { return <-ended }
}

// holdCalls blocks every provider call until resume, and then lets it end with result.
func (b *bench) holdCalls(result error) (resume func()) {
	gate := make(chan struct{})
	b.world.calls = nil
	b.world.before = func(context.Context, string, *model.Request) error {
		<-gate
		return result
	}
	return func() { close(gate) }
}

// providers.md D15 holds for a node that waits for its slot as well.
func TestLookaheadValidatesInputs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		resume := b.holdCalls(nil)
		wait := b.applyPaused(append(crowd(applytest.Thing, 4, "1"), thing("z", "k", []any{"no text"})))
		resume()
		wantError(t, wait(), model.ProviderError, "value")
		if b.statuses()["z"] != "" || len(b.world.calls) != 4 {
			t.Errorf("rows %v, calls %q", b.statuses(), b.world.calls)
		}
	})
}

func TestLookahead(t *testing.T) {
	things, large := crowd(applytest.Thing, 300, "1"), thing("large", "k", strings.Repeat("x", 40<<10))
	for _, c := range []struct {
		reason      string
		from, to    []ir.Node
		parallelism int
		marked      int
	}{
		{"new nodes are written ahead of their slots", nil, things, 4, 4 + 256},
		{"parallelism 1 is one step after the other", nil, things, 1, 1},
		{"an update marks its row at the last moment", things, crowd(applytest.Thing, 300, "2"), 4, 4},
		{"so does a delete", things, nil, 4, 4},
		{"a crash would report untraceable nodes as leaks", nil, crowd(applytest.Ticket, 20, "1"), 4, 4},
		{"nothing is claimed that is there already", nil, crowd(applytest.Thing, 20, "occupied"), 4, 4},
		{"large inputs do not pile up", []ir.Node{large}, append(crowd(applytest.Thing, 20, ref("large", "sum")), large), 4, 4},
	} {
		t.Run(c.reason, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBench(t)
				b.mustApply(c.from)
				b.adjust = func(r *apply.Run) {
					r.Parallelism = c.parallelism
					r.Provider = b.opening(func(_ model.Settings, _ model.Credentials, s *model.Session) error {
						s.Occupied = func(r *model.Request) bool { return r.Inputs["value"] == "occupied" }
						return nil
					})
				}
				resume := b.holdCalls(nil)
				wait := b.applyPaused(c.to)
				if marked := len(apply.InFlight(b.snapshot())); marked != c.marked || len(b.world.calls) != c.parallelism {
					t.Errorf("%d rows marked and %d calls, want %d and %d", marked, len(b.world.calls), c.marked, c.parallelism)
				}
				resume()
				if err := wait(); err != nil {
					t.Fatal(err)
				}
				b.steady(c.to)
			})
		})
	}
}

// A run that stops leaves no row, and tells no event, of a node that never had its turn.
func TestLookaheadIsWithdrawn(t *testing.T) {
	for _, c := range []struct {
		reason        string
		result, cause error
		onFailure     string
		rows          int
	}{
		{"the failed creates stay", errBroken, nil, plan.OnFailureHalt, 4},
		{"an interrupt undoes everything", nil, context.Canceled, plan.OnFailureRollback, 0},
		{"a hand-over keeps what was made", nil, apply.ErrHandOver, plan.OnFailureRollback, 4},
	} {
		t.Run(c.reason, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBench(t)
				ctx, cancel := context.WithCancelCause(t.Context())
				defer cancel(nil)
				b.ctx, b.onFailure = ctx, c.onFailure
				resume := b.holdCalls(c.result)
				wait := b.applyPaused(crowd(applytest.Thing, 50, "1"))
				if c.cause != nil {
					cancel(c.cause)
				}
				resume()
				if err := wait(); err == nil || len(b.snapshot().Rows) != c.rows {
					t.Errorf("error %v and rows %v, want an error and %d rows", err, b.statuses(), c.rows)
				}
				for _, e := range b.events {
					if model.LocalName(e.NodeID) > "n003" {
						t.Errorf("%s of %s", e.Phase, e.NodeID)
					}
				}
			})
		})
	}
}

// slowConfirmations holds back every write but those ahead of a call.
type slowConfirmations struct {
	state.Writer
	gate chan struct{}
}

func (s slowConfirmations) Commit(ctx context.Context, p string, f model.Fence, batch state.Batch) error {
	if !batch.WriteAhead {
		<-s.gate
	}
	return s.Writer.Commit(ctx, p, f, batch)
}

// Neighbours go on while a node is being confirmed; what depends on it does not.
func TestSlotIsFreeBeforeTheConfirmation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, gate := newBench(t), make(chan struct{})
		b.writer = slowConfirmations{b.store, gate}
		wait := b.applyPaused(append(crowd(applytest.Thing, 20, "1"), thing("reader", "k", ref("n000", "sum"))))
		if len(b.world.calls) != 20 {
			t.Errorf("calls %q, want all but the reader's", b.world.calls)
		}
		close(gate)
		if err := wait(); err != nil {
			t.Fatal(err)
		}
	})
}

// EX-18: a write-ahead that has waited for its slot proves nothing any more.
func TestOldWriteAheadIsNoProof(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, gate := newBench(t), make(chan struct{})
		b.writer = slowConfirmations{b.store, gate}
		var seconds atomic.Int64
		b.adjust = func(r *apply.Run) { r.Now = func() time.Time { return time.Unix(seconds.Load(), 0) } }
		resume := b.holdCalls(nil)
		wait := b.applyPaused(crowd(applytest.Thing, 20, "1"))
		if err := b.store.Claim(t.Context(), partition, model.Fence{Epoch: 9, Holder: "other"}); err != nil {
			t.Error(err)
		}
		seconds.Add(1)
		resume()
		synctest.Wait()
		close(gate)
		wantError(t, wait(), model.FencedWriteError, "")
		if len(b.world.calls) != 4 {
			t.Errorf("calls %q, want only the four that were under way", b.world.calls)
		}
	})
}

// switchedStore is unavailable while it is off.
type switchedStore struct {
	state.Writer
	off *atomic.Bool
}

func (s switchedStore) Commit(ctx context.Context, p string, f model.Fence, batch state.Batch) error {
	if s.off.Load() {
		return state.ErrUnavailable
	}
	return s.Writer.Commit(ctx, p, f, batch)
}

func (s switchedStore) CheckFence(ctx context.Context, p string, f model.Fence) error {
	return s.Commit(ctx, p, f, state.Batch{})
}

// Once a write has found no store, what is written ahead waits for it as well.
func TestNoCallStartsDuringAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, off, finish := newBench(t), &atomic.Bool{}, make(chan struct{})
		b.writer = switchedStore{b.store, off}
		b.adjust = func(r *apply.Run) { r.Backoff = func(int) (time.Duration, bool) { return time.Second, true } }
		b.world.before = func(context.Context, string, *model.Request) error {
			<-finish
			return nil
		}
		wait := b.applyPaused(crowd(applytest.Thing, 20, "1"))
		off.Store(true)
		finish <- struct{}{}
		synctest.Wait()
		called := len(b.world.calls)
		close(finish)
		synctest.Wait()
		if len(b.world.calls) != called {
			t.Errorf("%d calls, %d when the outage showed", len(b.world.calls), called)
		}
		off.Store(false)
		if err := wait(); err != nil {
			t.Fatal(err)
		}
	})
}

// fillingStore has room for the nodes n000 to n003 alone.
type fillingStore struct{ state.Writer }

func (s fillingStore) Commit(ctx context.Context, p string, f model.Fence, batch state.Batch) error {
	if len(batch.PutRows) > 0 && model.LocalName(batch.PutRows[0].ID) > "n003" {
		return state.ErrUnwritable
	}
	return s.Writer.Commit(ctx, p, f, batch)
}

func TestFailedLookaheadDoesNotWaitForASlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		b.writer = fillingStore{b.store}
		resume := b.holdCalls(nil)
		wait := b.applyPaused(crowd(applytest.Thing, 20, "1"))
		if !slices.ContainsFunc(b.events, func(e apply.Event) bool { return e.Phase == "node_fail" }) {
			t.Error("the failure is not told while the slots are taken")
		}
		resume()
		if e := failureOf(t, wait(), model.StateError, "could not be written"); len(e.AlsoFailed) > 0 || len(b.world.calls) != 4 {
			t.Errorf("also failed: %v, calls %q", e.AlsoFailed, b.world.calls)
		}
	})
}
