package e2e

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const repository = "../.."

// TestAWSSample runs the story of `make demo-aws`, which checks each of its steps: the real manager and command line,
// a real control plane and Postgres, and the emulator.
func TestAWSSample(t *testing.T) {
	// The test cache sees only the files that this process looks at, not those that the programs are built from.
	for _, dir := range []string{"api", "cmd", "config", "controllers", "engine", "examples", "hack", "providers"} {
		if err := filepath.WalkDir(filepath.Join(repository, dir), func(_ string, _ fs.DirEntry, err error) error { return err }); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("KEEP", "")
	bin := t.TempDir()
	for _, args := range [][]string{
		{"go", "build", "-o", bin, "./cmd/manager", "./cmd/atlantide", "./hack/demo"},
		{filepath.Join(bin, "demo"), "-aws"},
	} {
		cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = repository, t.Output(), t.Output()
		if err := cmd.Run(); err != nil {
			t.Fatalf("%s: %v", strings.Join(args, " "), err)
		}
	}
}

func TestAWSSampleHoldsTheExample(t *testing.T) {
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(repository, name))
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	_, inline, _ := strings.Cut(read("config/samples/aws-orders.yaml"), "infra.py: |\n")
	if regexp.MustCompile(`(?m)^ {10}`).ReplaceAllString(inline, "") != read("examples/aws/infra.py") {
		t.Error("the config in config/samples/aws-orders.yaml differs from examples/aws/infra.py")
	}
}
