package main

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// The operator's log escapes text from tenants.
func TestLogShowsTextOfTenants(t *testing.T) {
	const hostile = "a\x1b[2J\r\n{\"level\":\"error\"}\u202e\u2028\u009b\u200b\U000e0041b"
	for _, format := range []string{"json", "console"} {
		var out strings.Builder
		newLogger(&options{logFormat: format}, &out).WithName("stack").WithValues("stack", hostile).Info(hostile, "from", hostile, "error", errors.New(hostile))
		line := strings.TrimSuffix(out.String(), "\n")
		if !safetext.IsPrintable(strings.ReplaceAll(line, "\t", " ")) || strings.Count(line, `\u202e`) != 4 {
			t.Errorf("%s: %q", format, out.String())
		}
	}
}

func TestLogTimesAreReadable(t *testing.T) {
	want := regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}(Z|[+-]\d\d:\d\d).*"1m30s"`)
	for _, format := range []string{"json", "console"} {
		var out strings.Builder
		newLogger(&options{logFormat: format}, &out).Info("done", "took", 90*time.Second)
		if !want.MatchString(out.String()) {
			t.Errorf("%s: %q", format, out.String())
		}
	}
}
