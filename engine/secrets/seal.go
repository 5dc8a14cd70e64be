package secrets

import (
	"encoding/base64"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// Format prefixes of a sealed value. This release writes v3 and also reads v2, written by release 0.4. A value without
// a prefix is from release 0.3 and is read only on import (SC-8, SC-11).
const (
	v2Prefix = "v2:"
	v2Scheme = "atlantide/sealed/v2"
	v3Prefix = "v3:"
	v3Scheme = "atlantide/sealed/v3"
)

// maxSealed bounds a value at rest, in bytes.
const maxSealed = 16 << 20

// location is the location that a sealed value is bound to. It cannot be opened anywhere else.
type location struct {
	partition string
	owner     string // the uid of a row, or the key of a committed output
	field     string // "" for a committed output
}

func (p location) String() string {
	if p.field == "" {
		return "the output '" + sourcetree.Shown(p.owner) + "'"
	}
	return "the field '" + sourcetree.Shown(p.field) + "' of " + sourcetree.Shown(p.owner)
}

// associatedData returns the AEAD associated data. The parts may not contain NUL, so it is unique per location.
func (p location) associatedData() (string, error) {
	parts := []string{v3Scheme, p.partition, p.owner, p.field}
	for _, part := range parts {
		if strings.ContainsRune(part, 0) {
			return "", userErrorf("%s cannot be sealed: a name in it holds a NUL; rename it", p)
		}
	}
	return strings.Join(parts, "\x00"), nil
}

// seal encrypts any value. The encoding distinguishes integers from floats, so that unsealing restores the value
// exactly.
func (r *Keyring) seal(v model.Value, at location, random io.Reader) (model.Value, error) {
	additional, err := at.associatedData()
	if err != nil {
		return nil, err
	}
	plain, err := model.EncodeJSON(v)
	if err != nil {
		return nil, err
	}
	if len(plain) > maxSealed {
		return nil, userErrorf("%s cannot be sealed: it is longer than %d bytes", at, maxSealed)
	}
	key := r.current()
	sealed, err := key.encrypt(random, plain, additional)
	if err != nil {
		return nil, err
	}
	return map[string]any{model.KeySealed: v3Prefix + key.id + ":" + base64.StdEncoding.EncodeToString(sealed)}, nil
}

// opener opens sealed values of one place.
type opener struct {
	ring     func() (*Keyring, error) // called only if a sealed value is found
	at       location
	imported bool // from a snapshot of release 0.3
}

// open returns v with every sealed value in it, at any depth, decrypted.
func (o opener) open(v model.Value) (model.Value, error) { return mapSealed(v, o.unseal) }

// reseal returns v with every sealed value in it decrypted and passed through seal.
func (o opener) reseal(v model.Value, seal func(plain model.Value) (model.Value, error)) (model.Value, error) {
	return mapSealed(v, func(sealed any) (model.Value, error) {
		plain, err := o.unseal(sealed)
		if err != nil {
			return nil, err
		}
		return seal(plain)
	})
}

// mapSealed returns a copy of v with f applied to every sealed value, at any depth.
func mapSealed(v model.Value, f func(sealed any) (model.Value, error)) (model.Value, error) {
	switch v := v.(type) {
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			var err error
			if out[i], err = mapSealed(item, f); err != nil {
				return nil, err
			}
		}
		return out, nil
	case map[string]any:
		if sealed, ok := v[model.KeySealed]; ok && len(v) == 1 {
			return f(sealed)
		}
		out := make(map[string]any, len(v))
		for key, item := range v {
			var err error
			if out[key], err = mapSealed(item, f); err != nil {
				return nil, err
			}
		}
		return out, nil
	}
	return v, nil
}

func (o opener) unseal(sealed any) (model.Value, error) {
	text, ok := sealed.(string)
	if !ok {
		return nil, o.malformed()
	}
	ring, err := o.ring()
	if err != nil {
		return nil, err
	}
	if body, ok := strings.CutPrefix(text, v3Prefix); ok {
		return o.unsealV3(ring, body)
	}
	body, second := strings.CutPrefix(text, v2Prefix)
	additional := v2Scheme
	switch {
	case second:
	case o.imported:
		additional = ""
	default:
		return nil, userErrorf("the sealed value of %s is of no form that is read here; releases before 0.4 wrote such, import their snapshot", o.at)
	}
	data, ok := decodeSealed(body)
	if !ok {
		return nil, o.malformed()
	}
	plain, err := ring.decrypt(data, additional)
	if err != nil || !utf8.Valid(plain) {
		return nil, o.undecryptable(ring.origin)
	}
	return string(plain), nil
}

// unsealV3 reads "{key id}:{base64}".
func (o opener) unsealV3(ring *Keyring, body string) (model.Value, error) {
	id, body, ok := strings.Cut(body, ":")
	data, decoded := decodeSealed(body)
	if !ok || !decoded || len(id) != keyIDLength {
		return nil, o.malformed()
	}
	key, ok := ring.key(id)
	if !ok {
		return nil, userErrorf("the value of %s was sealed with another key, %s, than the ones of %s; provide that key", o.at, sourcetree.Shown(id), ring.origin)
	}
	additional, err := o.at.associatedData()
	if err != nil {
		return nil, err
	}
	plain, err := key.decrypt(data, additional)
	if err != nil {
		return nil, o.undecryptable(ring.origin)
	}
	v, err := model.DecodeJSON(plain)
	if err != nil {
		return nil, o.malformed()
	}
	return v, nil
}

// decodeSealed accepts only canonical base64, so that no byte of the text can be changed undetected.
func decodeSealed(text string) ([]byte, bool) {
	if len(text) > base64.StdEncoding.EncodedLen(maxSealed+64) {
		return nil, false
	}
	data, err := base64.StdEncoding.Strict().DecodeString(text)
	return data, err == nil && base64.StdEncoding.EncodedLen(len(data)) == len(text)
}

func (o opener) malformed() error {
	return userErrorf("the sealed value of %s is damaged; restore it, or replace what it belongs to", o.at)
}

func (o opener) undecryptable(origin string) error {
	return userErrorf("the sealed value of %s does not open with %s: another key sealed it, or it is damaged, or was moved here from another place; "+
		"provide the key that wrote this state", o.at, origin)
}
