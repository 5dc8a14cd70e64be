// Package random implements the provider "random": values that are generated once and kept in state (providers.md 6.1).
//
// The source of randomness and the clock are injected. The package must never know the engine or Kubernetes, or write a
// generated value anywhere.
package random

import (
	"context"
	"encoding/hex"
	"io"
	"time"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Provider implements providers.Provider.
type Provider struct {
	source io.Reader
	now    func() time.Time
}

// New returns a provider that reads randomness from source and the time from now. source must be cryptographically
// secure and safe for concurrent use, like crypto/rand.Reader.
func New(source io.Reader, now func() time.Time) *Provider {
	return &Provider{source: source, now: now}
}

// Schema returns the declaration of the types.
func (p *Provider) Schema() *model.ProviderSchema { return schema }

// Validate has nothing to add to the constraints of the schema.
func (p *Provider) Validate(context.Context, []*model.Request) error { return nil }

// Open needs neither settings nor credentials.
func (p *Provider) Open(context.Context, model.Settings, model.Credentials, model.Owner) (*model.Session, error) {
	return &model.Session{Types: map[string]model.Operations{
		typeUUID:      generateFunc(p.uuid),
		typePassword:  generateFunc(p.password),
		typeID:        generateFunc(p.id),
		typeTimestamp: generateFunc(p.timestamp),
	}}, nil
}

// generateFunc implements model.Operations with a function that generates the value.
type generateFunc func(r *model.Request) (string, error)

// Create generates a new result, even if an earlier attempt or the old half of a replace recorded one. Nothing can
// depend on that one any more.
func (draw generateFunc) Create(_ context.Context, r *model.Request) (model.Outputs, error) {
	if err := r.Guard.Check(); err != nil {
		return nil, err
	}
	result, err := draw(r)
	if err != nil {
		return nil, failed("create", r, err)
	}
	return model.Outputs{fieldResult: result}, nil
}

// Read returns the recorded result. The value exists only in state, so without a result it does not exist.
func (generateFunc) Read(_ context.Context, r *model.Request) (model.Observed, bool, error) {
	result, ok := recorded(r)
	if !ok {
		return nil, false, nil
	}
	return model.Observed{fieldResult: result}, true, nil
}

// Update keeps the recorded result; no input is mutable.
func (generateFunc) Update(_ context.Context, r *model.Request) (model.Outputs, error) {
	if err := r.Guard.Check(); err != nil {
		return nil, err
	}
	result, ok := recorded(r)
	if !ok {
		return nil, failed("update", r, refuse("no result is recorded for it"))
	}
	return model.Outputs{fieldResult: result}, nil
}

// Delete has nothing to remove.
func (generateFunc) Delete(_ context.Context, r *model.Request) error { return r.Guard.Check() }

func (p *Provider) uuid(*model.Request) (string, error) {
	id, err := uuid.NewRandomFromReader(p.source)
	return id.String(), err
}

func (p *Provider) id(r *model.Request) (string, error) {
	n, err := sizeOf(r, fieldByteLength, maxByteLength)
	if err != nil {
		return "", err
	}
	bytes := make([]byte, n)
	_, err = io.ReadFull(p.source, bytes)
	return hex.EncodeToString(bytes), err
}

func (p *Provider) timestamp(*model.Request) (string, error) {
	return p.now().UTC().Format("2006-01-02T15:04:05.000000") + "+00:00", nil
}

// alphabet holds the characters of a password, each as likely as any other.
const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789!@#$%^&*()-_=+"

// unbiased is the largest multiple of the alphabet's size that a byte can hold; bytes
// from there on are drawn again, so that no character is favoured.
const unbiased = 256 / len(alphabet) * len(alphabet)

func (p *Provider) password(r *model.Request) (string, error) {
	n, err := sizeOf(r, fieldLength, maxLength)
	if err != nil {
		return "", err
	}
	out := make([]byte, 0, n)
	batch := make([]byte, n)
	for len(out) < n {
		batch = batch[:n-len(out)]
		if _, err := io.ReadFull(p.source, batch); err != nil {
			return "", err
		}
		for _, b := range batch {
			if int(b) < unbiased {
				out = append(out, alphabet[int(b)%len(alphabet)])
			}
		}
	}
	return string(out), nil
}

// sizeOf reads and validates a size. The schema could not check it if it came from a reference.
func sizeOf(r *model.Request, field string, most int64) (int, error) {
	n, ok := r.Inputs[field].(int64)
	if !ok || n < 1 || n > most {
		return 0, refuse("%s must be an int from 1 to %d, not %v", field, most, r.Inputs[field])
	}
	return int(n), nil
}

func recorded(r *model.Request) (string, bool) {
	if r.Prior == nil {
		return "", false
	}
	result, ok := r.Prior.Outputs[fieldResult].(string)
	return result, ok
}

// failed wraps err in a ProviderError with the node, type and operation. An error from the source of randomness stays
// retryable.
func failed(op string, r *model.Request, err error) error {
	e := model.Errorf(model.ProviderError, model.ClassOf(err), "random %s of '%s' failed: %w", op, r.Node.Type, err)
	e.Op, e.ResourceType, e.NodeID = op, r.Node.Type, r.Node.ID
	return e
}

func refuse(format string, args ...any) error {
	return model.Errorf(model.ProviderError, model.ClassUser, format, args...)
}
