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
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// opening is the provider "test" with an Open that a test writes.
type opening struct {
	served
	open func(model.Settings, model.Credentials, *model.Session) error
}

func (o opening) Open(ctx context.Context, s model.Settings, c model.Credentials, of model.Owner) (*model.Session, error) {
	session, _ := o.served.Open(ctx, s, c, of)
	return session, o.open(s, c, session)
}

func (b *bench) opening(open func(model.Settings, model.Credentials, *model.Session) error) func(string) (apply.Provider, bool) {
	return func(string) (apply.Provider, bool) { return opening{served{b.world}, open}, true }
}

// failCall lets the call "op name" end with err.
func (b *bench) failCall(call string, err error) {
	b.world.calls = nil
	b.world.before = func(_ context.Context, op string, r *model.Request) error {
		if op+" "+r.Node.Name == call {
			call = ""
			return err
		}
		return nil
	}
}

func TestProviderIsOpenedOncePerRun(t *testing.T) {
	b := newBench(t)
	find := b.opening(func(_ model.Settings, _ model.Credentials, s *model.Session) error {
		b.world.calls = append(b.world.calls, "open")
		s.Close = func() { b.world.calls = append(b.world.calls, "close") }
		return nil
	})
	b.adjust, b.onFailure = func(r *apply.Run) { r.Provider = find }, plan.OnFailureRollback
	nodes := []ir.Node{thing("a", "k", "1"), thing("b", "k", ref("a", "sum"))}
	b.failCall("create b", errBroken)
	_, _ = b.apply(nodes)
	b.wantCalls("open", "create a", "create b", "delete a", "close")
	b.mustApply(nodes)
	b.world.calls = nil
	b.mustApply(nodes)
	b.wantCalls() // nothing to do needs no credentials

	refresh := b.refresher()
	refresh.Provider, refresh.Parallelism = find, 1
	if _, err := refresh.Run(t.Context(), b.snapshot()); err != nil {
		t.Fatal(err)
	}
	b.wantCalls("open", "read a", "read b", "close")
}

func TestFailedOpenChangesNothing(t *testing.T) {
	const token = "hunter2-hunter2"
	granted := func(context.Context, string) (model.Settings, model.Credentials, error) {
		retrieve := func(context.Context, string) (map[string]string, error) {
			return map[string]string{"token": token}, nil
		}
		return model.Settings{"region": "north"}, model.Credentials{Retrieve: retrieve}, nil
	}
	for _, c := range []struct {
		reason string
		adjust func(*apply.Run)
		says   string
		class  model.Class
	}{
		{"a refusal does not repeat the credentials", func(r *apply.Run) { r.Access = granted }, "north refuses", model.ClassUnknown},
		{"credentials that cannot be had", func(r *apply.Run) {
			r.Access = func(context.Context, string) (model.Settings, model.Credentials, error) {
				return nil, model.Credentials{}, model.Errorf(model.SecretsError, model.ClassTransient, "no token yet")
			}
		}, "no token yet", model.ClassTransient},
		{"a panic", func(*apply.Run) {}, "panicked", model.ClassUnknown},
		{"an owner is never empty", func(r *apply.Run) { r.Owner = model.Owner{} }, "no owner", model.ClassUnknown},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(t)
			b.adjust = func(r *apply.Run) {
				r.Provider = b.opening(func(s model.Settings, c model.Credentials, _ *model.Session) error {
					values, _ := c.Retrieve(t.Context(), "")
					return &model.Fault{Kind: model.FaultAccessDenied, Message: fmt.Sprint(s["region"], " refuses ", values), Code: values["token"]}
				})
				c.adjust(r)
			}
			_, err := b.apply([]ir.Node{thing("a", "k", "1")})
			said := fmt.Sprint(err, model.FaultOf(err).Details())
			if !strings.Contains(said, c.says) || strings.Contains(said, token) || model.ClassOf(err) != c.class {
				t.Errorf("%s error %s", model.ClassOf(err), said)
			}
			b.wantStatuses(map[string]string{})
		})
	}
}

func TestRequestsAreRouted(t *testing.T) {
	for _, c := range []struct {
		reason, resourceType string
		properties           map[string]any
		want                 string
	}{
		{"the default account and its region", applytest.Thing, map[string]any{"provider_alias": nil}, "at /111/north"},
		{"a region of its own", applytest.Thing, map[string]any{"region": "east"}, "at /111/east"},
		{"an alias", applytest.Thing, map[string]any{"provider_alias": "audit"}, "at audit/222/south"},
		{"an alias that nobody declared", applytest.Thing, map[string]any{"provider_alias": "typo"}, "alias 'typo'"},
		{"a lost alias is not the default", applytest.Thing, map[string]any{"provider_alias": ref("gone", "id")}, "provider_alias of"},
		{"nor is a lost region", applytest.Thing, map[string]any{"region": ref("gone", "id")}, "region of"},
		{"a type without operations is never absent", "test.Other", nil, "test provider cannot read 'test.Other'"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(t)
			b.world.before = func(_ context.Context, _ string, r *model.Request) error {
				return fmt.Errorf("at %s/%s/%s", r.Alias, r.Account, r.Region)
			}
			refresh := b.refresher()
			refresh.Provider = b.opening(func(_ model.Settings, _ model.Credentials, s *model.Session) error {
				s.Accounts = map[string]model.Account{"": {ID: "111", Region: "north"}, "audit": {ID: "222", Region: "south"}}
				return nil
			})
			row := &state.Row{ID: "s:" + c.resourceType + ":a", Type: c.resourceType, Provider: "test", Properties: c.properties}
			_, err := refresh.Run(t.Context(), &state.Snapshot{Rows: map[string]*state.Row{row.ID: row}})
			wantError(t, err, model.ProviderError, c.want)
		})
	}
}

func TestFaultsAndProgressReachEvents(t *testing.T) {
	b := newBench(t)
	b.adjust = func(r *apply.Run) {
		r.Provider = b.opening(func(_ model.Settings, _ model.Credentials, s *model.Session) error {
			s.Accounts = map[string]model.Account{"": {ID: "111", Region: "north"}}
			return nil
		})
	}
	var request *model.Request
	b.world.before = func(_ context.Context, _ string, r *model.Request) error {
		request = r
		r.Report("waiting for a")
		return fmt.Errorf("tagging: %w", &model.Fault{Kind: model.FaultThrottled, Message: "slow down", Code: "Throttling", Status: 429, RequestID: "r-1", RetryAfter: time.Minute})
	}
	_, err := b.apply([]ir.Node{thing("a", "k", "1")})
	request.Report("after the call")
	var got []map[string]any
	for _, e := range b.events {
		if e.Phase == apply.EventProgress || e.Phase == "node_fail" {
			got = append(got, e.Detail)
		}
	}
	want := []map[string]any{{"message": "waiting for a"}, {
		"error": "test create of 'test.Thing' failed: tagging: slow down (Throttling, HTTP 429, request id r-1)",
		"fault": "Throttled", "code": "Throttling", "status": 429, "request_id": "r-1", "account": "111", "region": "north", "retry_after_seconds": 60.0,
	}}
	if diff := cmp.Diff(want, got); diff != "" || model.ClassOf(err) != model.ClassTransient {
		t.Errorf("class %s, events (-want +got):\n%s", model.ClassOf(err), diff)
	}
}

// providers.md 1.7, rule 3: nothing is recorded of an object that is somebody else's.
func TestAlreadyExists(t *testing.T) {
	taken := &model.Fault{Kind: model.FaultAlreadyExists}
	child := keyed("b", ref("a", "id"), "1")
	for _, c := range []struct {
		reason, call string
		from, to     []ir.Node
		rows         map[string]string
	}{
		{"a create", "create a", nil, []ir.Node{thing("a", "k", "1")}, map[string]string{}},
		{"a replace has no old half any more", "create a", []ir.Node{thing("a", "k", "1")}, []ir.Node{thing("a", "k2", "1")}, map[string]string{}},
		{"a create-first replace keeps it", "create a", []ir.Node{first(thing("a", "k", "1"))}, []ir.Node{first(thing("a", "k2", "1"))},
			map[string]string{"a": "created"}},
		{"an old half that went early comes back", "create b", []ir.Node{thing("a", "k", "1"), child}, []ir.Node{thing("a", "k2", "1"), child},
			map[string]string{"a": "created", "b": "created"}},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(t)
			b.mustApply(c.from)
			b.onFailure = plan.OnFailureRollback
			b.failCall(c.call, taken)
			report, err := b.apply(c.to)
			if e := failureOf(t, err, model.ProviderError, "import the object"); e.Class != model.ClassUnknown || len(report.RollbackFailed) > 0 {
				t.Errorf("class %s, not rolled back: %v", e.Class, report.RollbackFailed)
			}
			b.wantStatuses(c.rows)
			b.mustApply(c.to)
			b.wantThings(expected(c.to))
		})
	}
	t.Run("outputs beside it say that something was made", func(t *testing.T) {
		b := newBench(t)
		for _, outputs := range []model.Outputs{{"id": "id-1"}, {"label": "x"}} {
			b.world.outputs = func(*model.Request) (model.Outputs, error) { return outputs, taken }
			_, _ = b.apply([]ir.Node{thing("a", "k", "1")})
		}
		if row := b.snapshot().Rows["s:test.Thing:a"]; row == nil || len(row.Outputs) != 2 {
			t.Errorf("row %+v, want the outputs of both tries", row)
		}
	})
}

func TestCreateWithoutEffect(t *testing.T) {
	none := model.NoEffectError{Err: errBroken}
	for _, c := range []struct {
		reason string
		tries  []error
		rows   map[string]string
	}{
		{"the row of a first try goes", []error{none}, map[string]string{}},
		{"an earlier try may have made the object", []error{errBroken, none}, map[string]string{"a": "creating"}},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(t)
			for _, result := range c.tries {
				b.failCall("create a", result)
				if _, err := b.apply([]ir.Node{thing("a", "k", "1")}); err == nil {
					t.Fatal("the apply succeeded")
				}
			}
			b.wantStatuses(c.rows)
		})
	}
}

// Nothing is destroyed for a replacement that its provider knows to be impossible.
func TestSessionCheck(t *testing.T) {
	b := newBench(t)
	before := []ir.Node{thing("a", "k", "1")}
	b.mustApply(before)
	b.adjust = func(r *apply.Run) {
		r.Provider = b.opening(func(_ model.Settings, _ model.Credentials, s *model.Session) error {
			s.Check = func(*model.Request) error {
				return &model.Fault{Kind: model.FaultValidation, Message: "key is too long"}
			}
			return nil
		})
	}
	_, err := b.apply([]ir.Node{thing("a", "k2", "1")})
	if e := failureOf(t, err, model.ProviderError, "key is too long"); e.Class != model.ClassUser {
		t.Errorf("class %s", e.Class)
	}
	b.wantThings(expected(before))
	b.mustApply(nil) // a delete is not checked
}

// A call ends with the timeout of its type and operation, and its row stays marked.
func TestOperationTimeouts(t *testing.T) {
	one := []ir.Node{thing("a", "k", "1")}
	for _, c := range []struct {
		op       string
		from, to []ir.Node
		after    string
	}{{"create", nil, one, "1s"}, {"update", one, []ir.Node{thing("a", "k", "2")}, "2s"}, {"delete", one, nil, "3s"}, {"read", one, nil, "4s"}} {
		t.Run(c.op, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBench(t)
				b.mustApply(c.from)
				refresh := b.refresher()
				refresh.Schemas.Type(applytest.Thing).Timeouts = model.Timeouts{Create: time.Second, Update: 2 * time.Second, Delete: 3 * time.Second, Read: 4 * time.Second}
				b.adjust = func(r *apply.Run) { r.Schemas = refresh.Schemas }
				b.world.before = func(ctx context.Context, _ string, _ *model.Request) error {
					<-ctx.Done()
					return ctx.Err()
				}
				var err error
				if c.op == "read" {
					_, err = refresh.Run(t.Context(), b.snapshot())
				} else if _, err = b.apply(c.to); len(apply.InFlight(b.snapshot())) != 1 {
					t.Error("the row does not show that the outcome is unknown")
				}
				if e := failureOf(t, err, model.ProviderError, "did not finish within "+c.after); e.Class != model.ClassTransient || e.Op != c.op {
					t.Errorf("%s error of %s", e.Class, e.Op)
				}
			})
		})
	}
}

// No row says that a call succeeded before its provider has made that durable.
func TestNothingIsConfirmedWithoutFlush(t *testing.T) {
	for reason, from := range map[string][]ir.Node{"create": nil, "update": {thing("a", "k", "0")}, "replace": {thing("a", "old", "1")}} {
		b := newBench(t)
		b.mustApply(from)
		b.adjust = func(r *apply.Run) {
			r.Provider = b.opening(func(_ model.Settings, _ model.Credentials, s *model.Session) error {
				s.Flush = func(context.Context) error { panic("no disk") }
				return nil
			})
		}
		_, err := b.apply([]ir.Node{thing("a", "k", "1")})
		wantError(t, err, model.ProviderError, "could not be made durable")
		if row := b.snapshot().Rows["s:test.Thing:a"]; row.Status != state.StatusCreating || row.Outputs["id"] == nil {
			t.Errorf("%s: row %+v, want it unconfirmed and with its outputs", reason, row)
		}
	}
}
