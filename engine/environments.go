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

// leftOutShare limits the total steps for evaluating the excluded environments, as a multiple of
// one evaluation's budget. A config may declare any number of environments.
const leftOutShare = 8

// leftOut returns a function that evaluates the config for each excluded environment and collects
// the declarations, or nil if none is excluded. Planning calls it before deleting a row that has no
// recorded environment (GR-25). The result is cached, because a run plans twice.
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
	var one sync.Mutex // concurrent plans may share the compilation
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

// excludedEnvError adds to err an explanation of why an excluded environment was evaluated.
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
