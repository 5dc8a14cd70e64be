package lang

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"go.starlark.net/starlark"

	"github.com/atlantide-org/atlantide-operator/engine/lang/py"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// hintUnset is for a name that is bound somewhere, but had no value.
const hintUnset = "it is assigned elsewhere, but had no value yet when this line ran"

// missingNameHints maps names that authors expect but the language lacks to a hint.
var missingNameHints = map[string]string{
	"print":      "a config prints nothing: show a value with output(name, value)",
	"json":       "use to_json(value) and from_json(text)",
	"os":         "a config reads no environment: use atlantide.input(name)",
	"environ":    "a config reads no environment: use atlantide.input(name)",
	"hashlib":    "use sha256_hex(text)",
	"base64":     "use b64encode(text) and b64decode(text)",
	"uuid":       "use uuid5(namespace, name)",
	"Exception":  "there are no exceptions: guard with 'if'",
	"isinstance": "a config cannot ask for types: pass values of one type",
	"true":       "did you mean 'True'?",
	"false":      "did you mean 'False'?",
	"none":       "did you mean 'None'?",
	"null":       "did you mean 'None'?",
	"nil":        "did you mean 'None'?",
	"undefined":  "did you mean 'None'?",
}

// undefined returns the error, with a hint, for reading an unbound name.
func (ev *evaluation) undefined(t *starlark.Thread, name string) error {
	err := undefined(name)
	visible, unset := ev.visible(t)
	near := model.Nearest(name, visible)
	homes := ev.modulesWith(name)
	switch {
	case unset[name]:
		err.Hint = hintUnset
	case len(homes) > 0:
		err.Hint = importHint(name, homes)
	case missingNameHints[name] != "":
		err.Hint = missingNameHints[name]
	case near != "":
		err.Hint = model.DidYouMean(name, visible)
	default:
		near = model.Nearest(name, ev.importableNames())
		if near != "" {
			err.Hint = fmt.Sprintf("did you mean '%s'? %s", near, importHint(near, ev.modulesWith(near)))
		}
	}
	return err
}

// handleTypes holds the type names of handles as they appear in messages.
var handleTypes = map[string]bool{"Ref": true, "SecretRef": true, "StackOutputRef": true, "Transform": true}

// handleTypeIn returns the handle type named in an error message, or "".
func handleTypeIn(message string) string {
	for word := range strings.FieldsFuncSeq(message, func(r rune) bool { return r == ' ' || r == ',' || r == ';' }) {
		if name := strings.Trim(word, `'"()`); handleTypes[name] {
			return name
		}
	}
	return ""
}

// hintHandle returns a hint on using handles, if e is about an operation that rejected one.
func hintHandle(e *py.Error) string {
	if e.Name != "TypeError" && e.Name != "AttributeError" {
		return ""
	}
	name := handleTypeIn(e.Message)
	switch {
	case name == "":
	case strings.Contains(e.Message, "is not iterable"):
		return "a " + name + " is a handle, known at apply only: its elements decide nothing in a config; take one with an index, as in zones.names[0], or give the whole to a field"
	default:
		return "a " + name + " is a handle, known at apply only: make texts of it with concat(), interpolate() or join(sep, parts)"
	}
	return ""
}

// maxListed bounds the attributes that one hint lists.
const maxListed = 30

// hintAttributes adds the available attributes to an AttributeError that has no suggestion yet.
func hintAttributes(err error, of starlark.Value, name string) error {
	python, ok := err.(*py.Error) //nolint:errorlint // the access's own error, not one from inside of it
	if !ok || python.Name != "AttributeError" || python.Hint != "" || isHandle(of) {
		return err
	}
	var names []string
	switch of := of.(type) {
	case *resource:
		for i := range of.class.typ.Fields {
			names = append(names, of.class.typ.Fields[i].Name)
		}
	case *stackReference:
		python.Hint = "read an output of the stack with output(name)"
		return python
	case *api, *nested, *stack, *environment:
		names = of.(interface{ AttrNames() []string }).AttrNames()
	}
	if len(names) == 0 || len(names) > 10*maxListed {
		return err
	}
	slices.Sort(names)
	for _, known := range names {
		if strings.HasSuffix(known, "_"+name) {
			python.Hint = "did you mean '" + known + "'?"
			return python
		}
	}
	more := ""
	if len(names) > maxListed {
		names, more = names[:maxListed], " and more"
	}
	python.Hint = "it has " + strings.Join(names, ", ") + more
	return python
}

func importHint(name string, modules []string) string {
	return "write 'from " + strings.Join(modules[:min(len(modules), 2)], " import "+name+"' or 'from ") + " import " + name + "' at the top"
}

// visible returns the names that are bound at t's current position, and the current function's unassigned locals.
func (ev *evaluation) visible(t *starlark.Thread) (names []string, unassigned map[string]bool) {
	names = slices.Collect(maps.Keys(ev.builtins))
	unassigned = map[string]bool{}
	if t.CallStackDepth() < 2 {
		return names, unassigned
	}
	frame := t.DebugFrame(1) // the caller of the reporting intrinsic
	fn, ok := frame.Callable().(*starlark.Function)
	if !ok {
		return names, unassigned
	}
	for i := range frame.NumLocals() {
		binding, v := frame.Local(i)
		name := sourceName(binding.Name)
		switch {
		case name == "":
		case v == nil || v == unset:
			unassigned[name] = true
		default:
			names = append(names, name)
		}
	}
	for i := range fn.NumFreeVars() {
		binding, _ := fn.FreeVar(i)
		if name := sourceName(binding.Name); name != "" {
			names = append(names, name)
		}
	}
	for name := range fn.Globals() {
		if name = sourceName(name); name != "" {
			names = append(names, name)
		}
	}
	return names, unassigned
}

// sourceName returns the source spelling of a lowered name, or "" for a name generated by package lower.
func sourceName(lowered string) string {
	name, _, _ := strings.Cut(lowered, "%")
	return name
}

// modulesWith returns the sorted modules that define name, omitting submodules of one that does.
func (ev *evaluation) modulesWith(name string) []string {
	var found []string
	for _, path := range slices.Sorted(maps.Keys(ev.modules)) {
		above := slices.ContainsFunc(found, func(p string) bool { return strings.HasPrefix(path, p+".") })
		if !above && ev.modules[path].has(name) {
			found = append(found, path)
		}
	}
	return found
}

func (ev *evaluation) importableNames() []string {
	var names []string
	for _, m := range ev.modules {
		names = append(names, m.exports()...)
	}
	return names
}

func (m *module) has(name string) bool {
	return m.table().Has(name) || slices.ContainsFunc(m.components, func(c model.Component) bool { return c.Name == name })
}

// exports lists what can be imported from a module.
func (m *module) exports() []string {
	names := m.table().Keys()
	for i := range m.components {
		names = append(names, m.components[i].Name)
	}
	return names
}

// noSuchName returns the error for importing a name that a module lacks. The hint gives the right module or a similar
// name.
func (ev *evaluation) noSuchName(path, name string, exports []string) *model.Error {
	err := languageErrorf("cannot import name '%s' from '%s'; it defines no such name", name, path)
	err.Cause = &importedError{name}
	err.Hint = model.DidYouMean(name, exports)
	switch homes := ev.modulesWith(name); {
	case path == "atlantide" && ev.builtins["atlantide"].(*api).attrs.Has(name):
		err.Hint = "'atlantide' needs no import: write atlantide." + name + "(…)"
	case len(homes) > 0:
		err.Hint = "write 'from " + homes[0] + " import " + name + "'"
	case err.Hint == "":
		err.Hint = eitherOf(namesContaining(name, exports))
	}
	return err
}

// importedError is the cause of a failed import. It holds the missing name.
type importedError struct{ name string }

func (*importedError) Error() string { return "the module has no such name" }

// maxEither bounds the names of one suggestion.
const maxEither = 4

// namesContaining returns the names that contain part, as IamRole contains Role.
func namesContaining(part string, names []string) []string {
	if len(part) < 3 || !unicode.IsUpper(rune(part[0])) {
		return nil
	}
	var found []string
	for _, name := range slices.Sorted(slices.Values(names)) {
		if strings.Contains(name, part) && len(found) < maxEither {
			found = append(found, name)
		}
	}
	return found
}

func eitherOf(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "did you mean '" + strings.Join(names, "' or '") + "'?"
}

// suggestAttribute guesses the attribute, such as ".arn", that was intended when the resource itself was passed as a field's
// value. It returns "" if there is no clear candidate. Outputs are preferred to inputs because they also create a
// dependency.
func (r *resource) suggestAttribute(field string) string {
	var outputs, inputs []string
	for i := range r.class.typ.Fields {
		if f := &r.class.typ.Fields[i]; f.Mutability == model.Computed {
			outputs = append(outputs, f.Name)
		} else {
			inputs = append(inputs, f.Name)
		}
	}
	wants := func(name string) bool { return field == name || strings.HasSuffix(field, "_"+name) }
	for _, name := range outputs {
		if wants(name) {
			return "." + name
		}
	}
	for _, name := range inputs {
		switch {
		case !wants(name):
		case slices.Contains(outputs, "name"):
			return ".name" // a field "bucket" is the bucket's name
		default:
			return "." + name
		}
	}
	if len(outputs) == 1 && !strings.HasSuffix(field, "name") {
		return "." + outputs[0]
	}
	return ""
}
