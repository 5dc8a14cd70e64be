package lang

import (
	"fmt"
	"strings"

	"go.starlark.net/starlark"
	star "go.starlark.net/syntax"

	"github.com/atlantide-org/atlantide-operator/engine/lang/py"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// maxWarnings limits the warnings of one evaluation, since a loop can produce any number.
const maxWarnings = 100

func (ev *evaluation) warn(d model.Diagnostic) {
	place := fmt.Sprintf("line %d, col %d", d.Line, d.Col)
	if d.File != ev.file {
		place = d.File + ", " + place
	}
	text := place + ": " + d.Message + "; " + d.Hint
	if ev.warned[text] || len(ev.warnings) >= maxWarnings {
		return
	}
	ev.warned[text] = true
	ev.warnings = append(ev.warnings, text)
	ev.diagnostics = append(ev.diagnostics, d)
}

// warnHandle notes that a handle is about to be written into a text: the text will
// hold the handle's name, not its value (LX-14).
func (ev *evaluation) warnHandle(t *starlark.Thread, v starlark.Value) {
	if isHandle(v) {
		ev.warnAt(runningAt(t), model.HandleInText,
			"a "+py.TypeName(v)+" is written into a text; its value is known at apply only", "use interpolate() or concat()")
	}
}

// warnIgnored warns about names in ignore_changes that are not fields of the type, and so have no effect.
func (c *resourceClass) warnIgnored(t *starlark.Thread, l *lifecycle) {
	for _, name := range l.ignoreChanges {
		if len(c.ev.warnings) >= maxWarnings {
			return
		}
		if c.typ.Field(name) == nil {
			hint := model.DidYouMean(name, sortedNames(c.typ.Fields))
			if hint == "" {
				hint = "its fields are " + strings.Join(sortedNames(c.typ.Fields), ", ")
			}
			c.ev.warnAt(runningAt(t), model.IgnoredFieldUnknown, "ignore_changes names "+py.Show(t, starlark.String(name))+", which is no field of "+c.typ.Name, hint)
		}
	}
}

// warnRebound warns about a compound assignment that only rebinds a local name. Unlike in Python, the caller's list,
// set or dict, or the outer variable, stays unchanged.
func (ev *evaluation) warnRebound(t *starlark.Thread, old starlark.Value, name, op string, param bool) {
	form := name + " " + op + " ..."
	switch old.(type) {
	case *starlark.List:
		if op == "+" {
			form = name + " + [...]"
		}
	case *starlark.Set, *starlark.Dict:
		form = name + " " + op + " {...}"
	default:
		if param {
			return // an immutable argument behaves the same in Python
		}
	}
	whose := "the outer '" + name + "' stays as it is"
	if param {
		whose = "the " + py.TypeName(old) + " that the caller passed stays as it is"
	}
	ev.warnAt(runningAt(t), model.AssignmentIsLocal,
		"'"+name+" "+op+"=' makes a new value for the name in this function; "+whose, "write 'return "+form+"' and assign the result where the function is called")
}

// hintDecide suggests what to branch on instead of a handle.
const hintDecide = "decide by an input or an environment's variable; whether it was given at all, '== None' tells"

// warnTruth warns that a handle was used as a condition, and returns true.
func warnTruth(h handle) starlark.Bool {
	ev := h.of()
	if ev == nil || ev.thread == nil || len(ev.warnings) >= maxWarnings {
		return true
	}
	ev.warnDecides(ev.thread, "a "+py.TypeName(h)+" always counts as true; its value is known at apply only")
	return true
}

// compared returns outcome, the result of ==, != or a membership test. It warns if a handle was compared with a known
// value, because they are unequal whatever the handle resolves to. Comparing with None is fine.
func compared(t *starlark.Thread, op string, x, y, outcome starlark.Value) starlark.Value {
	if ev := comparedHandleRun(op, x, y); ev != nil && len(ev.warnings) < maxWarnings && outcome == starlark.Bool(op == "!=" || op == "not in") {
		ev.warnDecides(t, "a handle compared by '"+op+"' differs from every known value; its own is known at apply only")
	}
	return outcome
}

// maxSearched bounds the elements among which handles are looked for.
const maxSearched = 16

// comparedHandleRun returns the handle's evaluation if a handle is compared with a known value, and nil otherwise.
func comparedHandleRun(op string, x, y starlark.Value) *evaluation {
	if op == "in" || op == "not in" {
		return memberHandleRun(x, y)
	}
	one, other := anyHandle(x), anyHandle(y)
	switch {
	case one == other || isKnownAbsent(x) || isKnownAbsent(y):
		return nil
	case one:
		return x.(handle).of()
	default:
		return y.(handle).of()
	}
}

// memberHandleRun is deciding for membership tests: a handle among known values, or a known value among handles. Looking
// for a handle among handles is legitimate.
func memberHandleRun(x, y starlark.Value) *evaluation {
	items := listed(y)
	if items == nil || isKnownAbsent(x) {
		return nil
	}
	looked := anyHandle(x)
	for i := range min(items.Len(), maxSearched) {
		switch item := items.Index(i); {
		case !anyHandle(item):
		case looked:
			return nil
		default:
			return item.(handle).of()
		}
	}
	if looked {
		return x.(handle).of()
	}
	return nil
}

func listed(v starlark.Value) starlark.Indexable {
	switch v := v.(type) {
	case *starlark.List:
		return v
	case starlark.Tuple:
		return v
	}
	return nil
}

// isKnownAbsent reports whether v is None or UNSET, with which a handle can be compared meaningfully.
func isKnownAbsent(v starlark.Value) bool {
	_, isUnset := v.(unsetField)
	return v == starlark.None || isUnset
}

// anyHandle is a faster isHandle, for use in every comparison.
func anyHandle(v starlark.Value) bool {
	switch v.(type) {
	case ref, secretRef, stackOutputRef, *transform:
		return true
	}
	return false
}

// warnDecides emits a HandleInCondition warning, once per position.
func (ev *evaluation) warnDecides(t *starlark.Thread, message string) {
	pos := runningAt(t)
	if ev.decided[pos] {
		return
	}
	ev.decided[pos] = true
	ev.warnAt(pos, model.HandleInCondition, message, hintDecide)
}

func (ev *evaluation) warnAt(pos star.Position, code model.Kind, message, hint string) {
	at := ev.placeOf(pos)
	at.Source = ev.line(at.File, at.Line)
	ev.warn(model.Diagnostic{Place: at.WithInferredEnd(), Code: code, Severity: model.SeverityWarning, Message: message, Hint: hint})
}

// runningAt returns the innermost source position that t is executing.
func runningAt(t *starlark.Thread) star.Position {
	var pos star.Position
	for i := range t.CallStackDepth() {
		if pos = t.DebugFrame(i).Position(); pos.Line > 0 {
			break
		}
	}
	return pos
}
