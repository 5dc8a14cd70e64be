package providers

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Count reports every operation of p that reaches the world to inc, before it runs,
// as the provider's name and create, read, update or delete. Validate is pure and not
// counted.
func Count(p Provider, inc func(provider, op string)) Provider {
	return counting{Provider: p, inc: func(op string) { inc(p.Schema().Name, op) }}
}

type counting struct {
	Provider
	inc func(op string)
}

func (c counting) Open(ctx context.Context, settings model.Settings, credentials model.Credentials, owner model.Owner) (*model.Session, error) {
	inner, err := c.Provider.Open(ctx, settings, credentials, owner)
	if err != nil {
		return nil, err
	}
	session := *inner
	session.Types = make(map[string]model.Operations, len(inner.Types))
	for name, operations := range inner.Types {
		session.Types[name] = counted{operations, c.inc}
	}
	return &session, nil
}

type counted struct {
	operations model.Operations
	inc        func(op string)
}

func (c counted) Create(ctx context.Context, r *model.Request) (model.Outputs, error) {
	c.inc("create")
	return c.operations.Create(ctx, r)
}

func (c counted) Read(ctx context.Context, r *model.Request) (model.Observed, bool, error) {
	c.inc("read")
	return c.operations.Read(ctx, r)
}

func (c counted) Update(ctx context.Context, r *model.Request) (model.Outputs, error) {
	c.inc("update")
	return c.operations.Update(ctx, r)
}

func (c counted) Delete(ctx context.Context, r *model.Request) error {
	c.inc("delete")
	return c.operations.Delete(ctx, r)
}
