package resolve

import (
	"math/big"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/pytext"
)

// fill is the text of a template's pieces.
func (e *evaluation) fill(pieces []piece, template string, args []any) (string, error) {
	var made text
	for _, p := range pieces {
		if p.argument < 0 {
			made.add(p.literal)
			continue
		}
		if p.argument >= len(args) {
			return "", refused("template '%.60s' names argument %d, but there are %d", template, p.argument, len(args))
		}
		spec, err := e.fill(p.spec, template, args)
		if err != nil {
			return "", err
		}
		part, err := e.format(args[p.argument], p.conversion, spec)
		if err != nil {
			return "", err
		}
		made.add(part)
	}
	return e.joined(made)
}

// format is one argument in the form that its field asks for: format(v, spec) of
// Python, by the same code as the language's own.
func (e *evaluation) format(v any, conversion byte, spec string) (string, error) {
	if conversion == 'r' || conversion == 'a' {
		if err := e.chargeText(sizeOf(v)); err != nil {
			return "", err
		}
	}
	var err error
	switch conversion {
	case 's':
		v, err = e.textOf(v)
	case 'r':
		v = model.Repr(v)
	case 'a':
		v = ascii(model.Repr(v))
	}
	if err != nil {
		return "", err
	}
	if spec == "" {
		return e.textOf(v)
	}
	name := typeName(v)
	if name == "" {
		return "", refused("format '%.40s' does not apply to %s", spec, kind(v))
	}
	f, err := pytext.ParseSpec(spec, name)
	if err != nil {
		return "", refused("format '%.40s' of %s: %s", spec, kind(v), err)
	}
	// What is padded is text that is made, beside the text that it becomes part of.
	const huge = 1 << 40 // whose sum is still an int
	if err := e.chargeText(int(min(max(f.Precision, 0), huge) + min(max(f.Width, 0), huge)*int64(len(f.Fill)))); err != nil {
		return "", err
	}
	made, err := formatted(f, v, name)
	if err != nil {
		return "", refused("format '%.40s' does not apply to %s: %s", spec, kind(v), err)
	}
	if !utf8.ValidString(made) {
		return "", refused("format '%.40s' of %s makes a lone surrogate, which no text may hold", spec, kind(v))
	}
	return made, nil
}

// typeName is Python's name of the type of what has a format; "" for anything else.
func typeName(v any) string {
	switch v.(type) {
	case string:
		return "str"
	case bool:
		return "bool"
	case int64:
		return "int"
	case float64:
		return "float"
	default:
		return ""
	}
}

func formatted(f pytext.Spec, v any, typeName string) (string, error) {
	switch v := v.(type) {
	case string:
		return f.Text(v)
	case float64:
		return f.Float(v, typeName)
	case int64:
		return f.Int(big.NewInt(v), typeName)
	case bool:
		if v {
			return f.Int(big.NewInt(1), typeName)
		}
	}
	return f.Int(new(big.Int), typeName)
}
