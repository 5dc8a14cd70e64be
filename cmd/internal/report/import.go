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
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Import is the result of an import.
type Import struct {
	*apply.ImportReport

	State           string // the label of the state
	Document        *ir.Document
	DryRun, Verbose bool
}

// importLabels are the symbol, word and colour for each status.
var importLabels = map[string]struct {
	sign, text string
	part       plan.Part
	read       bool // the resource was found and compared
	refused    bool
}{
	apply.Imported:       {sign: "+", text: "imported", part: plan.PartCreate, read: true},
	apply.WouldImport:    {sign: "+", text: "would import", part: plan.PartCreate, read: true},
	apply.AlreadyTracked: {sign: "=", text: "tracked", part: plan.PartNoop},
	apply.ImportDrifted:  {sign: "!", text: "drifted", part: plan.PartUpdate, read: true, refused: true},
	apply.NotFound:       {sign: "x", text: "not found", part: plan.PartDelete, refused: true},
	apply.Blocked:        {sign: "x", text: "blocked", part: plan.PartDelete, refused: true},
}

// Text lists the nodes in the order they were processed, followed by a summary (cli.md 7).
func (i *Import) Text(s terminal.Screen) string {
	width, verb := len(importLabels[apply.NotFound].text), "Imported: "
	if i.DryRun {
		width, verb = len(importLabels[apply.WouldImport].text), "Would import: "
	}
	var text strings.Builder
	adopted := 0
	for k := range i.Nodes {
		n := &i.Nodes[k]
		label := importLabels[n.Status]
		if label.read && !label.refused {
			adopted++
		}
		text.WriteString("  " + paint(s, label.part, fmt.Sprintf("%s %-*s  %s", label.sign, width, label.text, safetext.Name(n.NodeID))))
		if n.ExternalID != nil && n.IdentityField != nil {
			text.WriteString("  " + safetext.Name(*n.IdentityField+"="+*n.ExternalID))
		}
		text.WriteString(i.coverage(n) + "\n")
		for _, field := range slices.Sorted(maps.Keys(n.Drift)) {
			text.WriteString(differenceLine(field, n.Drift[field].Config, n.Drift[field].Live))
		}
		if n.Detail != "" {
			text.WriteString("      " + terminal.Multiline(n.Detail) + "\n")
		}
		text.WriteString(warningLine(n.Warning))
		if i.Verbose {
			text.WriteString(namesLine("recorded", n.Recorded) + namesLine("not checked", n.Unobserved))
		}
	}
	fmt.Fprintf(&text, "\n%s%d adopted, %d refused\n", verb, adopted, i.Refused)
	return text.String()
}

// coverage says how many inputs of a node were checked.
func (i *Import) coverage(n *apply.ImportedNode) string {
	declared := i.Document.Node(n.NodeID)
	if declared == nil || !importLabels[n.Status].read {
		return ""
	}
	return coverageNote(len(declared.Properties)-len(n.Unobserved), len(n.Unobserved))
}

// importDocument is what import prints as JSON (cli.md 8), with or without an error.
type importDocument struct {
	SchemaVersion int            `json:"schema_version"`
	OK            bool           `json:"ok"`
	Error         *jsondoc.Error `json:"error,omitempty"`
	apply.ImportReport
	State       string               `json:"state"`
	Diagnostics []jsondoc.Diagnostic `json:"diagnostics,omitempty"`
}

// PrintJSON prints the result, together with the error if failed is not nil.
func (i *Import) PrintJSON(w io.Writer, warnings []model.Diagnostic, failed error) error {
	document := importDocument{
		SchemaVersion: jsondoc.SchemaVersion, OK: true, ImportReport: *i.ImportReport, State: i.State, Diagnostics: jsondoc.Diagnostics(warnings),
	}
	document.Nodes = slices.Clone(i.Nodes)
	for k := range document.Nodes {
		drift := make(map[string]apply.ImportDrift, len(i.Nodes[k].Drift))
		for field, values := range i.Nodes[k].Drift {
			declared, live, err := encodedPair(values.Config, values.Live)
			if err != nil {
				return err
			}
			drift[field] = apply.ImportDrift{Config: declared, Live: live}
		}
		document.Nodes[k].Drift = drift
	}
	if failed != nil {
		body := jsondoc.NewFailure(failed)
		document.OK, document.Error = false, &body.Error
		document.Diagnostics = append(body.Diagnostics, document.Diagnostics...)
	}
	return jsondoc.Print(w, document)
}

// Err returns an error if any node was refused.
func (i *Import) Err() error {
	if i.Refused == 0 {
		return nil
	}
	err := model.Errorf(model.AtlantideError, model.ClassUser, "%d of %d resource(s) could not be imported; each says why", i.Refused, len(i.Nodes))
	for k := range i.Nodes {
		if n := &i.Nodes[k]; importLabels[n.Status].refused {
			err.Nodes = append(err.Nodes, n.NodeID)
		}
	}
	return err
}

// importableDocument is what import prints as JSON without NODE_ID.
type importableDocument struct {
	SchemaVersion int                  `json:"schema_version"`
	OK            bool                 `json:"ok"`
	Importable    []importableBody     `json:"importable"`
	State         string               `json:"state"`
	Diagnostics   []jsondoc.Diagnostic `json:"diagnostics,omitempty"`
}

type importableBody struct {
	NodeID        string  `json:"node_id"`
	Type          string  `json:"type"`
	IdentityField *string `json:"identity_field"`
}

// PrintImportableJSON is PrintImportable as JSON.
func PrintImportableJSON(w io.Writer, nodes []apply.ImportedNode, stateLabel string, warnings []model.Diagnostic) error {
	document := importableDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true, Importable: []importableBody{}, State: stateLabel, Diagnostics: jsondoc.Diagnostics(warnings)}
	for _, n := range nodes {
		document.Importable = append(document.Importable, importableBody{n.NodeID, n.Type, n.IdentityField})
	}
	return jsondoc.Print(w, document)
}

// PrintImportable lists the nodes that a config declares and the state does not record.
func PrintImportable(s terminal.Screen, nodes []apply.ImportedNode) error {
	if len(nodes) == 0 {
		_, err := fmt.Fprintln(s, s.Styled(terminal.Faint, "the state records every resource that the config declares; there is nothing to import"))
		return err
	}
	var text strings.Builder
	for _, n := range nodes {
		text.WriteString("  " + safetext.Name(n.NodeID))
		if n.IdentityField != nil {
			text.WriteString("  (by its " + safetext.Name(*n.IdentityField) + ")")
		}
		text.WriteByte('\n')
	}
	fmt.Fprintf(&text, "\n%d to import\n", len(nodes))
	_, err := fmt.Fprint(s, text.String())
	return err
}
