package planview

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// maxOrigins bounds the text of origins, in bytes.
const maxOrigins = 8 << 10

// origins is the section of plan.txt that groups the changes by where they come from, or "".
func (v View) origins() string {
	if v.Origin == nil {
		return ""
	}
	nodes := map[string][]string{}
	for i := range v.Plan.Changes {
		if c := &v.Plan.Changes[i]; c.Pending() {
			origin := v.Origin(c)
			nodes[origin] = append(nodes[origin], safetext.Name(c.NodeID))
		}
	}
	if len(nodes) == 0 {
		return ""
	}
	var text strings.Builder
	for _, origin := range slices.Sorted(maps.Keys(nodes)) {
		fmt.Fprintf(&text, "\n  %d from %s: %s", len(nodes[origin]), origin, model.Listed(nodes[origin], ", "))
	}
	return "\nWhere the changes come from:" + clip.To(text.String(), maxOrigins) + "\n"
}

// payloadOf is a change as plan.json shows it.
func (v View) payloadOf(c *plan.Change) map[string]any {
	payload := c.Payload()
	if v.Origin != nil && c.Pending() {
		payload["origin"] = v.Origin(c)
	}
	return payload
}
