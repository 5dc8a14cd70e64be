package local

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// nulls implements the operations of local.Null, which exists only in state.
type nulls struct{}

func (nulls) Create(_ context.Context, r *model.Request) (model.Outputs, error) {
	return model.Outputs{}, failed("create", r, r.Guard.Check())
}

func (nulls) Read(context.Context, *model.Request) (model.Observed, bool, error) {
	return model.Observed{}, true, nil
}

func (nulls) Update(_ context.Context, r *model.Request) (model.Outputs, error) {
	return model.Outputs{}, failed("update", r, r.Guard.Check())
}

func (nulls) Delete(_ context.Context, r *model.Request) error {
	return failed("delete", r, r.Guard.Check())
}
