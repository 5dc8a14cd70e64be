package jsondoc

import (
	"errors"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Failure is what --json prints in place of a result.
type Failure struct {
	SchemaVersion int          `json:"schema_version"`
	OK            bool         `json:"ok"`
	Error         Error        `json:"error"`
	Diagnostics   []Diagnostic `json:"diagnostics"`
}

// Error is the JSON form of a model.Error.
type Error struct {
	Kind         model.Kind     `json:"kind"`
	Message      string         `json:"message"`
	NodeID       string         `json:"node_id,omitempty"`
	Op           string         `json:"op,omitempty"`
	ResourceType string         `json:"resource_type,omitempty"`
	Provider     map[string]any `json:"provider,omitempty"` // model.Fault.Details
	Line         int            `json:"line,omitempty"`
	Col          int            `json:"col,omitempty"`
	AlsoFailed   []OtherError   `json:"also_failed,omitempty"`
}

// OtherError is a further failure of the same command.
type OtherError struct {
	Kind    model.Kind `json:"kind"`
	Message string     `json:"message"`
}

// Diagnostic is the JSON form of a model.Diagnostic (cli.md 22). Empty members are omitted.
type Diagnostic struct {
	File     string         `json:"file,omitempty"`
	Range    *Range         `json:"range,omitempty"`
	Code     model.Kind     `json:"code"`
	Severity model.Severity `json:"severity"`
	Message  string         `json:"message"`
	Hint     string         `json:"hint,omitempty"`
	Related  []Related      `json:"related,omitempty"`
}

// Related is another location that a diagnostic refers to.
type Related struct {
	File    string `json:"file,omitempty"`
	Range   *Range `json:"range,omitempty"`
	Message string `json:"message"`
}

// Range counts lines and columns from 1, columns in code points. End is exclusive, and equals Start if unknown.
type Range struct {
	Start Position `json:"start"`
	End   Position `json:"end"`
}

// Position is one end of a Range.
type Position struct {
	Line int `json:"line"`
	Col  int `json:"col"`
}

// NewFailure returns the document for an error.
func NewFailure(err error) Failure {
	e := AsError(err)
	body := Error{
		Kind: e.Kind, Message: e.Error(), NodeID: e.NodeID, Op: e.Op, ResourceType: e.ResourceType, Line: e.Line, Col: e.Col,
		Provider: e.Fault.Details(),
	}
	for _, also := range e.AlsoFailed {
		body.AlsoFailed = append(body.AlsoFailed, OtherError{Kind: also.Kind, Message: also.Error()})
	}
	return Failure{SchemaVersion: SchemaVersion, Error: body, Diagnostics: Diagnostics(model.Diagnostics(e))}
}

// Diagnostics converts diagnostics to their JSON form.
func Diagnostics(list []model.Diagnostic) []Diagnostic {
	var bodies []Diagnostic
	for _, d := range list {
		body := Diagnostic{File: d.File, Range: rangeOf(d.Place), Code: d.Code, Severity: d.Severity, Message: d.Message, Hint: d.Hint}
		for _, r := range d.Related {
			body.Related = append(body.Related, Related{File: r.File, Range: rangeOf(r.Place), Message: r.Message})
		}
		bodies = append(bodies, body)
	}
	return bodies
}

// rangeOf returns nil for a place without a line.
func rangeOf(p model.Place) *Range {
	if p.Line <= 0 {
		return nil
	}
	start := Position{Line: p.Line, Col: max(p.Col, 1)}
	end := start
	if p.EndLine > 0 {
		end = Position{Line: p.EndLine, Col: p.EndCol}
	}
	return &Range{Start: start, End: end}
}

// AsError returns the *model.Error in err's chain, or an AtlantideError with err's message.
func AsError(err error) *model.Error {
	if e, ok := errors.AsType[*model.Error](err); ok {
		return e
	}
	return &model.Error{Kind: model.AtlantideError, Message: err.Error()}
}
