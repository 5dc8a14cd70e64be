package apply_test

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// closing is a store that takes no write any more once it was closed.
type closing struct {
	state.Writer
	err    error // nil = it is open
	writes int   // since then
	asked  func()
}

func (s *closing) Commit(ctx context.Context, p string, f model.Fence, batch state.Batch) error {
	if s.err == nil {
		return s.Writer.Commit(ctx, p, f, batch)
	}
	s.writes++
	if s.asked != nil {
		s.asked()
	}
	return s.err
}

func stateAway(class model.Class, cause error) error {
	return model.Errorf(model.StateError, class, "write: %w", cause)
}

// TestStateTakesNoWrite: what cannot be recorded is not undone either, and no write is
// tried that cannot succeed: a full disk ends a run at once.
func TestStateTakesNoWrite(t *testing.T) {
	nodes := failing([]ir.Node{thing("a", "k", "1"), thing("b", "k", ref("a", "sum"))})
	for _, c := range []struct {
		reason, closes string // the node whose create is the last that the store is open for
		err            error
		writes         int
		skipped        bool
	}{
		{"a row that is not confirmed", "b", stateAway(model.ClassUser, state.ErrUnwritable), 1, true},
		{"the first write of a rollback", "z", stateAway(model.ClassUser, state.ErrUnwritable), 1, false},
		{"nor is a store asked again that was away for too long", "z", stateAway(model.ClassTransient, state.ErrUnavailable), 1, false},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := rollingBack(t, nil)
			store := &closing{Writer: b.store}
			b.writer = store
			b.world.before = func(_ context.Context, _ string, r *model.Request) error {
				if r.Node.Name == c.closes {
					store.err = c.err
				}
				if r.Node.Name == "z" {
					return errBroken
				}
				return nil
			}
			report, err := b.apply(nodes)
			if err == nil || store.writes != c.writes {
				t.Errorf("%v; it was asked for %d writes, want %d", err, store.writes, c.writes)
			}
			if slices.ContainsFunc(b.world.calls, func(call string) bool { return strings.HasPrefix(call, "delete") }) {
				t.Errorf("something was undone: %v", b.world.calls)
			}
			if (report.RollbackSkipped != nil) != c.skipped {
				t.Errorf("report %+v", report)
			}
			if !c.skipped {
				if diff := cmp.Diff([]string{idA, idB}, slices.Sorted(maps.Keys(report.RollbackFailed))); diff != "" {
					t.Errorf("rollback failed (-want +got):\n%s", diff)
				}
				if says := report.RollbackFailed[idA]; !strings.Contains(says, "could not be written") {
					t.Errorf("of what was not attempted it says %q", says)
				}
			}
		})
	}
}

// TestInterruptedWhileTheStoreIsAway: who interrupts a run does not wait for its store.
func TestInterruptedWhileTheStoreIsAway(t *testing.T) {
	b := rollingBack(t, nil)
	ctx, cancel := context.WithCancel(t.Context())
	store := &closing{Writer: b.store, asked: cancel}
	b.writer = store
	b.adjust = func(r *apply.Run) {
		r.Parallelism, r.Backoff = 1, func(int) (time.Duration, bool) { return time.Hour, true }
	}
	b.world.before = func(context.Context, string, *model.Request) error {
		store.err = stateAway(model.ClassTransient, state.ErrUnavailable)
		return nil
	}
	report, err := b.run(ctx, b.plan(compiled(t, []ir.Node{thing("a", "k", "1")})))
	if err == nil || store.writes != 1 || report.RollbackSkipped == nil {
		t.Errorf("%v after %d writes, report %+v", err, store.writes, report)
	}
	b.wantStatuses(map[string]string{"a": "creating"})
}
