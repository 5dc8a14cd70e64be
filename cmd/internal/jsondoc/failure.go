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

type OtherError struct {
	Kind    model.Kind `json:"kind"`
	Message string     `json:"message"`
}

// Diagnostic is a diagnostic (cli.md 22). A key is there only when it says something.
type Diagnostic struct {
	File     string         `json:"file,omitempty"`
	Range    *Range         `json:"range,omitempty"`
	Code     model.Kind     `json:"code"`
	Severity model.Severity `json:"severity"`
	Message  string         `json:"message"`
	Hint     string         `json:"hint,omitempty"`
	Related  []Related      `json:"related,omitempty"`
}

type Related struct {
	File    string `json:"file,omitempty"`
	Range   *Range `json:"range,omitempty"`
	Message string `json:"message"`
}

// Range counts lines and columns from 1, columns in code points; the end is behind
// the last character, and the start where it is not known.
type Range struct {
	Start Position `json:"start"`
	End   Position `json:"end"`
}

type Position struct {
	Line int `json:"line"`
	Col  int `json:"col"`
}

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

// rangeOf is nil for a file as a whole.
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

// AsError is err as the engine's error; a plain one is an AtlantideError.
func AsError(err error) *model.Error {
	if e, ok := errors.AsType[*model.Error](err); ok {
		return e
	}
	return &model.Error{Kind: model.AtlantideError, Message: err.Error()}
}
