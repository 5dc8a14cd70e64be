package model

import (
	"errors"
	"unicode"
)

// Severity of a Diagnostic.
type Severity string

const (
	SeverityError   Severity = "error"
	SeverityWarning Severity = "warning"
)

// Place is a range in a text file. Lines and columns start at 1, columns count code points, and the end is exclusive. A
// Line of 0 means the whole file; an EndLine of 0 means that only the start is known.
type Place struct {
	File            string
	Line, Col       int
	EndLine, EndCol int
	Source          string // the first line of the range, without its line end
}

// Related is a secondary location of a diagnostic, such as the call of the component in which an error occurred.
type Related struct {
	Place
	Message string
}

// Diagnostic is an error or warning about a config, in the form that editors and CI services display (cli.md 22).
type Diagnostic struct {
	Place
	Code     Kind
	Severity Severity
	Message  string // without position and hint
	Hint     string
	Related  []Related
}

// MaxRelated is the maximum number of related locations of one error.
const MaxRelated = 8

// HandleInText is the code of the warning that a handle was written into a text, which
// then holds the handle's name and not its value (LX-14).
const HandleInText Kind = "HandleInText"

// HandleInCondition is the code of the warning that a handle was used as a condition or compared with a known value. The
// result does not depend on what the handle resolves to.
const HandleInCondition Kind = "HandleDecides"

// AssignmentIsLocal is the code of the warning that a compound assignment in a function does not modify the object that
// a parameter or outer variable refers to.
const AssignmentIsLocal Kind = "AssignmentIsLocal"

// IgnoredFieldUnknown is the code of the warning that ignore_changes names a field that the resource type does not
// have.
const IgnoredFieldUnknown Kind = "IgnoredFieldUnknown"

// PolicyWithoutEffect is the code of the warning that an enforce() call checks nothing, or does not use the intended
// parameters.
const PolicyWithoutEffect Kind = "PolicyWithoutEffect"

// UnreadInput is the code of the warning that the config does not read an input it was given.
const UnreadInput Kind = "UnreadInput"

// MistypedInput is the code of the warning that a string input replaces a value of another type.
const MistypedInput Kind = "MistypedInput"

// Diagnostics converts err to diagnostics: the error itself, followed by those in AlsoFailed. Joined errors are listed
// in order. An error that is not an *Error yields a diagnostic without a position.
func Diagnostics(err error) []Diagnostic {
	switch e := err.(type) { //nolint:errorlint // each layer is looked at in turn
	case nil:
		return nil
	case *Error:
		list := []Diagnostic{e.diagnostic()}
		for _, also := range e.AlsoFailed {
			list = append(list, Diagnostics(also)...)
		}
		return list
	case interface{ Unwrap() []error }:
		var list []Diagnostic
		for _, each := range e.Unwrap() {
			list = append(list, Diagnostics(each)...)
		}
		return list
	}
	if inner := errors.Unwrap(err); inner != nil && holdsError(inner) {
		return Diagnostics(inner)
	}
	return []Diagnostic{{Code: AtlantideError, Severity: SeverityError, Message: err.Error()}}
}

func holdsError(err error) bool {
	_, ok := errors.AsType[*Error](err)
	return ok
}

func (e *Error) diagnostic() Diagnostic {
	place := Place{File: e.File, Line: e.Line, Col: e.Col, EndLine: e.EndLine, EndCol: e.EndCol, Source: e.Source}
	return Diagnostic{
		Place:    place.WithInferredEnd(),
		Code:     e.Kind,
		Severity: SeverityError,
		Message:  e.Message,
		Hint:     e.Hint,
		Related:  e.Related,
	}
}

// WithInferredEnd returns p with a missing end inferred from the source line, so that the range covers the whole dotted name,
// keyword or number at its start.
func (p Place) WithInferredEnd() Place {
	if p.EndLine > 0 || p.Line <= 0 || p.Col <= 0 {
		return p
	}
	col, inWord := 1, false
	for _, r := range p.Source {
		word := r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r)
		switch {
		case col < p.Col:
		case word, inWord && (r == '.' || unicode.Is(unicode.Mn, r)):
			inWord = true
		default:
			return p.upTo(col)
		}
		col++
	}
	return p.upTo(col)
}

func (p Place) upTo(col int) Place {
	if col > p.Col {
		p.EndLine, p.EndCol = p.Line, col
	}
	return p
}
