// Package builtin is the one list of the providers that are compiled in. The operator, the
// command line and the tools all build their registry from it.
//
// It must not import the AWS SDK: most of its users only compile and plan.
package builtin

import (
	"crypto/rand"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers"
	"github.com/atlantide-org/atlantide-operator/providers/aws"
	"github.com/atlantide-org/atlantide-operator/providers/local"
	"github.com/atlantide-org/atlantide-operator/providers/random"
)

// Options are what differs between programs. The zero value is enough to compile a config.
type Options struct {
	// Local is the provider "local", rooted where the program may write. If nil, local files are refused.
	Local providers.Provider
	// AWS has the operations of the provider "aws". If nil, that provider cannot be opened.
	AWS aws.Backend
	// CountCall, unless nil, is called before every provider operation; see providers.Count.
	CountCall func(provider, op string)
}

// NewRegistry returns a registry of the built-in providers.
func NewRegistry(o Options) (*providers.Registry, error) {
	all := list(o)
	if o.CountCall != nil {
		for i, p := range all {
			all[i] = providers.Count(p, o.CountCall)
		}
	}
	return providers.NewRegistry(all...)
}

// Schemas returns the schemas of the built-in providers, in the order of the documentation.
func Schemas() []*model.ProviderSchema {
	var schemas []*model.ProviderSchema
	for _, p := range list(Options{}) {
		schemas = append(schemas, p.Schema())
	}
	return schemas
}

func list(o Options) []providers.Provider {
	if o.Local == nil {
		o.Local = local.NewTenants("", local.Quota{})
	}
	return []providers.Provider{o.Local, random.New(rand.Reader, time.Now), aws.New(o.AWS)}
}
