package state

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Limits on stored values, so that one value cannot fill a store.
const (
	// MaxDocument bounds a row's outputs, its properties and the value of an output,
	// each by itself, in bytes of JSON, escapes not counted.
	MaxDocument = 4 << 20
	// MaxNesting is the maximum nesting depth of lists and maps.
	MaxNesting = 1000
)

// CheckStorable rejects values that would not survive a round trip through a store: strings or keys with NUL or invalid
// UTF-8, non-finite numbers, types other than model.Value, and excessive nesting (ST-20). It also accepts []string and
// map[string]string. The error text has no subject; the caller must name v.
func CheckStorable(v any) error {
	_, err := measure(v, 0)
	return err
}

// CheckDocument is like CheckStorable but also enforces MaxDocument.
func CheckDocument(v any) error {
	_, err := document(v)
	return err
}

func document(v any) (size int, err error) {
	size, err = measure(v, 0)
	if err == nil && size > MaxDocument {
		err = fmt.Errorf("has %d bytes, more than the %d that can be recorded", size, MaxDocument)
	}
	return size, err
}

// CheckStorable rejects a batch that contains a value that cannot be stored. The error is a StateError of ClassUser
// that names the object.
func (b Batch) CheckStorable() error {
	_, err := b.Measure()
	return err
}

// Measure is like CheckStorable but also returns the size of the batch's values in bytes of JSON, not counting escapes.
func (b Batch) Measure() (size int, err error) {
	if err := CheckInstallationID(b.InstallationID); err != nil {
		return 0, err
	}
	for _, r := range b.PutRows {
		n, err := r.measure()
		if err != nil {
			return 0, notWritten(fmt.Sprintf("node %+.80q", r.ID), err)
		}
		size += n
	}
	for _, p := range b.PutPending {
		n, err := p.Row.measure()
		if err := cmp.Or(CheckStorable([]string{p.NodeID, p.Mode}), err); err != nil {
			return 0, notWritten(fmt.Sprintf("the old half of node %+.80q", p.NodeID), err)
		}
		size += n
	}
	for key, o := range b.SetOutputs {
		n, err := document(o.Value)
		if err := cmp.Or(CheckStorable(key), err, CheckStorable(o.SourceNodes)); err != nil {
			return 0, notWritten(fmt.Sprintf("output %+.80q", key), err)
		}
		size += n
	}
	return size, nil
}

func (r *Row) measure() (size int, err error) {
	for _, part := range []any{
		[]string{r.ID, r.Type, r.Kind, r.Environment, r.Provider, r.ProviderVersion, r.InputHash, r.Status, r.RowUID, r.Attempt, r.Account, r.Region},
		r.Dependencies, r.DependsOn, r.RefreshedOutputs, r.SecretDigests, r.RefDigests,
	} {
		n, e := measure(part, 0)
		size, err = size+n, cmp.Or(err, e)
	}
	for _, part := range []map[string]any{r.Outputs, r.Properties} {
		n, e := document(part)
		size, err = size+n, cmp.Or(err, e)
	}
	return size, err
}

func notWritten(what string, err error) error {
	return model.Errorf(model.StateError, model.ClassUser,
		"nothing was written: %s %w; let the provider or the config encode it", what, err)
}

// measure returns the size of v in bytes of JSON, escapes not counted.
func measure(v any, depth int) (size int, err error) {
	if depth > MaxNesting {
		return 0, fmt.Errorf("is nested deeper than %d levels", MaxNesting)
	}
	add := func(n int, e error) {
		size += n + 1 // a comma or a colon
		err = cmp.Or(err, e)
	}
	switch v := v.(type) {
	case nil, bool, int64:
		return 4, nil
	case float64:
		if math.IsNaN(v) || math.IsInf(v, 0) {
			return 0, errors.New("holds a number that is not finite")
		}
		return 8, nil
	case string:
		return measureText(v)
	case []string:
		for _, item := range v {
			add(measureText(item))
		}
	case map[string]string:
		for key, item := range v {
			add(measureText(key))
			add(measureText(item))
		}
	case []any:
		for _, item := range v {
			add(measure(item, depth+1))
		}
	case map[string]any:
		for key, item := range v {
			add(measureText(key))
			add(measure(item, depth+1))
		}
	default:
		return 0, fmt.Errorf("holds a value of type %T, which has no JSON form", v)
	}
	return size + 1, err
}

func measureText(s string) (int, error) {
	switch {
	case strings.IndexByte(s, 0) >= 0:
		return 0, errors.New("holds a NUL character")
	case !utf8.ValidString(s):
		return 0, errors.New("holds text that is not UTF-8")
	default:
		return len(s) + 2, nil
	}
}
