package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/lang"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// leftOutShare is how many evaluations those of all environments that are left out may
// come to, in steps: a config may declare any number of environments.
const leftOutShare = 8

// leftOut evaluates a config for each environment that its compilation leaves out, and
// remembers what they declare: a run plans twice. It is asked for before something is
// deleted of which nobody recorded the environment (GR-25).
func (e *Engine) leftOut(source Source, options CompileOptions, c *ir.Compilation) func(context.Context) (*ir.Declared, error) {
	var environments []string
	for _, name := range c.EnvsDeclared {
		if !slices.Contains(c.EnvsSelected, name) {
			environments = append(environments, name)
		}
	}
	if len(environments) == 0 {
		return nil
	}
	if options.Fuel == 0 {
		options.Fuel = lang.DefaultFuel()
	}
	options.Fuel = min(options.Fuel, max(1, options.Fuel/int64(len(environments))*leftOutShare))
	var one sync.Mutex // of several plans of one compilation
	var known *ir.Declared
	return func(ctx context.Context) (*ir.Declared, error) {
		one.Lock()
		defer one.Unlock()
		if known != nil {
			return known, nil
		}
		declared := &ir.Declared{Stacks: map[string]bool{}, Keys: map[string]bool{}}
		for _, name := range environments {
			options.Envs = []string{name}
			of, err := e.evaluate(ctx, source, options)
			if err != nil {
				return nil, excludedEnvError(name, err)
			}
			declared.Add(of)
		}
		known = declared
		return known, nil
	}
}

// excludedEnvError says why an environment was evaluated that nobody selected.
func excludedEnvError(name string, err error) error {
	typed, ok := errors.AsType[*model.Error](err)
	if !ok {
		return err
	}
	told := *typed
	told.Message = fmt.Sprintf("the environment '%s' is left out, and whether it declares what the plan would delete cannot be told: %s", name, typed.Message)
	if told.Hint == "" {
		told.Hint = "mend it, or select it too"
	}
	return &told
}
