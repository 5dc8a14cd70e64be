package terminal

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Table is rows in columns, one line each. On a terminal a head stands above them; paint
// puts a line into its colours.
func (s Screen) Table(header []string, rows [][]string, paint func(i int, line string) string) error {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	hasHeader := s.Width > 0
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
