package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
)

// console is the standard streams of a command: where it prints and where it asks.
type console struct {
	in       io.Reader
	out, err screen
}

// told is where everything goes that is not the result: beside a JSON document nothing
// stands on stdout (cli.md 8).
func (con *console) told(asJSON bool) screen {
	if asJSON {
		return con.err
	}
	return con.out
}

// table is rows in columns, one line each. On a terminal a head stands above them; paint
// puts a line into its colours.
func (con *console) table(head []string, rows [][]string, paint func(i int, line string) string) error {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	headed := con.out.width > 0
	if headed {
		rows = append([][]string{head}, rows...)
	}
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = oneLine(cell)
		}
		if _, err := fmt.Fprintln(w, strings.Join(cells, "\t")); err != nil {
			return err
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for i, line := range strings.Split(strings.TrimSuffix(text.String(), "\n"), "\n") {
		line = strings.TrimRight(line, " ")
		switch {
		case headed && i == 0:
			line = con.out.in(faint, line)
		case headed:
			line = paint(i-1, line)
		default:
			line = paint(i, line)
		}
		if _, err := fmt.Fprintln(con.out, line); err != nil {
			return err
		}
	}
	return nil
}
