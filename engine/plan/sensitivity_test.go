package plan_test

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// What is declared and what is recorded are looked at together, and together they may go in
// circles; a secret comes out of them wherever it comes in.
func TestSecrecyOfBothSides(t *testing.T) {
	const a, b, c, d = "n:local.File:a", "n:local.File:b", "n:local.File:c", "n:local.File:d"
	sum := func(id string) map[string]any { return ref(id, "checksum") }
	snapshot := emptySnapshot()
	for id, content := range map[string]any{
		a: sum(b), // as b reads a in the config
		b: "plain",
		c: []any{sum(a), map[string]any{"deep": sum(b)}},
		d: "plain",
	} {
		snapshot.Rows[id] = &state.Row{ID: id, Type: "local.File", Status: state.StatusCreated, Properties: map[string]any{"path": id, "content": content}}
	}
	config := newConfig()
	for id, content := range map[string]any{
		a: map[string]any{"x": handle("s"), "y": sum(b)},
		b: sum(a),
		d: "plain",
	} {
		config.add(id, map[string]any{"path": id, "content": content})
	}
	nodes := make([]ir.Node, 0, len(config.nodes))
	for _, id := range []string{a, b, d} {
		nodes = append(nodes, *config.nodes[id])
	}
	for _, tc := range []struct {
		why    string
		value  any
		secret bool
	}{
		{"made from a handle", sum(a), true},
		{"declared to read it", sum(b), true},
		{"recorded to read what does, and not declared any more", sum(c), true},
		{"in the depths", []any{"x", map[string]any{"k": sum(c)}}, true},
		{"a handle itself", handle("s"), true},
		{"what has nothing to do with it", sum(d), false},
		{"an input that comes back as it was given", ref(a, "path"), false},
		{"an input with a secret that comes back", ref(a, "content"), true},
		{"of a type that is not known", ref("n:gone.Type:x", "id"), true},
		{"data", map[string]any{"a": []any{int64(1), nil}}, false},
	} {
		for range 8 { // whatever the order of a map
			s := plan.NewSecrecy(derivingSchemas(t), &ir.Document{Nodes: nodes}, snapshot)
			if got := s.Value(tc.value); got != tc.secret {
				t.Errorf("%s: secret is %t", tc.why, got)
			}
		}
	}
}

// derivingSchemas are those of the tests, with a file that says what its checksum is of.
func derivingSchemas(t *testing.T) *model.Schemas {
	t.Helper()
	schemas := testSchemas(t)
	schemas.Type("local.File").Field("checksum").DerivedFrom = []string{"content"}
	return schemas
}
