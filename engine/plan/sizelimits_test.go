package plan_test

import (
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/resolve"
)

// A node, or an output, that is known to become larger than a value may be is refused before
// anything is locked, with its size.
func TestLargerThanAValueMayBe(t *testing.T) {
	joined := func(times int, v any) map[string]any {
		args := make([]any, times)
		for i := range args {
			args[i] = v
		}
		return model.Transform{Op: "concat", Args: args}.Marker()
	}
	many := joined(20_000, ref(netID, "id"))
	for _, c := range []struct {
		reason  string
		value   any
		netBusy bool
		says    string // "" = it is let through
	}{
		{"a literal", strings.Repeat("x", resolve.MaxValue), false, "field 'content': it is larger than the 1048576 bytes"},
		{"a text that is made of what is recorded", many, false, "would have 1280000"},
		{"a text that is made of what the run makes anew", many, true, ""},
		{"a text that fits", joined(10, ref(netID, "id")), false, ""},
	} {
		t.Run(c.reason, func(t *testing.T) {
			snapshot := applied(t, network())
			snapshot.Rows[netID].Outputs["id"] = strings.Repeat("i", 64)
			edited := network()
			edited.nodes[fileID].Properties["content"] = c.value
			if c.netBusy {
				edited.nodes[netID].Properties["tags"] = map[string]any{"moved": "yes"}
			}
			err := mustPlan(t, edited, snapshot).Unsupported()
			if c.says == "" {
				if err != nil {
					t.Fatal(err)
				}
				return
			}
			checkRefusal(t, err, model.ProviderError, fileID, c.says)
			edited = network()
			edited.output("n:o", c.value)
			says := strings.TrimPrefix(c.says, "field 'content': ")
			checkRefusal(t, mustPlan(t, edited, snapshot).Unsupported(), model.ProviderError, "output 'n:o'", says)
		})
	}
}
