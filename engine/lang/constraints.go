package lang

import (
	"strings"

	"go.starlark.net/starlark"

	"github.com/atlantide-org/atlantide-operator/engine/lang/py"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// checks evaluates the constraints on a coerced scalar.
func (v *validation) checks(t *model.FieldType, value starlark.Value, path string) {
	if len(t.Checks) == 0 {
		return
	}
	plain, err := canonical(v.thread, value, path)
	if err != nil {
		return // refused when the value is lowered
	}
	for _, c := range t.Checks {
		if !c.Holds(plain) {
			v.fail(path, value, "must %s, not %s", c.Must, py.Show(v.thread, value))
		}
	}
}

// rules evaluates the multi-field constraints. Each field must already be valid.
func (v *validation) rules(rules []model.Rule, fields map[string]starlark.Value, path string) {
	if len(rules) == 0 {
		return
	}
	lowered := canonicalizer{thread: v.thread, root: path}
	for i := range rules {
		r := &rules[i]
		values := make(map[string]model.Value, len(r.Fields))
		known := true
		for _, name := range r.Fields {
			lowered.field = name
			plain, err := lowered.value(fields[name])
			known = known && err == nil // otherwise refused when the value is lowered
			values[name] = plain
		}
		if known && !r.Holds(values) {
			v.fail(path+strings.Join(r.Fields, ", "), nil, "must %s, not %s", r.Must, v.shown(r.Fields, fields))
		}
	}
}

// shown formats the values that a rule concerns, such as "fifo=False, queue_name='a.fifo'".
func (v *validation) shown(names []string, fields map[string]starlark.Value) string {
	texts := make([]string, len(names))
	for i, name := range names {
		texts[i] = name + "=" + py.Show(v.thread, fields[name])
	}
	return strings.Join(texts, ", ")
}
