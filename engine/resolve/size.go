package resolve

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// tooLargeError is the cause of an error about something that would be larger than it may.
type tooLargeError struct{ what string }

func (e tooLargeError) Error() string { return e.what }

// TooLarge reports whether something did not resolve because of its size.
func TooLarge(err error) bool {
	_, ok := errors.AsType[tooLargeError](err)
	return ok
}

func oversize(format string, args ...any) error {
	return model.Errorf(model.ProviderError, model.ClassUser, "%w", tooLargeError{fmt.Sprintf(format, args...)})
}

// chargeResult takes n bytes of the result off what it may still have.
func (e *evaluation) chargeResult(n int) error {
	if n > e.resultBudget {
		return oversize("it is larger than the %d bytes that a value, and the inputs of a resource together, may have: at least %d; "+
			"make what it is made of smaller, or split it over several resources", MaxValue, MaxValue-e.resultBudget+n)
	}
	e.resultBudget -= n
	return nil
}

// chargeText takes n bytes off the text that may still be made. No text may be larger than the
// whole result.
func (e *evaluation) chargeText(n int) error {
	switch {
	case n > MaxValue:
		return oversize("it is larger than the %d bytes that a value may have: a text that is made for it would have %d; "+
			"make what it is made of smaller, or split it over several resources", MaxValue, n)
	case n > e.textBudget:
		return oversize("the texts that are made for it are larger than %d bytes in all; nest fewer of them in one another", MaxText)
	}
	e.textBudget -= n
	return nil
}

// text is a text in the making: nothing is joined before all of it was charged.
type text struct {
	parts []string
	size  int
}

func (t *text) add(part string) {
	t.size += len(part)
	if t.size <= MaxValue { // else it is never joined, and its size is all that is told
		t.parts = append(t.parts, part)
	}
}

func (e *evaluation) joined(t text) (string, error) {
	if err := e.chargeText(t.size); err != nil {
		return "", err
	}
	if len(t.parts) == 1 {
		return t.parts[0], nil
	}
	var b strings.Builder
	b.Grow(t.size)
	for _, part := range t.parts {
		b.WriteString(part)
	}
	return b.String(), nil
}

// textOf is Python's text of an operand. That of a list or a map is written only if it fits.
func (e *evaluation) textOf(v any) (string, error) {
	if s, ok := v.(string); ok {
		return s, nil
	}
	if err := e.chargeText(sizeOf(v)); err != nil {
		return "", err
	}
	return model.Text(v), nil
}

// Fits is the error of the first field, in order, that would be too large, or with which
// the fields are too large together, as far as their values are known.
func (vs Values) Fits(properties map[string]any) error {
	room := MaxValue
	for _, field := range sortedKeys(properties) {
		size, err := vs.sizeWithin(properties[field], room)
		if TooLarge(err) {
			return model.Errorf(model.KindOf(err), model.ClassOf(err), "field '%s': %w", field, err)
		}
		room -= size
	}
	return nil
}

// sizeWithin is the size that a value resolves to; 0 of one that is not known.
func (vs Values) sizeWithin(v any, room int) (int, error) {
	if symbolic(v) {
		_, size, err := vs.resolveLimited(v, room)
		if err != nil {
			return 0, err
		}
		return size, nil
	}
	e := evaluation{resultBudget: room}
	size := sizeOf(v)
	return size, e.chargeResult(size)
}

// symbolic reports whether there is a handle in v.
func symbolic(v any) bool {
	switch v := v.(type) {
	case []any:
		return slices.ContainsFunc(v, symbolic)
	case map[string]any:
		if model.IsHandle(v) {
			return true
		}
		for _, item := range v {
			if symbolic(item) {
				return true
			}
		}
	}
	return false
}

// sizeOf is the size of a value in bytes of JSON, escapes not counted.
func sizeOf(v any) int {
	switch v := v.(type) {
	case string:
		return len(v) + 2
	case int64:
		var digits [20]byte
		return len(strconv.AppendInt(digits[:0], v, 10))
	case float64:
		var digits [32]byte
		return len(strconv.AppendFloat(digits[:0], v, 'g', -1, 64))
	case []any:
		n := listSize(len(v))
		for _, item := range v {
			n += sizeOf(item)
		}
		return n
	case map[string]any:
		n := keysSize(v)
		for _, item := range v {
			n += sizeOf(item)
		}
		return n
	}
	return len("null")
}

// listSize is the size of a list without its items.
func listSize(items int) int { return 2 + max(items-1, 0) }

// keysSize is the size of a map without its values.
func keysSize(m map[string]any) int {
	n := listSize(len(m))
	for key := range m {
		n += len(key) + 3
	}
	return n
}
