package apply

import (
	"context"
	"errors"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Secrets gives a run access to secrets and keys. With the zero value, no secret resolves and
// nothing is sealed.
type Secrets struct {
	// Resolve returns the value of a secret. If it is nil, no secret resolves.
	Resolve  func(ctx context.Context, ref model.SecretRef) (string, error)
	Digests  plan.SecretDigests // compares recorded digests; nil = there is no key
	Unsealer plan.Unsealer      // nil = sealed values are unreadable
	Recorder Recorder           // nil = secrets leave no digest, and nothing is sealed
	// Scrub removes the run's secrets from text that is published. It may be nil if there are none.
	Scrub func(text string) string
	// Holds reports whether text contains a complete secret of the run. It decides what is sealed,
	// which is permanent, so it matches less than Scrub. If it is nil, any text that Scrub changes
	// counts.
	Holds func(text string) bool

	redactor *redactor // nil until withRedactor
}

// withRedactor returns a copy of s for one run, which remembers the secret values that it sees.
func (s Secrets) withRedactor() Secrets {
	s.redactor = &redactor{}
	if resolve := s.Resolve; resolve != nil {
		told := s.redactor
		s.Resolve = func(ctx context.Context, ref model.SecretRef) (string, error) {
			value, err := resolve(ctx, ref)
			if err == nil {
				told.add(value)
			}
			return value, err
		}
	}
	return s
}

// scrub removes secrets from text. The redactor runs first, while its values are still intact: they
// may embed secrets that Scrub no longer knows.
func (s Secrets) scrub(text string) string {
	if text == "" {
		return ""
	}
	text = s.redactor.scrub(text)
	if s.Scrub != nil {
		text = s.Scrub(text)
	}
	return text
}

// Recorder produces the digests and ciphertexts that a run stores.
type Recorder interface {
	// RecordDigest returns the digest to store for a secret within a scope (SC-13).
	RecordDigest(text, scope string) (string, error)
	// Seal encrypts v and binds it to its location. For a node output, owner is the row's uid and
	// field the output's name. For a stack output, owner is its key and field is "".
	Seal(v any, owner, field string) (any, error)
}

// secretDigests returns the digests that a row stores for the node's secrets and the stack outputs
// that it reads (PL-7, PL-10).
func (s Secrets) secretDigests(c *plan.Change, uid string, committed map[string]state.Output, resolve func(model.SecretRef) (string, error)) (map[string]string, error) {
	digests := plan.StackOutputDigests(c.Desired, committed)
	if s.Recorder == nil {
		return digests, nil
	}
	for field, value := range c.Desired.Properties {
		if !model.HoldsSecret(value) {
			continue
		}
		text, err := plan.SecretText(value, resolve)
		if err != nil {
			return nil, err
		}
		digest, err := s.Recorder.RecordDigest(text, uid+":"+field)
		if err != nil {
			return nil, err
		}
		if digests == nil {
			digests = map[string]string{}
		}
		digests[field] = digest
	}
	return digests, nil
}

// salt returns the function that computes salted reference digests, or nil without a Recorder.
func (s Secrets) salt() func(text, scope string) (string, error) {
	if s.Recorder == nil {
		return nil
	}
	return s.Recorder.RecordDigest
}

// containsSecret reports whether a string or a map key in v contains a secret of the run.
func (s Secrets) containsSecret(v any) bool {
	holds := s.Holds
	if holds == nil && s.Scrub != nil {
		holds = func(text string) bool { return s.Scrub(text) != text }
	}
	if holds == nil {
		return false
	}
	found := false
	model.Walk(v, func(v model.Value) bool {
		switch v := v.(type) {
		case string:
			found = found || holds(v)
		case map[string]any:
			for key := range v {
				found = found || holds(key)
			}
		}
		return !found
	})
	return found
}

// plainOutputs returns the decrypted outputs of row. If some cannot be decrypted, it returns the
// others and an error.
func (s Secrets) plainOutputs(row *state.Row) (map[string]any, error) {
	outputs := outputsOf(row)
	var failure error
	copied := false
	for name, v := range outputs {
		if !model.IsSealed(v) {
			continue
		}
		if !copied {
			outputs, copied = model.Clone(outputs).(map[string]any), true
		}
		plain, err := s.unseal(v, row.RowUID, name)
		if err != nil {
			delete(outputs, name)
			failure = err
			continue
		}
		outputs[name] = plain
	}
	return outputs, failure
}

func (s Secrets) unseal(v any, owner, field string) (any, error) {
	if s.Unsealer == nil {
		return nil, model.Errorf(model.SecretsError, model.ClassUser,
			"the value '%s' of %s is sealed, and there is no install key to open it with; provide the key that wrote this state", field, owner)
	}
	plain, err := s.Unsealer.Unseal(v, owner, field)
	if err == nil {
		s.redactor.add(plain)
	}
	return plain, err
}

// scrubbed returns err with the run's secrets removed, or err itself if it contains none (EX-41).
// The result still supports errors.Is, and errors.As for *model.Error.
func (s Secrets) scrubbed(err error) error {
	if err == nil {
		return nil
	}
	_, clean := s.clean(err)
	return clean
}

// clean is like scrubbed, and also reports whether it changed err.
func (s Secrets) clean(err error) (changed bool, clean error) {
	if typed, is := err.(*model.Error); is { //nolint:errorlint // a wrapper has its own text to scrub
		return s.cleanError(typed)
	}
	for _, inner := range unwrapped(err) {
		changes, _ := s.clean(inner)
		changed = changed || changes
	}
	text := s.scrub(err.Error())
	if !changed && text == err.Error() {
		return false, err
	}
	q := scrubbedError{text: text, err: err}
	if typed, ok := errors.AsType[*model.Error](err); ok {
		_, q.typed = s.cleanError(typed)
	}
	return true, q
}

// unwrapped returns the errors that err directly wraps or joins.
func unwrapped(err error) []error {
	switch err := err.(type) { //nolint:errorlint // one step of the chain
	case interface{ Unwrap() []error }:
		return err.Unwrap()
	case interface{ Unwrap() error }:
		if inner := err.Unwrap(); inner != nil {
			return []error{inner}
		}
	}
	return nil
}

func (s Secrets) cleanError(e *model.Error) (changed bool, clean *model.Error) {
	out := *e
	out.Message, out.Hint, out.Note = s.scrub(e.Message), s.scrub(e.Hint), s.scrub(e.Note)
	changed = out.Message != e.Message || out.Hint != e.Hint || out.Note != e.Note
	if e.Fault != nil {
		fault := *e.Fault
		for _, text := range []*string{&fault.Message, &fault.Code, &fault.RequestID, &fault.Region, &fault.Account} {
			*text = s.scrub(*text)
		}
		out.Fault, changed = &fault, changed || fault != *e.Fault
	}
	if e.Cause != nil {
		changes, cause := s.clean(e.Cause)
		out.Cause, changed = cause, changed || changes
	}
	out.AlsoFailed = nil
	for _, also := range e.AlsoFailed {
		changes, other := s.cleanError(also)
		out.AlsoFailed, changed = append(out.AlsoFailed, other), changed || changes
	}
	if !changed {
		return false, e
	}
	return true, &out
}

// scrubbedError replaces the message of an error that is not a *model.Error.
type scrubbedError struct {
	text  string
	err   error
	typed *model.Error // the scrubbed *model.Error in err's chain, or nil
}

func (q scrubbedError) Error() string { return q.text }

func (q scrubbedError) Is(target error) bool { return errors.Is(q.err, target) }

func (q scrubbedError) As(target any) bool {
	typed, ok := target.(**model.Error)
	if ok && q.typed != nil {
		*typed = q.typed
	}
	return ok && q.typed != nil
}

// scrubbedDetail returns the detail of an event without the secrets of the run.
func (s Secrets) scrubbedDetail(detail map[string]any) map[string]any {
	if detail == nil {
		return nil
	}
	out := make(map[string]any, len(detail))
	for key, v := range detail {
		if text, ok := v.(string); ok {
			v = s.scrub(text)
		}
		out[key] = v
	}
	return out
}
