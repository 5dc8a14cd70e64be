package main

import (
	"os"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func TestOutput(t *testing.T) {
	both, text := []string{formatText, formatJSON}, []string{formatText}
	for _, c := range []struct {
		name, reason string
		before       func(t *testing.T)
		forms        []string
		code         int
		args         []string
	}{
		{"all", "everything, sorted, and nothing sensitive", nil, both, exitOK, nil},
		{"stack", "of one stack", nil, both, exitOK, []string{"--stack", "docs"}},
		{"no-such-stack", "a stack without outputs is no error", nil, both, exitOK, []string{"--stack", "doc"}},
		{"one", "the bare value, ready to be piped", nil, both, exitOK, []string{"docs:path"}},
		{"one-of-stack", "the name and its stack", nil, text, exitOK, []string{"path", "--stack", "web"}},
		{"list", "what is no text is JSON", nil, both, exitOK, []string{"ports"}},
		{"ambiguous", "a name of two stacks asks for one", nil, both, exitError, []string{"path"}},
		{"unknown", "an unknown name lists what exists", nil, both, exitError, []string{"pats"}},
		{"unknown-of-stack", "also within a stack", nil, text, exitError, []string{"ports", "--stack", "docs"}},
		{"sensitive", "what is sensitive is printed on demand only", nil, both, exitError, []string{"password"}},
		{"no-key", "what is sealed needs the key that sealed it", func(t *testing.T) { remove(t, "atlantide.key") }, both, exitError, []string{"password", "--reveal"}},
		{"no-key-needed", "and nothing else does", func(t *testing.T) { remove(t, "atlantide.key") }, text, exitOK, []string{"docs:path", "--reveal"}},
		{"empty", "an empty state says so", func(t *testing.T) { remove(t, "atlantide.db") }, both, exitOK, nil},
		{"none", "and has no output of a name", func(t *testing.T) { remove(t, "atlantide.db") }, text, exitError, []string{"path"}},
		{"empty-name", "an empty name is an accident", nil, text, exitError, []string{""}},
		{"broken", "only the state is read, whatever the config and its components are", breakConfig, both, exitOK, []string{"--stack", "docs"}},
		{"override", "a warning is not part of a value", func(t *testing.T) {
			write(t, "atlantide.toml", "[state]\nbackend = 'postgres'\ndsn = 'postgres://nowhere/x'\n")
		}, both, exitOK, []string{"docs:path", "--state", "atlantide.db"}},
		{"github", "a value ends at a line that it does not have", nil, text, exitOK, []string{"ports", "--format", "github"}},
		{"shell", "values are quoted", nil, text, exitOK, []string{"--stack", "docs", "--format", "shell"}},
		{"dotenv", "values are quoted", nil, text, exitOK, []string{"--stack", "docs", "--format", "dotenv"}},
		{"dotenv-refused", "what readers take for different things is not written", nil, text, exitError, []string{"ports", "--format", "dotenv"}},
		{"shell-sensitive", "a variable holds no word in place of a secret", nil, text, exitError, []string{"--format", "shell"}},
		{"github-error", "an error is for people where the result goes into a file", nil, text, exitError, []string{"--format", "github", "path"}},
		{"form", "the forms are named", nil, text, exitError, []string{"--format", "yaml"}},
	} {
		inEveryForm(t, "output", c.name, c.forms, func(t *testing.T) string {
			dir := inRecordedFolder(t)
			if c.before != nil {
				c.before(t)
			}
			return dir
		}, c.code, c.args)
	}
}

// breakConfig breaks both the config and the vendored components.
func breakConfig(t *testing.T) {
	t.Helper()
	write(t, "infra.py", "while True:\n")
	write(t, ".atlantis/components/acme/__init__.py", "")
	if _, _, code := atlantide(t.Context(), "plan", "infra.py"); code != exitError {
		t.Fatal("the config is not broken")
	}
}

// The revealed password is the same in every format, and appears in no other output.
func TestRevealedOutput(t *testing.T) {
	inRecordedFolder(t)
	bare, stderr, code := atlantide(t.Context(), "output", "password", "--reveal")
	password := strings.TrimSuffix(bare, "\n")
	if code != exitOK || len(password) < 8 || strings.Contains(password, "\n") {
		t.Fatalf("exit code %d: %q%s", code, bare, stderr)
	}
	stdout, _, _ := atlantide(t.Context(), "output", "password", "--reveal", "--json")
	if oneDocument(t, stdout)["value"] != password {
		t.Errorf("in JSON: %s", stdout)
	}
	stdout, _, _ = atlantide(t.Context(), "output", "-r", "--json")
	if all := oneDocument(t, stdout)["outputs"].(map[string]any); all["web:password"] != password {
		t.Errorf("among all: %s", stdout)
	}
	if stdout, _, _ = atlantide(t.Context(), "output", "-r"); !strings.Contains(stdout, "web:password = "+model.Repr(password)+"\n") {
		t.Errorf("among all, as text: %s", stdout)
	}
	for _, args := range [][]string{{"output"}, {"output", "--json"}, {"output", "password"}, {"output", "password", "--json"}, {"output", "--format", "shell"}} {
		if stdout, stderr, _ := atlantide(t.Context(), args...); strings.Contains(stdout+stderr, password) {
			t.Errorf("%v tells the password", args)
		}
	}
	raw, err := os.ReadFile("atlantide.db")
	if err != nil || strings.Contains(string(raw), password) {
		t.Errorf("the password stands in the database, or that cannot be read: %v", err)
	}
}
