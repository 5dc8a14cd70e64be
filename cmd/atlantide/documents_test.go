package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The output shown in docs/cli.md is what its example config really produces.
func TestThePageShowsWhatItsConfigGives(t *testing.T) {
	page := read(t, filepath.Join(packageFolder, "..", "..", "docs", "cli.md"))
	config := regexp.MustCompile("(?s)```python\n(.*?)```").FindStringSubmatch(page)
	if config == nil {
		t.Fatal("the page shows no config")
	}
	dir := t.TempDir()
	t.Chdir(dir)
	write(t, "infra.py", config[1])
	for _, args := range [][]string{
		{"plan", "infra.py"}, {"build", "infra.py"}, {"graph", "infra.py"}, {"verify", "out.atlas"}, {"build", "infra.py", "--json"},
		{"apply", "infra.py", "--confirm"},
		{"providers"}, {"schema", "random.Password"},
		{"refresh"}, {"output"}, {"output", "greeting_checksum"}, {"import", "demo:*", "-c", "infra.py", "--state", "new.db"},
	} {
		stdout, stderr, code := atlantide(t.Context(), args...)
		if code != exitOK || stderr != "" {
			t.Fatalf("exit code %d: %s", code, stderr)
		}
		stdout = strings.ReplaceAll(tookForm.ReplaceAllString(stdout, "(0.0s)"), dir, "/home/me/demo")
		if !strings.Contains(withoutSpace(page), withoutSpace(stdout)) {
			t.Errorf("%v prints, and the page does not:\n%s", args, stdout)
		}
	}
}

// The project files shown in docs/cli.md are valid.
func TestThePageShowsAProjectFile(t *testing.T) {
	page := read(t, filepath.Join(packageFolder, "..", "..", "docs", "cli.md"))
	files := regexp.MustCompile("(?s)```toml\n(.*?)```").FindAllStringSubmatch(page, -1)
	if files == nil {
		t.Fatal("the page shows no project file")
	}
	t.Chdir(t.TempDir())
	write(t, "infra.py", "")
	for _, file := range files {
		write(t, "atlantide.toml", file[1])
		for _, profile := range []string{"", "prod"} {
			if stdout, stderr, code := atlantide(t.Context(), "-P", profile, "validate"); code != exitOK || stderr != "" {
				t.Errorf("profile '%s', exit code %d: %s%s", profile, code, stdout, stderr)
			}
		}
	}
}

func withoutSpace(text string) string { return strings.Join(strings.Fields(text), "") }
