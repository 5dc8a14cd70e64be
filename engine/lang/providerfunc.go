package lang

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"go.starlark.net/starlark"

	"github.com/atlantide-org/atlantide-operator/engine/lang/py"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// helper returns a function of a provider's module. Like a builtin, it reports errors at the call site. Its source is
// compiled on the first call.
func (ev *evaluation) helper(module string, h *model.Helper) starlark.Value {
	return py.NewNative(h.Name, func(t *starlark.Thread, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Value, error) {
		bound, err := bindHelper(t, h, args, kwargs)
		if err != nil {
			return nil, err
		}
		fn, err := ev.fromSchema(t, module, h.File, h.Source, h.Name)
		if err != nil {
			return nil, err
		}
		result, err := py.Call(t, fn, bound, nil)
		if inside, ok := errors.AsType[*starlark.EvalError](err); ok {
			return nil, inside.Unwrap() // without the frames of the source
		}
		return result, err
	})
}

// bindHelper turns the arguments of a call into the positional ones of the helper's source.
func bindHelper(t *starlark.Thread, h *model.Helper, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Tuple, error) {
	params := h.Params
	all := make(starlark.Tuple, 0, len(params)+1)
	if h.Rest != "" {
		if err := py.MeterOf(t).Alloc(valueBytes * int64(len(args))); err != nil {
			return nil, err
		}
		all = append(all, starlark.NewList(slices.Clone(args)))
		params, args = append([]string{"*"}, params...), nil
	}
	bound, err := py.BindArgs(h.Name, params, args, kwargs)
	if err != nil {
		return nil, err
	}
	for _, v := range bound {
		if v == nil {
			v = starlark.None
		}
		all = append(all, v)
	}
	return all, nil
}

// schemaModule provides functions that helpers need and the language lacks. Only source in a schema can import it.
const schemaModule = "atlantide.core.schema"

// schemaFunction returns a function of schemaModule, nil if there is none of that name.
func (ev *evaluation) schemaFunction(name string) starlark.Value {
	var call func(t *starlark.Thread, v starlark.Value) (starlark.Value, error)
	switch name {
	case "ascii_json":
		call = ev.asciiJSON
	case "fail":
		call = func(_ *starlark.Thread, message starlark.Value) (starlark.Value, error) {
			return nil, py.ValueErrorf("%.*s", maxRaised, text(message))
		}
	case "holds_handle":
		call = func(t *starlark.Thread, v starlark.Value) (starlark.Value, error) {
			plain, err := canonical(t, v, "the argument") // bounds the walk, also of a list that holds itself
			return starlark.Bool(model.HasHandle(plain)), err
		}
	default:
		return nil
	}
	return py.NewNative(name, func(t *starlark.Thread, args starlark.Tuple, kwargs []starlark.Tuple) (starlark.Value, error) {
		bound, err := py.BindArgs(name, []string{"value"}, args, kwargs)
		if err != nil {
			return nil, err
		}
		return call(t, bound[0])
	})
}

// asciiJSON is to_json with every character beyond ASCII escaped.
func (ev *evaluation) asciiJSON(t *starlark.Thread, v starlark.Value) (starlark.Value, error) {
	encoded, err := py.Call(t, ev.builtins["to_json"], starlark.Tuple{v}, nil)
	if err != nil {
		return nil, err
	}
	if !utf8.ValidString(text(encoded)) {
		return nil, py.ValueErrorf("cannot encode a lone surrogate as JSON")
	}
	var ascii strings.Builder
	for _, r := range text(encoded) {
		if r < utf8.RuneSelf {
			ascii.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&ascii, `\u%04x`, unit)
		}
	}
	return starlark.String(ascii.String()), py.MeterOf(t).Alloc(int64(ascii.Len()))
}
