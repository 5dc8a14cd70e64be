package policy

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// parameters returns the parameter names that a built-in policy reads. It ignores all others.
func parameters(policy string) []string {
	switch policy {
	case RequireTags:
		return []string{"keys"}
	case DenyDestroy, DenyDestroyAlias:
		return []string{"stacks"}
	default:
		return nil
	}
}

// maxLints is the maximum number of warnings per config.
const maxLints = 100

// linter collects warnings about bindings.
type linter struct {
	types []string // all registered resource types
	known map[string]bool
	found []model.Diagnostic
}

// Lint warns about bindings that name an undefined policy, an ignored parameter or an unknown type. Such mistakes
// become errors only when a matching change occurs, if ever (PL-12), so a misspelt binding would otherwise pass
// everything silently.
func Lint(bindings []ir.PolicyBinding, schemas *model.Schemas) []model.Diagnostic {
	if len(bindings) == 0 {
		return nil
	}
	l := linter{known: map[string]bool{}}
	for _, p := range schemas.Providers() {
		for _, t := range p.Types {
			l.types = append(l.types, t.Name)
			l.known[t.Name] = true
		}
	}
	for i := range bindings {
		b := &bindings[i]
		if builtins()[b.Name] == nil {
			l.warn(b, model.DidYouMean(b.Name, Names()), "nothing defines the policy '%s'; there are %s", shown(b.Name), joined(Names()))
		} else {
			l.lintParams(b)
		}
		l.lintTypes(b)
		if l.full() {
			break
		}
	}
	return l.found
}

func (l *linter) full() bool { return len(l.found) >= maxLints }

func (l *linter) warn(b *ir.PolicyBinding, hint, format string, args ...any) {
	if !l.full() {
		l.found = append(l.found, model.Diagnostic{
			Place: b.At, Code: model.PolicyWithoutEffect, Severity: model.SeverityWarning,
			Message: fmt.Sprintf(format, args...), Hint: hint,
		})
	}
}

func (l *linter) lintParams(b *ir.PolicyBinding) {
	taken := parameters(b.Name)
	reads := "it reads none"
	if len(taken) > 0 {
		reads = "it reads " + joined(taken)
	}
	ignored := false
	for _, name := range slices.Sorted(maps.Keys(b.Params)) {
		if l.full() {
			return
		}
		if !slices.Contains(taken, name) {
			ignored = true
			l.warn(b, model.DidYouMean(name, taken), "the policy '%s' ignores the parameter '%s'; %s", b.Name, shown(name), reads)
		}
	}
	if _, given := b.Params["stacks"]; !given && !ignored && slices.Contains(taken, "stacks") {
		l.warn(b, "name the stacks to protect: stacks=[…]", "the policy '%s' protects no stack without 'stacks'", b.Name)
	}
}

func (l *linter) lintTypes(b *ir.PolicyBinding) {
	for _, name := range b.Types {
		if l.full() {
			return
		}
		if !l.known[name] {
			l.warn(b, l.suggestType(name), "the policy '%s' is bound to the type '%s', which no provider has, so that it judges none of that type",
				shown(b.Name), shown(name))
		}
	}
}

// suggestType returns a hint for an unknown type name. It tries full type names first, then class names without the
// provider.
func (l *linter) suggestType(name string) string {
	if hint := model.DidYouMean(name, l.types); hint != "" {
		return hint
	}
	classes := make([]string, len(l.types))
	for i, full := range l.types {
		_, classes[i], _ = strings.Cut(full, ".")
	}
	class := name
	if near := model.Nearest(name, classes); near != "" {
		class = near
	}
	if i := slices.Index(classes, class); i >= 0 {
		return "did you mean '" + l.types[i] + "'?"
	}
	return "a type is written as 'provider.Class'"
}
