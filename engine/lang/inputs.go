package lang

import (
	"go.starlark.net/starlark"

	"github.com/atlantide-org/atlantide-operator/engine/lang/py"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// api is the predeclared atlantide object: inputs, secrets and the pure functions (lang.md §8.3).
type api struct {
	object
	attrs starlark.StringDict
}

func (ev *evaluation) handle() starlark.Value {
	attrs := py.Helpers()
	attrs["input"] = py.NewNative("input", ev.input)
	attrs["secret"] = py.NewNative("secret", ev.newSecretRef("secret"))
	return &api{attrs: attrs}
}

func (*api) Type() string                               { return "AtlantideAPI" }
func (*api) PyRepr(*starlark.Thread) (string, error)    { return "<atlantide config API>", nil }
func (a *api) Attr(name string) (starlark.Value, error) { return a.attrs[name], nil }
func (a *api) AttrNames() []string                      { return a.attrs.Keys() }

// input implements atlantide.input(name, default=…). Only inputs that are read are recorded, including those that fall
// back to a default.
func (ev *evaluation) input(t *starlark.Thread, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Value, error) {
	p, err := py.BindArgs("input", []string{"name", "default?"}, args, kwargs)
	if err != nil {
		return nil, err
	}
	name, ok := p[0].(starlark.String)
	if !ok {
		return nil, py.TypeErrorf("input() name must be a str, not %s", py.TypeName(p[0]))
	}
	if p[1] != nil {
		ev.defaults[string(name)] = py.TypeName(p[1])
	}
	if given, ok := ev.options.Inputs[string(name)]; ok {
		v := fromModel(given)
		if err := chargeCopy(t, v); err != nil {
			return nil, err
		}
		ev.inputsRead[string(name)] = given
		return v, nil
	}
	if p[1] == nil {
		return nil, languageErrorf("%w; %s, or give a default", model.UnsetInputError{Name: string(name)}, model.AdviceSetInput)
	}
	recorded, err := canonical(t, p[1], "input '"+string(name)+"'")
	if err != nil {
		return nil, err
	}
	ev.inputsRead[string(name)] = recorded
	return p[1], nil
}
