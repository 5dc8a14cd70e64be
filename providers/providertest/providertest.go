// Package providertest owns what tests need to call a provider without an engine, and to put
// themselves between an engine and a provider. It must never know the engine.
package providertest

import (
	"context"
	"fmt"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers"
)

// Provider has one set of operations for all its types. A test embeds one and
// overrides the operations that it wants to watch or to break.
type Provider interface {
	model.Operations
	Schema() *model.ProviderSchema
	Validate(ctx context.Context, nodes []*model.Request) error
}

// Serve is the provider whose sessions give every call to f.
func Serve(f Provider) providers.Provider { return served{f} }

type served struct{ Provider }

func (s served) Open(context.Context, model.Settings, model.Credentials, model.Owner) (*model.Session, error) {
	session := &model.Session{Types: map[string]model.Operations{}}
	for _, t := range s.Schema().Types {
		session.Types[t.Name] = s.Provider
	}
	return session, nil
}

// Flatten opens p for every single call, without settings or credentials.
func Flatten(p providers.Provider) Provider { return flat{p} }

type flat struct{ providers.Provider }

func (f flat) open(ctx context.Context, r *model.Request) (_ model.Operations, done func(), err error) {
	session, err := f.Open(ctx, nil, model.Credentials{}, r.Owner)
	if err != nil {
		return nil, nil, err
	}
	if done = session.Close; done == nil {
		done = func() {}
	}
	if session.Types[r.Node.Type] == nil {
		done()
		return nil, nil, fmt.Errorf("the session has no operations for '%s'", r.Node.Type)
	}
	return session.Types[r.Node.Type], done, nil
}

func (f flat) Create(ctx context.Context, r *model.Request) (model.Outputs, error) {
	operations, done, err := f.open(ctx, r)
	if err != nil {
		return nil, err
	}
	defer done()
	return operations.Create(ctx, r)
}

func (f flat) Read(ctx context.Context, r *model.Request) (model.Observed, bool, error) {
	operations, done, err := f.open(ctx, r)
	if err != nil {
		return nil, false, err
	}
	defer done()
	return operations.Read(ctx, r)
}

func (f flat) Update(ctx context.Context, r *model.Request) (model.Outputs, error) {
	operations, done, err := f.open(ctx, r)
	if err != nil {
		return nil, err
	}
	defer done()
	return operations.Update(ctx, r)
}

func (f flat) Delete(ctx context.Context, r *model.Request) error {
	operations, done, err := f.open(ctx, r)
	if err != nil {
		return err
	}
	defer done()
	return operations.Delete(ctx, r)
}
