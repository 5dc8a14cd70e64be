package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// StateNode is what state show prints as JSON (cli.md 8).
type StateNode struct {
	SchemaVersion   int            `json:"schema_version"`
	OK              bool           `json:"ok"`
	State           string         `json:"state"`
	NodeID          string         `json:"node_id"`
	Type            string         `json:"type"`
	Provider        string         `json:"provider"`
	ProviderVersion string         `json:"provider_version"`
	Status          string         `json:"status"`
	Drifted         bool           `json:"drifted"`
	PreventDestroy  bool           `json:"prevent_destroy"`
	DependsOn       []string       `json:"depends_on"`
	Properties      jsondoc.Values `json:"properties"`
	Outputs         jsondoc.Values `json:"outputs"`
}

// NewStateNode describes a row. id differs from row.ID for the old half of a replace.
// properties and outputs are printed as they are; see Redact.
func NewStateNode(stateLabel, id string, row *state.Row, properties, outputs map[string]any) *StateNode {
	return &StateNode{
		SchemaVersion: jsondoc.SchemaVersion, OK: true, State: stateLabel, NodeID: id, Type: row.Type, Provider: row.Provider,
		ProviderVersion: row.ProviderVersion, Status: row.Status, Drifted: row.InputHash == "", PreventDestroy: row.PreventDestroy,
		DependsOn: append([]string{}, row.Dependencies...), Properties: properties, Outputs: outputs,
	}
}

// Redact replaces secret values with Sensitive, by the same rules as a plan. A field is secret if it
// contains a secret handle or a sealed value at any depth, if derived says it was computed from a
// secret, or if the schema marks it sensitive and reveal is false.
func Redact(fields map[string]any, schema *model.ResourceType, reveal bool, derived func(name string) bool) map[string]any {
	shown := make(map[string]any, len(fields))
	for name, v := range fields {
		declared := false
		if schema != nil && !reveal && v != nil {
			f := schema.Field(name)
			declared = f != nil && f.Sensitive && !f.FromSource
		}
		if declared || derived(name) || model.HoldsSealed(v) || model.HoldsSecret(v) {
			v = Sensitive
		}
		shown[name] = v
	}
	return shown
}

// Text renders the node with one field per line.
func (n *StateNode) Text(s terminal.Screen) string {
	var b strings.Builder
	line := func(name, value string) { fmt.Fprintf(&b, "  %-12s%s\n", name, value) }
	b.WriteString(s.Styled(terminal.Strong, safetext.Name(n.NodeID)) + "\n")
	line("type", safetext.Name(n.Type))
	line("provider", safetext.Name(strings.TrimSpace(n.Provider+" "+n.ProviderVersion)))
	if n.Drifted {
		line("status", s.Styled(terminal.Notice, driftedStatus)+" ("+safetext.Name(n.Status)+", and the next plan cannot take it for unchanged)")
	} else {
		line("status", safetext.Name(n.Status))
	}
	guard := "none"
	if n.PreventDestroy {
		guard = "prevent_destroy"
	}
	line("guard", guard)
	for i, id := range n.DependsOn {
		name := ""
		if i == 0 {
			name = "depends on"
		}
		line(name, safetext.Name(id))
	}
	for _, part := range []struct {
		name   string
		fields map[string]any
	}{{"inputs", n.Properties}, {"outputs", n.Outputs}} {
		if len(part.fields) == 0 {
			fmt.Fprintf(&b, "%s: none\n", part.name)
			continue
		}
		fmt.Fprintf(&b, "%s:\n", part.name)
		for _, name := range slices.Sorted(maps.Keys(part.fields)) {
			fmt.Fprintf(&b, "  %s = %s\n", safetext.Name(name), safetext.Line(model.ReprWith(part.fields[name], markerText)))
		}
	}
	return b.String()
}

// markerText renders placeholders and references, which are not quoted like plain values.
func markerText(v model.Value) (string, bool) {
	if v == Sensitive {
		return Sensitive, true
	}
	if ref, ok := model.AsReference(v); ok {
		return safetext.Name(ref.NodeID + "." + ref.Output), true
	}
	if key, ok := model.AsStackOutput(v); ok {
		return safetext.Name("output " + key), true
	}
	return "", false
}
