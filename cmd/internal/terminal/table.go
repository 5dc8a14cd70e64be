package terminal

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Table prints rows in aligned columns. The header is printed only on a terminal, so that a pipe
// gets one record per line. paint, unless nil, styles the finished line of row i.
func (s Screen) Table(header []string, rows [][]string, paint func(i int, line string) string) error {
	if s.Width == 0 {
		header = nil
	}
	return s.table(header, rows, paint)
}

// TableWithHeader is Table for rows that make no sense without the header, which it always prints.
func (s Screen) TableWithHeader(header []string, rows [][]string) error {
	return s.table(header, rows, nil)
}

func (s Screen) table(header []string, rows [][]string, paint func(i int, line string) string) error {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	hasHeader := header != nil
	if hasHeader {
		rows = append([][]string{header}, rows...)
	}
	for _, row := range rows {
		cells := make([]string, len(row))
		for i, cell := range row {
			cells[i] = safetext.Name(cell)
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
		case hasHeader && i == 0:
			line = s.Styled(Faint, line)
		case paint == nil:
		case hasHeader:
			line = paint(i-1, line)
		default:
			line = paint(i, line)
		}
		if _, err := fmt.Fprintln(s, line); err != nil {
			return err
		}
	}
	return nil
}
