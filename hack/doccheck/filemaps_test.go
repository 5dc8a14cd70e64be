package doccheck

import (
	"fmt"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// largePackage is the number of files, without tests, from which a package needs a file map.
const largePackage = 12

var mapEntry = regexp.MustCompile(`(?m)^ +- ([\w.]+\.go(?:, [\w.]+\.go)*): `)

// packages returns the paths of the Go files of each folder, without tests.
func packages(files tree) map[string][]string {
	byFolder := map[string][]string{}
	for _, name := range files.names() {
		if path.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") && !strings.Contains(name, "/testdata/") {
			byFolder[path.Dir(name)] = append(byFolder[path.Dir(name)], name)
		}
	}
	return byFolder
}

// mappedFiles returns the paths of the files that the package comment in sources lists.
func mappedFiles(files tree, sources []string) (mapped []string, err error) {
	for _, source := range sources {
		file, err := parser.ParseFile(token.NewFileSet(), source, files[source], parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			return nil, err
		}
		for _, m := range mapEntry.FindAllStringSubmatch(file.Doc.Text(), -1) {
			for name := range strings.SplitSeq(m[1], ", ") {
				mapped = append(mapped, path.Join(path.Dir(source), name))
			}
		}
	}
	return mapped, nil
}

func checkFileMaps(files tree) (problems []string) {
	byFolder := packages(files)
	for _, folder := range slices.Sorted(maps.Keys(byFolder)) {
		sources := byFolder[folder]
		mapped, err := mappedFiles(files, sources)
		if err != nil {
			return append(problems, err.Error())
		}
		for _, name := range mapped {
			if !files.has(name) {
				problems = append(problems, name+" is gone: remove it from the package comment")
			}
		}
		if len(sources) < largePackage {
			continue
		}
		for _, name := range sources {
			if path.Base(name) != "doc.go" && !slices.Contains(mapped, name) {
				problems = append(problems, name+" is not mapped: list it in the package comment")
			}
		}
	}
	return problems
}

func TestFileMaps(t *testing.T) {
	// sized returns a package of n files and a test, whose map lacks last.go.
	sized := func(n int) tree {
		files := tree{"p/doc.go": "// Files:\n", "p/last.go": "package p\n//   - last.go: too late", "p/p_test.go": "package p"}
		for i := range n - 2 {
			files[fmt.Sprintf("p/f%d.go", i)] = "package p"
			files["p/doc.go"] += fmt.Sprintf("//   - f%d.go: text\n", i)
		}
		files["p/doc.go"] += "package p"
		return files
	}
	verify(t, checkFileMaps, []example{
		{"a small package needs no map", sized(largePackage - 1), nil},
		{"a large one maps every file", sized(largePackage), []string{"p/last.go is not mapped: list it in the package comment"}},
		{"no map names a missing file", tree{"p/a.go": "//   - a.go, b.go: text\npackage p"}, []string{"p/b.go is gone: remove it from the package comment"}},
	})
}
