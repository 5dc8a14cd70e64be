package report

import (
	"encoding/json"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/diagnostic"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// planDocument is what plan prints as JSON (cli.md 8). For a refused plan it has both the plan and the error.
type planDocument struct {
	SchemaVersion int                  `json:"schema_version"`
	OK            bool                 `json:"ok"`
	Error         *jsondoc.Error       `json:"error,omitempty"`
	Summary       json.RawMessage      `json:"summary"`
	Inputs        json.RawMessage      `json:"inputs"`
	Envs          json.RawMessage      `json:"envs"`
	Changes       json.RawMessage      `json:"changes"`
	Outputs       json.RawMessage      `json:"outputs"`
	Changed       json.RawMessage      `json:"outputs_changed"`
	Violations    json.RawMessage      `json:"violations"`
	Warnings      json.RawMessage      `json:"warnings"`
	Blocked       json.RawMessage      `json:"blocked"`
	Secrets       json.RawMessage      `json:"secrets,omitempty"` // "skipped"
	Digest        string               `json:"digest,omitempty"`
	DryRun        *bool                `json:"dry_run,omitempty"` // only for an apply that ran nothing
	Applied       *bool                `json:"applied,omitempty"` // likewise
	State         string               `json:"state"`
	Diagnostics   []jsondoc.Diagnostic `json:"diagnostics,omitempty"`
}

// PlanJSONOptions select the optional members of a plan's document.
type PlanJSONOptions struct {
	Values     bool // include old and new values
	NotApplied bool // the plan is the result of an apply that ran nothing
	DryRun     bool // with NotApplied: it was a dry run
}

// PrintJSON prints the plan's document on standard output and its warnings on standard error.
func (p *Preview) PrintJSON(con *terminal.Console, options PlanJSONOptions) error {
	digest, err := p.Digest()
	if err != nil {
		return err
	}
	diagnostic.PrintWarnings(con.Err, p.Diagnostics...)
	payload := p.Payload()
	if options.Values {
		payload = p.PayloadWithValues()
	}
	document, err := newPlanDocument(payload)
	if err != nil {
		return err
	}
	document.Digest, document.State = digest, p.State
	if options.NotApplied {
		document.DryRun, document.Applied = &options.DryRun, new(false)
	}
	document.Diagnostics = jsondoc.Diagnostics(p.Diagnostics)
	if p.Refused != nil {
		failed := jsondoc.NewFailure(p.Refused)
		document.OK, document.Error = false, &failed.Error
		document.Diagnostics = append(failed.Diagnostics, document.Diagnostics...)
	}
	return jsondoc.Print(con.Out, document)
}

func newPlanDocument(payload map[string]any) (*planDocument, error) {
	d := &planDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true}
	for key, at := range map[string]*json.RawMessage{
		"summary": &d.Summary, "inputs": &d.Inputs, "envs": &d.Envs, "changes": &d.Changes, "outputs": &d.Outputs, "outputs_changed": &d.Changed,
		"violations": &d.Violations, "warnings": &d.Warnings, "blocked": &d.Blocked, "secrets": &d.Secrets,
	} {
		value, found := payload[key]
		if !found {
			continue
		}
		data, err := model.EncodeJSON(value)
		if err != nil {
			return nil, err
		}
		*at = data
	}
	return d, nil
}
