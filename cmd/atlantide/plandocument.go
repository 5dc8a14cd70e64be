package main

import (
	"encoding/json"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/diagnostic"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// planDocument is what plan prints as JSON (cli.md 8). The document of a plan that was
// refused is a failure with the plan beside the error.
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
	DryRun        *bool                `json:"dry_run,omitempty"` // of an apply that ended after its plan,
	Applied       *bool                `json:"applied,omitempty"` // and of nothing else
	State         string               `json:"state"`
	Diagnostics   []jsondoc.Diagnostic `json:"diagnostics,omitempty"`
}

// printPlanDocument prints a plan; of further, what a plan alone does not say is taken. A
// plan that is refused ends the command.
func printPlanDocument(con *terminal.Console, p *planned, values bool, further planDocument) error {
	digest, err := p.digest()
	if err != nil {
		return err
	}
	diagnostic.PrintWarnings(con.Err, p.evaluated.Warnings...)
	payload := p.Payload()
	if values {
		payload = p.PayloadWithValues()
	}
	document, err := newPlanDocument(payload)
	if err != nil {
		return err
	}
	document.Digest, document.State = digest, p.label
	document.DryRun, document.Applied = further.DryRun, further.Applied
	document.Diagnostics = jsondoc.Diagnostics(p.evaluated.Warnings)
	if p.refused != nil {
		failed := jsondoc.NewFailure(p.refused)
		document.OK, document.Error = false, &failed.Error
		document.Diagnostics = append(failed.Diagnostics, document.Diagnostics...)
	}
	if err := jsondoc.Print(con.Out, document); err != nil {
		return err
	}
	if p.refused != nil {
		return silentError(exitError)
	}
	return nil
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
