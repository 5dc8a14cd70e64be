package apply_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// asking is a provider that has its effects under the guard of the call, and loses the lock
// of the run somewhere in one.
type asking struct {
	*world
	node    string // whose call loses the lock; "" = none
	op      string // of that call
	when    string
	loses   func()
	without []string // calls that came without a guard
}

// Moments of a loss in a call.
const (
	waiting  = "while the call waits"
	within   = "in the effect"
	ended    = "after the effect"
	unasked  = "in a call that never asks"
	offEvery = ""
)

func (a *asking) call(op string, r *model.Request, effect func() error) error {
	if r.Guard == nil {
		a.without = append(a.without, op+" "+r.Node.Name)
	}
	if r.Node.Name != a.node || op != a.op {
		return r.Guard.Do(effect)
	}
	switch a.when {
	case unasked:
		a.loses()
		return effect()
	case waiting:
		a.loses()
		return r.Guard.Do(effect)
	case within:
		return r.Guard.Do(func() error { a.loses(); return effect() })
	}
	err := r.Guard.Do(effect)
	a.loses()
	return err
}

func (a *asking) Create(ctx context.Context, r *model.Request) (out model.Outputs, err error) {
	err = a.call("create", r, func() error { out, err = a.world.Create(ctx, r); return err })
	return out, err
}

func (a *asking) Update(ctx context.Context, r *model.Request) (out model.Outputs, err error) {
	err = a.call("update", r, func() error { out, err = a.world.Update(ctx, r); return err })
	return out, err
}

func (a *asking) Delete(ctx context.Context, r *model.Request) error {
	return a.call("delete", r, func() error { return a.world.Delete(ctx, r) })
}

// EX-18: whatever a run does, its calls come with a guard. Rollbacks too.
func TestEveryCallHasAGuard(t *testing.T) {
	undone := 0
	for _, c := range gated {
		for _, broken := range []string{"", "a", "b", "c"} {
			b := newBench(t)
			a := &asking{world: b.world, when: offEvery}
			b.provider, b.onFailure = a, plan.OnFailureRollback
			b.adjust = func(r *apply.Run) { r.Parallelism = 1 }
			b.mustApply(c.from)
			if broken != "" {
				b.breaking(broken)
			}
			report, _ := b.apply(c.to)
			undone += len(report.RolledBack)
			if len(a.without) > 0 {
				t.Errorf("%s, %q broken: without a guard: %q", c.reason, broken, a.without)
			}
		}
	}
	if undone < 8 {
		t.Errorf("only %d undos; the test covers none", undone)
	}
}

// A call that was under way when the lock went: what waited does nothing, and what may have
// been done since is named, in the report, in the error and in an event (EX-18).
func TestCallThatOutlivesTheLock(t *testing.T) {
	before := []ir.Node{thing("a", "k", "1")}
	for _, way := range []struct {
		op        string
		from, to  []ir.Node
		untouched map[string]string // the world where the effect did not happen
	}{
		{"create", nil, before, map[string]string{}},
		{"update", before, []ir.Node{thing("a", "k", "2")}, map[string]string{"a": "k=1"}},
		{"delete", before, nil, map[string]string{"a": "k=1"}},
	} {
		for when, want := range map[string]struct{ done, late bool }{
			waiting: {false, false}, within: {true, true}, ended: {true, false}, unasked: {true, true},
		} {
			t.Run(way.op+" "+when, func(t *testing.T) {
				b := newBench(t)
				b.mustApply(way.from)
				b.provider = &asking{world: b.world, node: "a", op: way.op, when: when, loses: func() { b.handle.lose() }}
				report, err := b.apply(way.to)
				e := failureOf(t, err, model.LeaseLostError, "the lock was lost")
				if done := !cmp.Equal(way.untouched, b.world.things(t)); done != want.done {
					t.Errorf("the effect happened: %t", done)
				}
				if said := len(report.Created) + len(report.Updated) + len(report.Deleted); said > 0 {
					t.Errorf("the report says that it was done: %+v", report)
				}
				var late []string
				if want.late {
					late = []string{idA}
				}
				if diff := cmp.Diff(late, report.Late); diff != "" {
					t.Errorf("late (-want +got):\n%s", diff)
				}
				if says := strings.Contains(e.Error(), idA+" may have been written late"); says != want.late || slices.Equal(e.Nodes, []string{idA}) != want.late {
					t.Errorf("nodes %q: %s", e.Nodes, e)
				}
				told := slices.ContainsFunc(b.events, func(e apply.Event) bool { return e.Phase == apply.EventLate && e.NodeID == idA && e.Action == way.op })
				if told != want.late {
					t.Errorf("an event tells of it: %t", told)
				}
			})
		}
	}
}

// So it is in a rollback: what it had begun to undo is named.
func TestUndoThatOutlivesTheLock(t *testing.T) {
	b := newBench(t)
	b.adjust = func(r *apply.Run) { r.Parallelism = 1 }
	b.onFailure = plan.OnFailureRollback
	b.provider = &asking{world: b.world, node: "a", op: "delete", when: within, loses: func() { b.handle.lose() }}
	b.breaking("b")
	report, err := b.apply([]ir.Node{thing("a", "k", "1"), thing("b", "k", ref("a", "sum"))})
	e := failureOf(t, err, model.ProviderError, "may have been written late")
	if diff := cmp.Diff([]string{idA}, report.Late); diff != "" || !slices.Equal(e.Nodes, report.Late) {
		t.Errorf("late (-want +got):\n%s", diff)
	}
}

// A call that is given up on gets through its guard no more, whether the lock is held or not.
func TestAbandonedCallIsStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		release, after := make(chan struct{}), make(chan error, 1)
		b.world.before = func(_ context.Context, _ string, r *model.Request) error {
			<-release // deaf to its context
			after <- r.Guard.Check()
			return errors.New("stopped")
		}
		_, err := b.apply([]ir.Node{thing("a", "k", "1")})
		wantError(t, err, model.ProviderError, "did not finish within 1m0s")
		close(release)
		if err := <-after; err == nil {
			t.Error("a call that nobody waits for may go on")
		}
	})
}
