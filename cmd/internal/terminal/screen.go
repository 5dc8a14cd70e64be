// Package terminal writes to and reads from a person: colours, line wrapping, tables and prompts.
// On a stream that is not a terminal it writes plain, unwrapped lines.
//
// It must not know commands, flags or the engine.
package terminal

import (
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Screen is a stream that people may look at. On a terminal it has colours and a width;
// elsewhere lines are left whole for what reads them.
type Screen struct {
	io.Writer

	Colour bool
	Width  int // in characters; 0 = no limit
}

// NewScreen looks at a stream once; NO_COLOR and a dumb terminal have no colour.
func NewScreen(w io.Writer, getenv func(string) string) Screen {
	file, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return Screen{Writer: w}
	}
	s := Screen{Writer: w, Colour: getenv("NO_COLOR") == "" && getenv("TERM") != "dumb", Width: 80}
	if width, _, err := term.GetSize(int(file.Fd())); err == nil && width > 0 {
		s.Width = width
	}
	return s
}

// Style is a colour of a terminal.
type Style string

const (
	Bad    Style = "\x1b[1;31m"
	Notice Style = "\x1b[1;33m"
	Good   Style = "\x1b[1;32m"
	Faint  Style = "\x1b[2m"

	Strong  Style = "\x1b[1m"
	Added   Style = "\x1b[32m"
	Changed Style = "\x1b[33m"
	Removed Style = "\x1b[31m"
)

// Styled is text in a style, where there are colours.
func (s Screen) Styled(style Style, text string) string {
	if !s.Colour {
		return text
	}
	return string(style) + text + "\x1b[0m"
}

// Wrap is prose with each line broken between words where the width ends.
func (s Screen) Wrap(text string) string {
	if s.Width == 0 {
		return text
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = s.wrapLine(line)
	}
	return strings.Join(lines, "\n")
}

func (s Screen) wrapLine(line string) string {
	var b strings.Builder
	column := 0
	for i, word := range strings.Split(line, " ") {
		n := utf8.RuneCountInString(word)
		switch {
		case i == 0:
		case column+1+n > s.Width:
			b.WriteByte('\n')
			column = 0
		default:
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += n
	}
	return b.String()
}

// Multiline is a message whose further lines are marked as such: a CI service acts on
// lines that begin with a command of its own, and a config may not write one.
func Multiline(text string) string {
	return strings.ReplaceAll(safetext.Lines(text), "\n", "\n  | ")
}

// Raw is a value for another program, which gets it as it is. A terminal is none: there it
// is shown as all else is.
func (s Screen) Raw(text string) string {
	if s.Width == 0 {
		return text
	}
	return safetext.Lines(text)
}

// Message writes prose behind a word in a style.
func (s Screen) Message(word string, style Style, text string) {
	lines := s.Wrap(word + " " + Multiline(text))
	fmt.Fprintln(s, s.Styled(style, word)+strings.TrimPrefix(lines, word))
}

// Warning prints a Message with the label "warning:".
func (s Screen) Warning(text string) { s.Message("warning:", Notice, text) }

// Note prints a Message with the label "note:".
func (s Screen) Note(text string) { s.Message("note:", Notice, text) }

// Success writes the closing line of a command, its first word in the colour of success.
func (s Screen) Success(word, text string) error {
	_, err := fmt.Fprintln(s, s.Styled(Good, word)+strings.TrimPrefix(s.Wrap(word+" "+safetext.Line(text)), word))
	return err
}
