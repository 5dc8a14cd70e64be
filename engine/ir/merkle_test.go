package ir_test

import (
	"slices"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
)

func TestIgnoredPropertiesAreDistinctAndPresent(t *testing.T) {
	n := ir.Node{Properties: map[string]any{"a": nil, "b": "x", "c": "y"}, IgnoreChanges: []string{"c", "a", "absent", "c"}}
	if got := n.IgnoredProperties(); !slices.Equal(got, []string{"a", "c"}) {
		t.Errorf("got %q, want a and c", got)
	}
}
