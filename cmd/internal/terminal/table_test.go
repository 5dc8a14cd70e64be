package terminal

import (
	"strings"
	"testing"
)

// On a terminal a table has a header and colours.
func TestTableOnATerminal(t *testing.T) {
	var out strings.Builder
	s := Screen{Writer: &out, Colour: true, Width: 80}
	rows := [][]string{{"a", "one"}, {"longer", "two"}}
	if err := s.Table([]string{"NODE", "TYPE"}, rows, func(i int, line string) string { return rows[i][0] + "|" + line }); err != nil {
		t.Fatal(err)
	}
	if want := "\x1b[2mNODE    TYPE\x1b[0m\na|a       one\nlonger|longer  two\n"; out.String() != want {
		t.Errorf("%q, want %q", out.String(), want)
	}
}
