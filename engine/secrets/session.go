package secrets

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/scrub"
)

// Options configures a Session.
type Options struct {
	Registry *Registry // nil = no handle resolves
	// Keys is the key source. If it is nil, nothing is sealed and digests use a public salt (SC-9, SC-13).
	Keys Keys
	// Partition is the run's partition. Values sealed for it cannot be opened in another (SC-11).
	Partition string
	Rand      io.Reader // of nonces; nil = crypto/rand
}

// Session is one run's view of secrets. Each secret is resolved once and keeps its value for the run. Only Seal and
// RecordDigest may create a key. A Session is safe for concurrent use and must not outlive its run.
type Session struct {
	options Options

	mu         sync.Mutex
	resolved   map[model.SecretRef]*resolution
	unresolved error
	scrubber   scrub.Set

	// Keys are loaded under a separate lock, so that Resolve can still be cancelled if the file system hangs.
	loading sync.Mutex
	ring    *Keyring // once it was loaded
}

// NewSession returns the session for one run.
func NewSession(o Options) *Session {
	if o.Registry == nil {
		o.Registry = &Registry{}
	}
	o.Registry = o.Registry.forRun()
	o.Rand = randomOr(o.Rand)
	return &Session{options: o, resolved: map[model.SecretRef]*resolution{}}
}

// resolution caches the result of resolving one handle. turn is a cancellable lock on the other fields.
type resolution struct {
	turn  chan struct{}
	given bool
	value Text
	err   error
}

// Resolve returns the value of a handle. The result, including a provider's error, is cached for the rest of the run.
func (s *Session) Resolve(ctx context.Context, ref model.SecretRef) (string, error) {
	if ref.Provider == "" {
		ref.Provider = s.options.Registry.byDefault
	}
	a := s.resolutionOf(ref)
	select {
	case a.turn <- struct{}{}:
		defer func() { <-a.turn }()
	case <-ctx.Done():
		return "", interrupted(ctx)
	}
	if !a.given {
		value, err := s.options.Registry.Resolve(ctx, ref)
		if err != nil && ctx.Err() != nil {
			return "", interrupted(ctx)
		}
		a.value, a.err, a.given = value, err, true
		if err == nil {
			s.scrubber.Add(value.Reveal())
		} else {
			s.noteUnresolved(err)
		}
	}
	if a.err != nil {
		return "", a.err
	}
	return a.value.Reveal(), nil
}

// Unresolved returns the error of a handle that failed to resolve, or nil. If several failed, it returns the error
// whose text sorts first, so that the result is deterministic.
func (s *Session) Unresolved() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unresolved
}

func (s *Session) noteUnresolved(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unresolved == nil || err.Error() < s.unresolved.Error() {
		s.unresolved = err
	}
}

// Check runs the health check of the default provider (RF-27).
func (s *Session) Check(ctx context.Context) Check {
	r := s.options.Registry
	p := r.provider(r.byDefault)
	if p == nil {
		return Check{Name: "secrets", Status: StatusSkip, Detail: "there is no secret provider"}
	}
	return checkedBy(ctx, p)
}

func interrupted(ctx context.Context) error {
	return model.Errorf(model.SecretsError, model.ClassTransient, "waiting for a secret or its store was interrupted: %w", context.Cause(ctx))
}

func (s *Session) resolutionOf(ref model.SecretRef) *resolution {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.resolved[ref]
	if a == nil {
		a = &resolution{turn: make(chan struct{}, 1)}
		s.resolved[ref] = a
	}
	return a
}

// Digest returns the digest of a secret within a scope. It never creates a key.
func (s *Session) Digest(text, scope string) (string, error) { return s.digest(text, scope, Keys.Load) }

func (s *Session) digest(text, scope string, source func(Keys) (*Keyring, error)) (string, error) {
	if s.options.Keys == nil {
		return digest([]byte(fallbackSalt), scope, text), nil
	}
	ring, err := s.keys(source)
	if err != nil {
		return "", err
	}
	return digest(ring.current().salt(), scope, text), nil
}

// Matches reports whether a recorded digest is that of text under one of the scopes, with
// any key that is loaded. A digest that is absent matches nothing.
func (s *Session) Matches(recorded, text string, scopes ...string) (bool, error) {
	salts := [][]byte{[]byte(fallbackSalt)}
	switch {
	case recorded == "":
		return false, nil
	case s.options.Keys != nil:
		ring, err := s.keys(Keys.Load)
		if err != nil {
			return false, err
		}
		salts = ring.salts()
	}
	return matches(recorded, text, salts, scopes), nil
}

// Unseal decrypts the sealed values in v, at any depth. For a row's output, owner is the row's UID and field is the
// output's name. For a committed output, owner is its key and field is "".
func (s *Session) Unseal(v any, owner, field string) (any, error) {
	return s.opener(owner, field, false).open(v)
}

// Reseal decrypts the sealed values in v like Unseal and encrypts them again with seal, the Seal method of the
// destination (SC-11).
func (s *Session) Reseal(v any, owner, field string, seal func(v any, owner, field string) (any, error)) (any, error) {
	return s.opener(owner, field, false).reseal(v, func(plain any) (any, error) { return seal(plain, owner, field) })
}

// Adopt converts the sealed values in v from release 0.3 to the current format. It is the only method that opens
// unversioned values, and it never creates a key (ST-22).
func (s *Session) Adopt(v any, owner, field string) (any, error) {
	o := s.opener(owner, field, true)
	return o.reseal(v, func(plain any) (any, error) {
		ring, err := o.ring()
		if err != nil {
			return nil, err
		}
		return ring.seal(plain, o.at, s.options.Rand)
	})
}

// AdoptDigest marks a digest from release 0.3, so that Matches also tries the fallback salt for it (ST-22).
func (s *Session) AdoptDigest(digest string) string { return importedPrefix + digest }

func (s *Session) opener(owner, field string, imported bool) opener {
	return opener{at: location{s.options.Partition, owner, field}, imported: imported, ring: func() (*Keyring, error) {
		if s.options.Keys == nil {
			return nil, userErrorf("%s is sealed, and there is no install key to open it with; provide the one that wrote this state: %w",
				location{s.options.Partition, owner, field}, fs.ErrNotExist)
		}
		return s.keys(Keys.Load)
	}}
}

// keys loads and caches the keyring. A missing key is not cached, because a later write may create one.
func (s *Session) keys(source func(Keys) (*Keyring, error)) (*Keyring, error) {
	s.loading.Lock()
	defer s.loading.Unlock()
	if s.ring == nil {
		ring, err := source(s.options.Keys)
		if err != nil {
			return nil, err
		}
		s.ring = ring
	}
	return s.ring, nil
}

// Format writes a fixed description, whatever the verb.
func (s *Session) Format(f fmt.State, _ rune) { conceal(f, "secrets of a run") }

// RecordDigest is Digest for a digest that will be stored: it creates the install key if
// there is none yet, so only a run that holds its lock may call it (SC-7).
func (s *Session) RecordDigest(text, scope string) (string, error) {
	return s.digest(text, scope, Keys.Make)
}

// Seal encrypts v as a whole for storage, bound to the partition, owner and field; see Session.Unseal. Without Keys it
// returns v unchanged. Like RecordDigest, it may create the install key.
func (s *Session) Seal(v any, owner, field string) (any, error) {
	if s.options.Keys == nil {
		return v, nil
	}
	ring, err := s.keys(Keys.Make)
	if err != nil {
		return nil, err
	}
	return ring.seal(v, location{s.options.Partition, owner, field}, s.options.Rand)
}

// Seals reports whether Seal encrypts, that is, whether the session has Keys.
func (s *Session) Seals() bool { return s.options.Keys != nil }
