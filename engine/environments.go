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
	options.Fuel = fuelPerEnvironment(options.Fuel, len(environments))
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

func fuelPerEnvironment(fuel int64, environments int) int64 {
	if fuel == 0 {
		fuel = lang.DefaultFuel()
	}
	return min(fuel, max(1, fuel/int64(environments)*leftOutShare))
}

// CheckSelectable returns an error if selecting one environment from the artifact of c would keep a
// node that the config does not declare for that environment. c is the result of Compile for source
// and options. If some node has no environment, it evaluates the config once per environment.
func (e *Engine) CheckSelectable(ctx context.Context, source Source, options CompileOptions, c *ir.Compilation) error {
	unassigned := c.Document.Unassigned()
	if len(c.EnvsSelected) < 2 || len(unassigned) == 0 {
		return nil
	}
	options.Fuel = fuelPerEnvironment(options.Fuel, len(c.EnvsSelected))
	for _, name := range c.EnvsSelected {
		options.Envs = []string{name}
		alone, err := e.evaluate(ctx, source, options)
		if err != nil {
			return model.Errorf(model.KindOf(err), model.ClassOf(err), "evaluate '%s' alone, to tell which resources are shared: %w", name, err)
		}
		declared := alone.Document.Unassigned()
		for _, id := range unassigned {
			if _, found := slices.BinarySearch(declared, id); !found {
				return model.Errorf(model.ArtifactError, model.ClassUser,
					"%s is not declared for '%s' but belongs to no environment, so '%s' would deploy it too; %s", id, name, name, ir.AdviceAssignEnvironment)
			}
		}
	}
	return nil
}
