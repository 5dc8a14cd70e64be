// Package diagnostic prints errors and warnings: as text with a source excerpt, as GitHub
// workflow commands, and as a SARIF log. Their JSON form is in package jsondoc.
//
// It must not know commands, flags or exit codes.
package diagnostic

import (
	"errors"
	"fmt"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// PrintError prints an error for people: node, message, source line with a caret, related locations,
// and other failures (cli.md 10).
func PrintError(s terminal.Screen, err error) {
	e := jsondoc.AsError(err)
	s.Message("error:", terminal.Bad, nodePrefix(e)+e.Error())
	printExcerpt(s, model.Place{Line: e.Line, Col: e.Col, Source: e.Source}, terminal.Bad)
	printRelated(s, e.Related)
	for _, also := range e.AlsoFailed {
		s.Message("  and:", terminal.Bad, nodePrefix(also)+also.Error())
	}
}

// PrintWarnings prints warnings in the layout of PrintError.
func PrintWarnings(s terminal.Screen, warnings ...model.Diagnostic) {
	for _, d := range warnings {
		e := model.Error{Message: d.Message, Hint: d.Hint, Line: d.Line, Col: d.Col}
		s.Warning(e.Error())
		printExcerpt(s, d.Place, terminal.Notice)
		printRelated(s, d.Related)
	}
}

func nodePrefix(e *model.Error) string {
	var parts []string
	if e.NodeID != "" {
		parts = append(parts, "node "+safetext.Name(e.NodeID))
	}
	if e.Op != "" {
		parts = append(parts, "op="+e.Op)
	}
	if len(parts) == 0 {
		return ""
	}
	return "[" + strings.Join(parts, " ") + "] "
}

func printRelated(s terminal.Screen, places []model.Related) {
	for _, r := range places {
		at := safetext.Name(r.File)
		if r.Line > 0 {
			at += fmt.Sprintf(", line %d, col %d", r.Line, r.Col)
		}
		fmt.Fprintln(s, s.Wrap("  "+safetext.Line(r.Message)+": "+at))
		printExcerpt(s, r.Place, terminal.Faint)
	}
}

// excerptWidth is the maximum length of a quoted source line, in characters.
const excerptWidth = 160

// printExcerpt prints a numbered source line with a caret under the column.
func printExcerpt(s terminal.Screen, at model.Place, as terminal.Style) {
	if at.Line <= 0 || at.Source == "" {
		return
	}
	gutter := fmt.Sprintf("%4d | ", at.Line)
	width := excerptWidth
	if s.Width > 0 {
		const cuts = 2 // room for an ellipsis at each end
		width = min(width, max(s.Width-len(gutter)-cuts, 20))
	}
	e := model.Error{Source: at.Source, Col: at.Col}
	line, before := e.Excerpt(width)
	fmt.Fprintf(s, "%s%s\n", s.Styled(terminal.Faint, gutter), line)
	if at.Col >= 1 {
		fmt.Fprintln(s, strings.Repeat(" ", len(gutter)+before)+s.Styled(as, "^"))
	}
}

// PrintTrace prints the chain of causes, outermost first. For an error without a cause it prints only
// the type, since the message was already shown.
func PrintTrace(s terminal.Screen, err error) {
	if errors.Unwrap(err) == nil {
		fmt.Fprintf(s, "trace: %T, without a cause\n", err)
		return
	}
	for depth := 0; err != nil; depth, err = depth+1, errors.Unwrap(err) {
		fmt.Fprintf(s, "trace: %s%T: %s\n", strings.Repeat("  ", depth), err, terminal.Multiline(err.Error()))
	}
}
