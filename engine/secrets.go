package engine

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Secrets is the secrets session of one run: its secret providers and its keys.
// secrets.Session implements it.
type Secrets interface {
	// Resolve returns the value that a handle names. Its error is the provider's reason and
	// contains no secret.
	Resolve(ctx context.Context, ref model.SecretRef) (string, error)
	// Scrub removes every resolved value, and recognisable parts of one, from a text (EX-41).
	Scrub(text string) string
	// Holds reports whether a text contains a whole resolved value.
	Holds(text string) bool

	plan.SecretDigests
	plan.Unsealer
	apply.Recorder
	// Seals reports whether there is key material, that is, whether Seal encrypts.
	Seals() bool
	// Reseal opens every sealed value in v and replaces it by what seal makes of it. owner
	// and field are those of Unseal.
	Reseal(v any, owner, field string, seal func(v any, owner, field string) (any, error)) (any, error)
}

// secretsForPlan adapts s, which may be nil, for package plan.
func secretsForPlan(ctx context.Context, s Secrets) plan.Secrets {
	if s == nil {
		return plan.Secrets{}
	}
	return plan.Secrets{
		Resolve: func(ref model.SecretRef) (string, error) { return s.Resolve(ctx, ref) },
		Digests: s, Unsealer: s,
	}
}

// secretsForRun adapts s, which may be nil, for package apply.
func secretsForRun(s Secrets) apply.Secrets {
	if s == nil {
		return apply.Secrets{}
	}
	return apply.Secrets{Resolve: s.Resolve, Digests: s, Unsealer: s, Recorder: s, Scrub: s.Scrub, Holds: s.Holds}
}
