package secrets

import (
	"context"
	"fmt"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
)

// EnvName is the name of the provider that reads variables of the process.
const EnvName = "env"

// Limits of the allowlist.
const (
	maxPatterns    = 1000
	maxPatternSize = 256
)

// Env resolves secrets from environment variables whose whole name matches an allowed pattern (SC-4). It is for the
// command line only: in the operator it would expose the process's environment to tenants.
type Env struct {
	allow  []string
	lookup func(name string) (string, bool)
}

// NewEnv returns an Env that reads variables through lookup. allow holds the case-sensitive shell patterns of
// [secrets.env] allow.
func NewEnv(allow []string, lookup func(name string) (string, bool)) (*Env, error) {
	if len(allow) > maxPatterns {
		return nil, userErrorf("[secrets.env] 'allow' has %d patterns; at most %d are allowed", len(allow), maxPatterns)
	}
	for i, pattern := range allow {
		if pattern == "" || len(pattern) > maxPatternSize {
			return nil, userErrorf("[secrets.env] 'allow': pattern %d has to be a text of 1 to %d bytes", i+1, maxPatternSize)
		}
	}
	return &Env{allow: slices.Clone(allow), lookup: lookup}, nil
}

// Name returns EnvName.
func (e *Env) Name() string { return EnvName }

// Resolve implements Provider. It checks the allowlist before looking up the variable.
func (e *Env) Resolve(_ context.Context, name string) (Text, error) {
	if !slices.ContainsFunc(e.allow, func(pattern string) bool { return graph.GlobMatches(pattern, name) }) {
		return Text{}, userErrorf("the environment variable '%s' may not be read; add a pattern for it to 'allow' in [secrets.env]", name)
	}
	value, ok := e.lookup(name)
	if !ok {
		return Text{}, userErrorf("the environment variable '%s' is not set", name)
	}
	return NewText(value), nil
}

// Check implements Checker. It inspects only the allowlist.
func (e *Env) Check(context.Context) Check {
	if len(e.allow) == 0 {
		return checkOf(e, StatusWarn, "nothing may be read: 'allow' in [secrets.env] is empty")
	}
	return checkOf(e, StatusOK, fmt.Sprintf("%d patterns allow variables", len(e.allow)))
}
