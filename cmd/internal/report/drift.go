package report

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Refresh is the result of a refresh.
type Refresh struct {
	*apply.Drift

	State          string // the label of the state
	Wrote, Verbose bool
}

// driftLabels are the symbol, word and colour for each kind of finding.
var driftLabels = map[string]struct {
	sign, text string
	part       plan.Part
}{
	apply.InSync:  {"=", "in sync", plan.PartNoop},
	apply.Drifted: {"~", "drifted", plan.PartUpdate},
	apply.Missing: {"-", "missing", plan.PartDelete},
}

// Text lists the resources by stack, followed by a summary (cli.md 7). failed is the error of the refresh, if any.
func (r *Refresh) Text(s terminal.Screen, failed error) string {
	var text strings.Builder
	previous := ""
	for i, n := range r.Nodes {
		if stack := model.StackOf(n.NodeID); i == 0 || stack != previous {
			previous = stack
			text.WriteString(paint(s, plan.PartStack, plan.StackRule(stack)) + "\n")
		}
		v := driftLabels[n.Kind]
		text.WriteString("  " + paint(s, v.part, v.sign+" "+v.text+"  "+safetext.Name(model.ShortID(n.NodeID))) +
			coverageNote(len(n.Observed), len(n.Unobserved)) + "\n")
		for _, field := range slices.Sorted(maps.Keys(n.Changed)) {
			text.WriteString(differenceLine(field, n.Changed[field].State, n.Changed[field].Live))
		}
		text.WriteString(warningLine(n.Warning))
		if r.Verbose {
			text.WriteString(namesLine("not checked", n.Unobserved))
		}
	}
	if len(r.Nodes) > 0 {
		text.WriteByte('\n')
	}
	return text.String() + r.summary(failed)
}

func (r *Refresh) summary(failed error) string {
	counts := map[string]int{}
	for _, n := range r.Nodes {
		counts[n.Kind]++
	}
	var parts []string
	for _, kind := range []string{apply.Drifted, apply.Missing} {
		if counts[kind] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[kind], driftLabels[kind].text))
		}
	}
	if failed != nil {
		parts = append(parts, fmt.Sprintf("%d failed", 1+len(jsondoc.AsError(failed).AlsoFailed)))
	}
	if len(parts) == 0 {
		return "Refresh: no drift found in the checked fields\n"
	}
	suffix := " (state unchanged)\n"
	if r.Wrote {
		suffix = " (state updated)\n"
	}
	return "Refresh: " + strings.Join(parts, ", ") + suffix
}

// driftDocument is what refresh prints as JSON (cli.md 8), with or without an error.
type driftDocument struct {
	SchemaVersion int                  `json:"schema_version"`
	OK            bool                 `json:"ok"`
	Error         *jsondoc.Error       `json:"error,omitempty"`
	Drift         bool                 `json:"drift"`
	Nodes         []apply.NodeDrift    `json:"nodes"`
	State         string               `json:"state"`
	Diagnostics   []jsondoc.Diagnostic `json:"diagnostics,omitempty"`
}

// PrintJSON prints the findings, together with the error if failed is not nil.
func (r *Refresh) PrintJSON(w io.Writer, failed error) error {
	document := driftDocument{SchemaVersion: jsondoc.SchemaVersion, OK: failed == nil, Drift: r.Drift.Drift, State: r.State, Nodes: []apply.NodeDrift{}}
	for _, n := range r.Nodes {
		changed := make(map[string]apply.FieldDrift, len(n.Changed))
		for field, values := range n.Changed {
			recorded, live, err := encodedPair(values.State, values.Live)
			if err != nil {
				return err
			}
			changed[field] = apply.FieldDrift{State: recorded, Live: live}
		}
		n.Changed = changed
		document.Nodes = append(document.Nodes, n)
	}
	if failed != nil {
		body := jsondoc.NewFailure(failed)
		document.Error, document.Diagnostics = &body.Error, body.Diagnostics
	}
	return jsondoc.Print(w, document)
}

// warningLine is the line for a node's warning, or "" if it has none.
func warningLine(warning string) string {
	if warning == "" {
		return ""
	}
	return "      warning: " + terminal.Multiline(warning) + "\n"
}
