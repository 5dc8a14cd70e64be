package acceptance

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
)

// change takes an object from one version to another; nil means that it is not declared.
type change struct {
	name     string
	from, to *version
}

// begin returns a new object as it is before the change, and the config after it.
func (c change) begin(t *testing.T, r resource) (object, *ir.Compilation) {
	t.Helper()
	o := newObject(t, r)
	if c.from != nil {
		o.apply(o.config(*c.from))
	}
	if c.to == nil {
		empty := o.compile("", nil)
		return o, empty
	}
	return o, o.config(*c.to)
}

func (c change) expectDone(o object) {
	o.Helper()
	if c.to != nil {
		o.expect(*c.to)
		return
	}
	o.expectGone()
	o.expectEmptyState()
}

// forEachMutation runs a scenario for every changing request of every create, update and delete; n counts them from 1.
func forEachMutation(t *testing.T, scenario func(o object, c change, config *ir.Compilation, n int)) {
	forEachResource(t, all, func(t *testing.T, r resource) {
		changes := []change{{"create", nil, &r.first}, {"delete", &r.first, nil}}
		if mutable(r) {
			changes = append(changes, change{"update", &r.first, &r.second})
		}
		for _, c := range changes {
			rehearsal, config := c.begin(t, r)
			mutations := rehearsal.mutations(func() { rehearsal.apply(config) })
			if len(mutations) == 0 {
				t.Errorf("the %s changed nothing", c.name)
			}
			for i, name := range mutations {
				t.Run(fmt.Sprint(c.name, " at ", name), func(t *testing.T) {
					o, config := c.begin(t, r)
					scenario(o, c, config, i+1)
				})
			}
		}
	})
}

func TestALostResponseIsRetried(t *testing.T) {
	forEachMutation(t, func(o object, c change, config *ir.Compilation, n int) {
		var seen atomic.Int64
		o.cloud.Add(awstest.Rule{On: "*", Do: func(ctx context.Context, r awstest.Request, next awstest.Handler) *awstest.Response {
			if r.Mutates() && seen.Add(1) == int64(n) {
				return awstest.DropResponse()(ctx, r, next)
			}
			return next(ctx, r)
		}})
		o.apply(config)
		if seen.Load() < int64(n) {
			o.Fatal("no response was lost")
		}
		c.expectDone(o)
	})
}

func TestApplyAfterAKillFinishesTheChange(t *testing.T) {
	forEachMutation(t, func(o object, c change, config *ir.Compilation, n int) {
		o.applyAndKill(config, n)
		o.apply(config)
		c.expectDone(o)
	})
}

func TestApplyAfterAKillCanGoBack(t *testing.T) {
	forEachMutation(t, func(o object, c change, config *ir.Compilation, n int) {
		o.applyAndKill(config, n)
		o.apply(o.config(o.first))
		o.expect(o.first)
	})
}

func TestDestroyAfterAKillLeavesNothing(t *testing.T) {
	forEachMutation(t, func(o object, _ change, config *ir.Compilation, n int) {
		o.applyAndKill(config, n)
		o.destroy()
		o.expectGone()
	})
}

// applyAndKill leaves what a SIGKILL would leave right after the nth changing request took effect: no later request of
// the run reaches the emulator, and the stack restarts with the state of that instant.
func (s *stack) applyAndKill(config *ir.Compilation, n int) {
	s.Helper()
	var mu sync.Mutex
	atKill := make(chan *state.Snapshot, 1)
	victim := s.accessKey
	s.cloud.Add(awstest.Rule{On: "*", Do: func(ctx context.Context, r awstest.Request, next awstest.Handler) *awstest.Response {
		mu.Lock()
		defer mu.Unlock()
		if r.AccessKey != victim {
			return next(ctx, r)
		}
		if n == 0 {
			return awstest.Fail(http.StatusForbidden, "AccessDenied", "the process is dead")(ctx, r, next)
		}
		if r.Mutates() {
			if n--; n == 0 {
				atKill <- s.state()
			}
		}
		return next(ctx, r)
	}})
	_, err := s.tryApply(config, plan.OnFailureHalt)
	if len(atKill) == 0 {
		s.Fatalf("the run ended before it was killed: %v", err)
	}
	s.restart(<-atKill)
}
