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

// Screen is an output stream. On a terminal it has colours and a width; elsewhere lines are not wrapped.
type Screen struct {
	io.Writer

	Colour bool
	Width  int // in characters; 0 if the stream is not a terminal
}

// NewScreen detects a terminal and its width. NO_COLOR and TERM=dumb turn colours off.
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

// Style is the ANSI escape sequence of a colour or weight.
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

// Styled applies a style to text if the screen has colours.
func (s Screen) Styled(style Style, text string) string {
	if !s.Colour {
		return text
	}
	return string(style) + text + "\x1b[0m"
}

// Wrap breaks lines between words to fit the screen's width.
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

// Multiline escapes text and prefixes its continuation lines. CI services execute commands at the
// start of a line, and a config must not be able to inject one.
func Multiline(text string) string {
	return strings.ReplaceAll(safetext.Lines(text), "\n", "\n  | ")
}

// Raw returns text unchanged for a pipe or a file, and escaped for a terminal.
func (s Screen) Raw(text string) string {
	if s.Width == 0 {
		return text
	}
	return safetext.Lines(text)
}

// Message prints a styled label followed by text, escaped and wrapped.
func (s Screen) Message(word string, style Style, text string) {
	lines := s.Wrap(word + " " + Multiline(text))
	fmt.Fprintln(s, s.Styled(style, word)+strings.TrimPrefix(lines, word))
}

// Warning prints a Message with the label "warning:".
func (s Screen) Warning(text string) { s.Message("warning:", Notice, text) }

// Note prints a Message with the label "note:".
func (s Screen) Note(text string) { s.Message("note:", Notice, text) }

// Success prints the final line of a command, with its first word in green.
func (s Screen) Success(word, text string) error {
	_, err := fmt.Fprintln(s, s.Styled(Good, word)+strings.TrimPrefix(s.Wrap(word+" "+safetext.Line(text)), word))
	return err
}
