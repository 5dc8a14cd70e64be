package terminal

import (
	"errors"
	"strings"
	"testing"
)

func TestConfirm(t *testing.T) {
	for _, c := range []struct {
		reason, typed string
		want          error
	}{
		{"the short answer", "y\n", nil},
		{"case and space do not matter", " YES \n", nil},
		{"the default is no", "\n", errDeclined},
		{"end of input is no", "", errDeclined},
		{"another word with y is no", "yesterday\n", errDeclined},
	} {
		var stdout, stderr strings.Builder
		con := NewConsole(strings.NewReader(c.typed), &stdout, &stderr)
		if err := con.Confirm(t.Context(), "Go?"); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", c.reason, err, c.want)
		}
		if stdout.Len() > 0 || !strings.HasPrefix(stderr.String(), "Go? [y/N]: ") {
			t.Errorf("%s: stdout %q, stderr %q", c.reason, stdout.String(), stderr.String())
		}
	}
}
