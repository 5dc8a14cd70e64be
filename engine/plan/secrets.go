package plan

import (
	"fmt"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Secrets gives planning access to secrets and keys. Every field is optional. Resolved values are
// kept in memory only.
type Secrets struct {
	// Resolve returns the value of a secret. Its error gives the provider's reason (not found,
	// denied, unreachable), with a class that says whether to retry. If Resolve is nil, a plan that
	// needs a secret is Unsupported.
	Resolve func(ref model.SecretRef) (string, error)
	// Digests computes digests with the install key. It is nil if there is no key.
	Digests SecretDigests
	// Unsealer decrypts sealed values in the state. If it is nil they are unreadable.
	Unsealer Unsealer
	// Skip leaves all secret handles unresolved: rotated and missing secrets go undetected, and the
	// plan has no digest (cli.md 22).
	Skip bool
}

// SecretDigests computes and compares the keyed digests that detect a rotated secret (SC-13). Its
// errors are SecretsErrors that say where the key is missing or wrong. Planning never creates a key
// (PL-4).
type SecretDigests interface {
	Digest(text, scope string) (string, error)
	// Matches reports whether digest is that of text under one of the scopes, with any
	// key that is loaded (SC-23).
	Matches(digest, text string, scopes ...string) (bool, error)
}

// Unsealer decrypts a sealed value. For a node output, owner is the row's uid and field the
// output's name. For a stack output, owner is its key and field is "". If there is no key at all,
// the error wraps fs.ErrNotExist.
type Unsealer interface {
	Unseal(sealed any, owner, field string) (any, error)
}

// SecretText returns the text to digest for a field that contains secret handles (PL-7). If v is a
// single handle, that is the secret's value. Otherwise it is the canonical JSON of v with secret
// handles resolved and all other markers unchanged.
func SecretText(v any, resolve func(model.SecretRef) (string, error)) (string, error) {
	if ref, ok := model.AsSecretRef(v); ok {
		return resolve(ref)
	}
	revealed, err := revealed(v, resolve)
	if err != nil {
		return "", err
	}
	text, err := ir.CanonicalJSON(revealed)
	return string(text), err
}

func revealed(v any, resolve func(model.SecretRef) (string, error)) (any, error) {
	if ref, ok := model.AsSecretRef(v); ok {
		return resolve(ref)
	}
	switch v := v.(type) {
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			r, err := revealed(item, resolve)
			if err != nil {
				return nil, err
			}
			out[i] = r
		}
		return out, nil
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			r, err := revealed(item, resolve)
			if err != nil {
				return nil, err
			}
			out[key] = r
		}
		return out, nil
	}
	return v, nil
}

// secretScopes returns the scopes that a field's digest may have been computed under: the node id,
// which older releases used, and the row's uid, which survives a rename (SC-14).
func secretScopes(row *state.Row, field string, ids ...string) []string {
	var scopes []string
	for _, owner := range append(ids, row.ID, row.RowUID) {
		if owner != "" {
			scopes = append(scopes, owner+":"+field)
		}
	}
	return scopes
}

// requireSecrets returns an error if an actionable change needs a secret that does not resolve
// (PL-8). A delete needs the secrets in its recorded properties.
func requireSecrets(changes []Change, s Secrets) error {
	if s.Resolve == nil || s.Skip {
		return nil
	}
	m := missingSecrets{class: model.ClassUser}
	for i := range changes {
		c := &changes[i]
		if !c.Actionable() {
			continue
		}
		for field, value := range c.providerProperties() {
			m.check(c.NodeID+"."+field, value, s.Resolve)
		}
	}
	return m.err()
}

// requireOutputSecrets returns an error if the plan would run and one of its outputs needs a secret
// that does not resolve. The run would otherwise fail in its last phase.
func (p *Plan) requireOutputSecrets() error {
	if p.resolve == nil || p.Compilation == nil || !p.Runs() {
		return nil
	}
	m := missingSecrets{class: model.ClassUser}
	for _, o := range p.Compilation.Outputs {
		m.check("output "+o.Key, o.Value, p.resolve)
	}
	return m.err()
}

// missingSecrets collects the required secrets that do not resolve.
type missingSecrets struct {
	listed []string
	class  model.Class
}

func (m *missingSecrets) check(where string, v any, resolve func(model.SecretRef) (string, error)) {
	for _, ref := range secretRefs(v) {
		if _, err := resolve(ref); err != nil {
			m.listed = append(m.listed, fmt.Sprintf("%s -> '%s' (%s)", where, ref.Name, err))
			if got := model.ClassOf(err); got != model.ClassUser {
				m.class = got
			}
		}
	}
}

func (m *missingSecrets) err() error {
	if len(m.listed) == 0 {
		return nil
	}
	slices.Sort(m.listed)
	return model.Errorf(model.SecretsError, m.class,
		"secrets do not resolve: %s; define them, or see to it that they can be read", model.Listed(slices.Compact(m.listed), ", "))
}

// providerProperties returns the properties that the provider needs for the change: the desired
// ones, or the recorded ones for a delete. It returns nil for the cleanup of an old half, which
// proceeds with whichever inputs resolve (EX-17).
func (c *Change) providerProperties() map[string]any {
	switch {
	case c.Desired != nil:
		return c.Desired.Properties
	case c.Prior != nil:
		return c.Prior.Properties
	}
	return nil
}

// secretRefs lists the secret handles in v, at any depth.
func secretRefs(v any) []model.SecretRef {
	var refs []model.SecretRef
	model.Walk(v, func(v model.Value) bool {
		if ref, ok := model.AsSecretRef(v); ok {
			refs = append(refs, ref)
			return false
		}
		return true
	})
	return refs
}
