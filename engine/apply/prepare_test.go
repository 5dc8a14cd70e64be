package apply_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// sized declares a node with an integer field.
func sized(key, value, size any) ir.Node {
	return node(idNamed, map[string]any{"key": key, "value": value, "size": size})
}

func TestInvalidResolvedInputIsRefusedBeforeAnyWrite(t *testing.T) {
	a, text := thing("a", "k", "1"), ref("a", "password")
	for _, c := range []struct {
		reason   string
		was, now []ir.Node
	}{
		{"a create", []ir.Node{a}, []ir.Node{a, sized("k", "1", text)}},
		{"a create, though changes of the field are ignored", []ir.Node{a}, []ir.Node{a, ignoring(sized("k", "1", text), "size")}},
		{"an update", []ir.Node{a, sized("k", "1", int64(1))}, []ir.Node{a, sized("k", "1", text)}},
		{"a replace keeps its old half", []ir.Node{a, sized("k", "1", int64(1))}, []ir.Node{a, sized("other", "1", text)}},
		{"a conditional replace", []ir.Node{a, sized(ref("a", "sum"), "1", int64(1))}, []ir.Node{thing("a", "k", "2"), sized(ref("a", "sum"), "1", text)}},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(t)
			b.mustApply(c.was)
			before := b.snapshot().Rows[idNamed]
			b.world.before = func(_ context.Context, op string, r *model.Request) error {
				if r.Node.ID == idNamed {
					t.Errorf("%s was called", op)
				}
				return nil
			}
			_, err := b.apply(c.now)
			e := failureOf(t, err, model.ProviderError, "field 'size' must be an int")
			if e.NodeID != idNamed || e.Class != model.ClassUser || strings.Contains(e.Error(), "secret") {
				t.Errorf("error %+v", e)
			}
			if diff := cmp.Diff(before, b.snapshot().Rows[idNamed]); diff != "" {
				t.Errorf("the row was written (-before +after):\n%s", diff)
			}
		})
	}
}

func TestEveryCallGetsCoercedInputs(t *testing.T) {
	b := newBench(t)
	b.onFailure = plan.OnFailureRollback
	a := thing("a", "k", "1")
	b.world.outputs = func(*model.Request) (model.Outputs, error) { return model.Outputs{"sum": "80", "label": "443"}, nil }
	var calls []string
	b.world.before = func(_ context.Context, op string, r *model.Request) error {
		switch {
		case r.Node.Name == "failing" && op == "create":
			return errors.New("denied")
		case r.Node.ID == idNamed && r.Prior == nil:
			calls = append(calls, fmt.Sprintf("%s %#v", op, r.Inputs["size"]))
		case r.Node.ID == idNamed:
			calls = append(calls, fmt.Sprintf("%s %#v, was %#v", op, r.Inputs["size"], r.Prior.Inputs["size"]))
		}
		return nil
	}
	config := []ir.Node{a, sized("k", "1", ref("a", "sum"))}
	b.mustApply(config)
	b.steady(config)
	if _, err := b.refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
	failing := thing("failing", "k", "1")
	failing.DependsOn = []string{idNamed}
	_, err := b.apply([]ir.Node{a, sized("k", "1", ref("a", "label")), failing})
	wantError(t, err, model.ProviderError, "denied")
	b.mustApply([]ir.Node{a})
	want := []string{"create 80", "read 80, was 80", "update 443, was 80", "update 80, was 443", "delete 80, was 80"}
	if diff := cmp.Diff(want, calls); diff != "" {
		t.Errorf("calls (-want +got):\n%s", diff)
	}
}

// A refresh or an older release may have recorded what the schema refuses (providers.md D20).
func TestRecordedInputsAreNotValidated(t *testing.T) {
	b := newBench(t)
	b.mustApply([]ir.Node{sized("k", "1", int64(1))})
	row := b.snapshot().Rows[idNamed].Clone()
	row.Properties["size"] = "unlimited"
	if err := b.store.Commit(t.Context(), partition, b.handle.fence, state.Batch{PutRows: []*state.Row{row}}); err != nil {
		t.Fatal(err)
	}
	if report := b.mustApply([]ir.Node{ignoring(sized("k", "2", int64(1)), "size")}); len(report.Updated) != 1 {
		t.Errorf("not updated: %+v", report)
	}
	if report := b.mustApply(nil); len(report.Deleted) != 1 {
		t.Errorf("not deleted: %+v", report)
	}
}
