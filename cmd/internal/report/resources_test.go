package report

import (
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func TestSupport(t *testing.T) {
	for _, c := range []struct {
		reason string
		of     model.ResourceType
		want   string
	}{
		{"no limitation", model.ResourceType{}, "full"},
		{"no operations", model.ResourceType{PlanOnly: "later"}, "plan-only"},
		{"the stronger limitation wins", model.ResourceType{PlanOnly: "later", Unsupported: "later"}, "none"},
	} {
		if got := support(&c.of); got != c.want {
			t.Errorf("%s: got %s, want %s", c.reason, got, c.want)
		}
	}
}
