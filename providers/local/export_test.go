package local

import (
	"context"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/providertest"
)

// Tests call the provider as if it were one session for all its types.

func (p *Provider) Create(ctx context.Context, r *model.Request) (model.Outputs, error) {
	return providertest.Flatten(p).Create(ctx, r)
}

func (p *Provider) Read(ctx context.Context, r *model.Request) (model.Observed, bool, error) {
	return providertest.Flatten(p).Read(ctx, r)
}

func (p *Provider) Update(ctx context.Context, r *model.Request) (model.Outputs, error) {
	return providertest.Flatten(p).Update(ctx, r)
}

func (p *Provider) Delete(ctx context.Context, r *model.Request) error {
	return providertest.Flatten(p).Delete(ctx, r)
}

// OwnerOf is the owner of the folder "{namespace}/{partition}".
func OwnerOf(folder string) model.Owner {
	namespace, partition, _ := strings.Cut(folder, "/")
	return model.Owner{Installation: "test", Namespace: namespace, Partition: partition}
}
