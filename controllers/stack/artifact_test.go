package stack

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func TestChangeOrigin(t *testing.T) {
	last := &v1alpha1.StackApplied{Revision: "old", Environments: []string{"dev"}}
	const neither = "the state or a secret, not the artifact"
	for _, tc := range []struct{ reason, env, hash, digest, want string }{
		{"the node differs in the new artifact", "dev", "other", "new", "artifact new, which replaces old"},
		{"a shared node belongs to no environment", "", "other", "new", "artifact new, which replaces old"},
		{"its environment was not deployed", "prod", "other", "new", "environment 'prod', newly selected"},
		{"the artifact is the same", "dev", "other", "old", neither},
		{"the node is the same in both artifacts", "dev", "same", "new", neither},
	} {
		c := &plan.Change{Action: plan.Update, Desired: &ir.Node{Environment: tc.env}, DesiredHash: tc.hash, Prior: &state.Row{InputHash: "same"}}
		if got := changeOrigin(c, last, tc.digest); got != tc.want {
			t.Errorf("%s: got %q, want %q", tc.reason, got, tc.want)
		}
	}
}
