package report

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// A shell reads every value back unchanged.
func TestShellQuoting(t *testing.T) {
	shell, err := exec.LookPath("sh")
	if err != nil {
		t.Fatal(err)
	}
	script := filepath.Join(t.TempDir(), "vars")
	rapid.Check(t, func(r *rapid.T) {
		value := strings.ReplaceAll(rapid.StringOf(rapid.RuneFrom([]rune("ab'\"\\$`\n\r\t!*~ é;&|<>(){}#=%\x1b"))).Draw(r, "value"), "\x00", "")
		text, err := Variables(FormatShell, []Output{{Key: "s:n", Value: value}})
		if err != nil {
			r.Fatal(err)
		}
		if err := os.WriteFile(script, []byte(text+`printf '%s.' "$s_n"`), 0o600); err != nil {
			r.Fatal(err)
		}
		out, err := exec.CommandContext(t.Context(), shell, script).Output()
		if err != nil || string(out) != value+"." {
			r.Fatalf("%q came out as %q: %v", value, out, err)
		}
	})
}

func TestVariables(t *testing.T) {
	for _, c := range []struct {
		reason, format string
		recorded       []Output
		want           string // "" = refused
		mentions       string
	}{
		{"a key is made a name", FormatShell, []Output{{Key: "my-stack:a.b", Value: "x"}}, "my_stack_a_b='x'\n", ""},
		{"a name begins with no digit", FormatDotenv, []Output{{Key: "1:a", Value: true}}, "_1_a='true'\n", ""},
		{"two keys are one name", FormatShell, []Output{{Key: "a-b:c", Value: "x"}, {Key: "a_b:c", Value: "y"}}, "", "one variable, a_b_c"},
		{"a NUL ends a variable", FormatShell, []Output{{Key: "a:b", Value: "x\x00y"}}, "", "NUL"},
		{"a quote in double quotes", FormatDotenv, []Output{{Key: "a:b", Value: "it's"}}, "a_b=\"it's\"\n", ""},
		{"an expansion in single quotes", FormatDotenv, []Output{{Key: "a:b", Value: "$HOME `x` \"y\"\nz"}}, "a_b='$HOME `x` \"y\"\nz'\n", ""},
		{"no quotes are safe", FormatDotenv, []Output{{Key: "a:b", Value: "it's $HOME"}}, "", "--format shell or json"},
		{"a backslash", FormatDotenv, []Output{{Key: "a:b", Value: `a\nb`}}, "", "--format shell or json"},
		{"nothing", FormatGitHub, nil, "", ""},
	} {
		t.Run(c.reason, func(t *testing.T) {
			got, err := Variables(c.format, c.recorded)
			if got != c.want || (err != nil) != (c.mentions != "") {
				t.Fatalf("%q, %v", got, err)
			}
			if err != nil && !strings.Contains(err.Error(), c.mentions) {
				t.Errorf("%v lacks %q", err, c.mentions)
			}
		})
	}
	for _, value := range []string{"", "x", heredocDelimiter("x"), "a\n" + heredocDelimiter("a\n")} {
		if mark := heredocDelimiter(value); strings.Contains(value, mark) {
			t.Errorf("%q holds its own end", value)
		}
	}
}
