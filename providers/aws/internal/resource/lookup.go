package resource

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// DataSource returns the type whose create, read and update are one query (providers.md 1.5).
func DataSource(query func(context.Context, *Call) (model.Outputs, error)) Type {
	return Type{Bind: func(c *Call) Object { return lookup{c, query} }}
}

type lookup struct {
	call  *Call
	query func(context.Context, *Call) (model.Outputs, error)
}

func (l lookup) Create(ctx context.Context) (model.Outputs, error) { return l.query(ctx, l.call) }
func (l lookup) Update(ctx context.Context) (model.Outputs, error) { return l.query(ctx, l.call) }
func (l lookup) CheckOwner(context.Context) error                  { return nil }
func (l lookup) Delete(context.Context) error                      { return nil }

func (l lookup) Read(ctx context.Context) (model.Observed, error) {
	outputs, err := l.query(ctx, l.call)
	return model.Observed(outputs), err
}
