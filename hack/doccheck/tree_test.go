package doccheck

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// tree maps the paths of files and folders, relative to the repository, to their text. Only
// source files and pages have text.
type tree map[string]string

func readRepository(t *testing.T) tree {
	t.Helper()
	root, files := os.DirFS("../.."), tree{}
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		files[name] = ""
		if entry.IsDir() {
			if name == "bin" || name != "." && name != ".ci" && strings.HasPrefix(name, ".") {
				return fs.SkipDir
			}
			return nil
		}
		if !slices.Contains([]string{".go", ".md", ".sql", ".yaml", ".yml", ".py", ".sh"}, path.Ext(name)) {
			return nil
		}
		text, err := fs.ReadFile(root, name)
		files[name] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if files["CONTRIBUTING.md"] == "" {
		t.Fatal("the root of the repository is not two folders up")
	}
	return files
}

func (files tree) names() []string { return slices.Sorted(maps.Keys(files)) }

func (files tree) has(name string) bool {
	_, ok := files[path.Clean(name)]
	return ok
}

// example is a small tree and the problems that a check must find in it.
type example struct {
	why   string
	files tree
	want  []string
}

// verify runs a check on its examples, which prove that it can fail, and on the repository.
func verify(t *testing.T, check func(tree) []string, examples []example) {
	t.Helper()
	for _, e := range examples {
		if got := check(e.files); !slices.Equal(got, e.want) {
			t.Errorf("%s: got %q, want %q", e.why, got, e.want)
		}
	}
	for _, problem := range check(readRepository(t)) {
		t.Error(problem)
	}
}
