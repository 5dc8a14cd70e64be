package apply_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/apply/applytest"
	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// signIn gives the next runs this default account, and returns their provider.
func (b *bench) signIn(account, region string) func(string) (apply.Provider, bool) {
	find := b.opening(func(_ model.Settings, _ model.Credentials, s *model.Session) error {
		s.Accounts = map[string]model.Account{"": {ID: account, Region: region}}
		return nil
	})
	b.adjust = func(r *apply.Run) { r.Provider = find }
	return find
}

// importAs records the object with this id as the node, under the lock of the latest run.
func (b *bench) importAs(n ir.Node, id string, adjust func(*apply.Import)) (*apply.ImportReport, error) {
	c := compiled(b, []ir.Node{n})
	g, err := graph.Build(c.Document.Edges())
	if err != nil {
		b.Fatal(err)
	}
	m := &apply.Import{
		Schemas: schemas(b), Compilation: c, Graph: g, Owner: owner, NodeTimeout: time.Minute, NewID: func() string { return "imported" },
		Record: &apply.Record{Store: b.store, Partition: partition, Lease: b.handle, Timeout: time.Minute, Now: time.Now},
	}
	adjust(m)
	return m.Run(b.ctx, b.snapshot(), []apply.ImportRequest{{NodeID: n.ID, ExternalID: id}})
}

func TestAnotherAccountIsRefused(t *testing.T) {
	a := thing("a", "k", "1")
	for reason, record := range map[string]func(*bench){
		"created":       func(b *bench) { b.mustApply([]ir.Node{a}) },
		"updated":       func(b *bench) { b.mustApply([]ir.Node{thing("a", "k", "0")}); b.mustApply([]ir.Node{a}) },
		"written ahead": func(b *bench) { b.failCall("create a", errBroken); _, _ = b.apply([]ir.Node{a}) },
		"imported": func(b *bench) {
			b.mustApply(nil)
			b.world.Objects["x"] = &applytest.Object{ID: "x", Key: "k", Value: "1"}
			_, _ = b.importAs(a, "x", func(m *apply.Import) { m.Provider = b.signIn("111", "north") })
		},
	} {
		t.Run(reason, func(t *testing.T) {
			b := newBench(t)
			b.signIn("111", "north")
			record(b)
			refresh, serial, errs := b.refresher(), b.snapshot().Serial, map[string]error{}
			refresh.Provider, b.world.calls = b.signIn("222", "north"), nil
			_, errs["delete"] = b.apply(nil)
			_, errs["create beside it"] = b.apply([]ir.Node{a, thing("b", "k", "1")})
			_, errs["refresh"] = refresh.Run(t.Context(), b.snapshot())
			_, errs["import beside it"] = b.importAs(thing("b", "k", "1"), "y", func(m *apply.Import) { m.Provider = refresh.Provider })
			for what, err := range errs {
				e := failureOf(t, err, model.ProviderError, "made in account 111, but the credentials belong to account 222")
				if e.Fault.Kind != model.FaultWrongAccount || e.Class != model.ClassUser || b.snapshot().Serial != serial {
					t.Errorf("%s: %s fault %+v, serial %d after %d", what, e.Class, e.Fault, b.snapshot().Serial, serial)
				}
			}
			b.wantCalls()
		})
	}
}

func TestUndeclaredAliasIsRefusedBeforeAnyChange(t *testing.T) {
	for reason, properties := range map[string]func(*plan.Change) map[string]any{
		"in the config": func(c *plan.Change) map[string]any { return c.Desired.Properties },
		"in the state":  func(c *plan.Change) map[string]any { return c.Prior.Properties },
	} {
		t.Run(reason, func(t *testing.T) {
			far := thing("far", "k", ref("a", "sum"))
			b := newBench(t)
			b.signIn("111", "north")
			b.mustApply([]ir.Node{thing("a", "k", "1"), far})
			b.world.calls = nil
			p := b.plan(compiled(b, []ir.Node{thing("a", "k", "2"), far}))
			properties(&p.Changes[1])[model.AliasField] = "audit" // the test type has no such field
			_, err := b.run(b.ctx, p)
			wantError(t, err, model.ProviderError, "far needs the account alias 'audit'")
			b.wantCalls()
		})
	}
}

func TestNodeKeepsItsDefaultRegion(t *testing.T) {
	b := newBench(t)
	b.signIn("111", "north")
	b.mustApply([]ir.Node{thing("a", "k", "1")})
	b.signIn("111", "south")
	b.world.before = func(_ context.Context, op string, r *model.Request) error {
		if want := map[string]string{"a": "north", "b": "south"}[r.Node.Name]; r.Region != want {
			t.Errorf("%s %s went to %s, want %s", op, r.Node.Name, r.Region, want)
		}
		return nil
	}
	b.mustApply([]ir.Node{thing("a", "k", "2"), thing("b", "k", "1")})
	b.mustApply(nil)
}

func TestPriorSaysWhetherItWasConfirmed(t *testing.T) {
	type step struct {
		nodes []ir.Node
		hangs string // the call that runs into the node timeout
	}
	one, two, moved := []ir.Node{thing("a", "k", "1")}, []ir.Node{thing("a", "k", "2")}, []ir.Node{thing("a", "k2", "2")}
	for _, c := range []struct {
		reason string
		steps  []step
		want   string // the calls for a, each with the value of its Prior, and "?" if that is unconfirmed
	}{
		{"a second try has the inputs of the first", []step{{one, "create a"}, {two, ""}}, "create, create 1?, read 2"},
		{"a delete confirms nothing", []step{{one, "create a"}, {nil, "delete a"}, {nil, "delete a"}}, "create, delete 1?, delete 1?, read 1?"},
		{"an interrupted update", []step{{one, ""}, {two, "update a"}}, "create, update 1, read 1"},
		{"an interrupted delete, and a create over it", []step{{one, ""}, {nil, "delete a"}, {one, "create a"}}, "create, delete 1, create 1, read 1"},
		{"a replace begins anew", []step{{one, ""}, {moved, "create a"}}, "create, delete 1, create, read 2?"},
		{"so does a create-first one", []step{{one, ""}, {[]ir.Node{first(moved[0])}, ""}}, "create, create, delete 1, read 2"},
		{"the undo of a create", []step{{[]ir.Node{one[0], thing("b", "k", ref("a", "sum"))}, "create b"}}, "create, delete 1"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBench(t)
				b.onFailure = plan.OnFailureRollback
				var got []string
				for _, s := range c.steps {
					b.world.before = func(ctx context.Context, op string, r *model.Request) error {
						if r.Node.Name == "a" {
							got = append(got, op+priorText(r.Prior))
						}
						if op+" "+r.Node.Name == s.hangs {
							<-ctx.Done()
						}
						return ctx.Err()
					}
					_, _ = b.apply(s.nodes)
				}
				_, err := b.refresh(t.Context())
				if diff := cmp.Diff(c.want, strings.Join(got, ", ")); diff != "" || err != nil {
					t.Errorf("%v, calls (-want +got):\n%s", err, diff)
				}
			})
		})
	}
}

func priorText(p *model.Prior) string {
	switch {
	case p == nil:
		return ""
	case p.Unconfirmed:
		return fmt.Sprint(" ", p.Inputs["value"], "?")
	}
	return fmt.Sprint(" ", p.Inputs["value"])
}
