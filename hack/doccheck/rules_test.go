package doccheck

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// thisPackage is skipped: the ids in its examples are not citations.
const thisPackage = "hack/doccheck"

var (
	definedRule    = regexp.MustCompile(`(?m)^- \*\*(` + rule + `)\*\* `)
	definedSection = regexp.MustCompile(`(?m)^(?:#+ |- \*\*)(` + section + `)`)
)

// definitions returns what docs/spec defines, spelled as citations returns it.
func definitions(files tree) (rules, sections []string) {
	for _, name := range files.names() {
		if path.Dir(name) != "docs/spec" {
			continue
		}
		for _, m := range definedRule.FindAllStringSubmatch(files[name], -1) {
			rules = append(rules, m[1])
		}
		for _, m := range definedSection.FindAllStringSubmatch(files[name], -1) {
			sections = append(sections, path.Base(name)+" "+m[1])
		}
	}
	return rules, sections
}

func checkCitations(files tree) (problems []string) {
	defined := map[string]bool{}
	for _, id := range slices.Concat(definitions(files)) {
		if defined[id] {
			problems = append(problems, "docs/spec defines "+id+" twice")
		}
		defined[id] = true
	}
	for _, name := range files.names() {
		if path.Dir(name) == thisPackage {
			continue
		}
		for _, id := range citations(files[name]) {
			if !defined[id] {
				problems = append(problems, fmt.Sprintf("%s cites %s: define it in docs/spec", name, id))
			}
		}
	}
	return problems
}

func TestCitedRulesAreDefinedOnce(t *testing.T) {
	const page = "## 1.1 Title\n- **1.2** Text.\n- **DF-1** Text.\n"
	verify(t, checkCitations, []example{
		{"all three forms define", tree{"docs/spec/a.md": page, "a.go": "DF-1, a.md 1.1, 1.2"}, nil},
		{"only docs/spec defines", tree{"docs/a.md": page}, []string{"docs/a.md cites DF-1: define it in docs/spec"}},
		{"a section belongs to its page", tree{"docs/spec/a.md": page, "a.sql": "b.md §1.1"}, []string{"a.sql cites b.md 1.1: define it in docs/spec"}},
		{"a rule has one page", tree{"docs/spec/a.md": page, "docs/spec/b.md": page}, []string{"docs/spec defines DF-1 twice"}},
		{"a section has one place", tree{"docs/spec/a.md": page + "# 1.2 Again"}, []string{"docs/spec defines a.md 1.2 twice"}},
	})
}

// unnamedRules returns the rules cited neither by a test file nor by a suite such as statetest.
func unnamedRules(files tree) []string {
	named := map[string]bool{}
	for name, text := range files {
		if dir := path.Dir(name); dir != thisPackage && (strings.HasSuffix(name, "_test.go") || strings.HasSuffix(dir, "test")) {
			for _, id := range citations(text) {
				named[id] = true
			}
		}
	}
	rules, _ := definitions(files)
	return slices.DeleteFunc(rules, func(id string) bool { return named[id] })
}

// The list is printed with -v. It fails nothing, since a test may check a rule without naming it.
func TestRulesThatNoTestNames(t *testing.T) {
	sample := tree{"docs/spec/a.md": "- **D1** a\n- **D2** b\n- **D3** c", "a.go": "D1", "a_test.go": "D2", "atest/a.go": "D3"}
	if got := unnamedRules(sample); !slices.Equal(got, []string{"D1"}) {
		t.Errorf("got %q, want only the rule that a.go cites", got)
	}
	files := readRepository(t)
	rules, sections := definitions(files)
	unnamed := unnamedRules(files)
	t.Logf("%d sections and %d rules, of which no test names %d: %s", len(sections), len(rules), len(unnamed), strings.Join(unnamed, " "))
}
