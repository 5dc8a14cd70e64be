package apply_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// An output that can not be made is an error; one whose source does not exist yet waits
// (EX-19).
func TestOutputsThatDoNotResolve(t *testing.T) {
	for _, c := range []struct {
		reason string
		value  any
		says   string // "" = skipped
	}{
		{"a combinator that does not exist", map[string]any{"$transform": map[string]any{"op": "evil", "args": []any{}}}, "'evil' does not exist"},
		{"a position that is out of range", model.Transform{Op: "index", Args: []any{[]any{"x"}, int64(7)}}.Marker(), "out of range"},
		{"deep inside", []any{map[string]any{"k": model.Transform{Op: "join", Args: []any{"-", "text"}}.Marker()}}, "join takes a list"},
		{"a stack output that nobody committed", model.StackOutputMarker("elsewhere:x"), ""},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(t)
			report, err := b.apply([]ir.Node{thing("a", "k", "1")}, ir.Output{Key: "s:o", Value: c.value})
			if c.says == "" {
				if err != nil || len(b.snapshot().Outputs) != 0 {
					t.Errorf("got %v and outputs %v, want none", err, b.snapshot().Outputs)
				}
				return
			}
			if err == nil || !strings.Contains(err.Error(), "output 's:o'") || !strings.Contains(err.Error(), c.says) {
				t.Errorf("got %v, want an error that names the output and says %q", err, c.says)
			}
			if len(report.Created) != 1 || len(b.snapshot().Outputs) != 0 {
				t.Errorf("created %v, outputs %v", report.Created, b.snapshot().Outputs)
			}
		})
	}
}

// What the outputs are together is bounded too, and known only in the run (hostile tenants).
func TestOutputsTogether(t *testing.T) {
	const each = 1<<20 - 2 // a text that is as large as one value may be, with its quotes
	const id = "id-1"
	declared := func(n int) (outputs []ir.Output) {
		for i := range n {
			text := model.Transform{Op: "concat", Args: []any{ref("a", "id"), strings.Repeat("x", each-len(id))}}
			outputs = append(outputs, ir.Output{Key: fmt.Sprintf("s:o%02d", i), Value: text.Marker()})
		}
		return outputs
	}
	nodes := []ir.Node{thing("a", "k", "1")}
	t.Run("as much as there is room for", func(t *testing.T) {
		b := newBench(t)
		b.mustApply(nodes, declared(16)...)
		if got := len(b.snapshot().Outputs); got != 16 {
			t.Errorf("%d outputs", got)
		}
		idle := apply.NoopReport(t.Context(), b.plan(compiled(b, nodes, declared(18)...)), schemas(b), apply.Secrets{})
		if _, over := idle.Outputs["s:o16"]; over || len(idle.Outputs) != 16 {
			t.Errorf("a run with nothing to do tells %d outputs", len(idle.Outputs))
		}
	})
	t.Run("more", func(t *testing.T) {
		b := newBench(t)
		report, err := b.apply(nodes, declared(18)...)
		if !model.IsKind(err, model.StateError) || model.ClassOf(err) != model.ClassUser {
			t.Fatalf("got %v, want a user's StateError", err)
		}
		for _, says := range []string{"output 's:o16'", "17825792 bytes", "16777216"} {
			if !strings.Contains(err.Error(), says) {
				t.Errorf("%v does not say %s", err, says)
			}
		}
		if _, more := report.Outputs["s:o17"]; more || len(report.Outputs) != 16 || len(report.Created) != 1 || len(b.snapshot().Outputs) != 0 {
			t.Errorf("told %d outputs, created %v, committed %d", len(report.Outputs), report.Created, len(b.snapshot().Outputs))
		}
	})
}
