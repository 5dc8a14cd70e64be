package engine

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/lang"
	"github.com/atlantide-org/atlantide-operator/engine/policy"
)

// evaluate runs a config once, for the selected environments, and lints its policy bindings.
func (e *Engine) evaluate(ctx context.Context, source Source, options CompileOptions) (*ir.Compilation, error) {
	result, err := lang.Compile(ctx, lang.Source{Filename: source.Filename, Text: source.Text}, lang.Options{
		Schemas: e.Registry.Schemas(),
		Inputs:  options.Inputs,
		Envs:    options.Envs,
		Fuel:    options.Fuel,
		Source:  options.Source,

		DefaultTags:   options.DefaultTags,
		MaxNodes:      options.MaxNodes,
		MaxTotalBytes: options.Memory,
	})
	if err != nil {
		return nil, err
	}
	for _, d := range policy.Lint(result.Policies, e.Registry.Schemas()) {
		result.Warn(source.Filename, d)
	}
	return result.Compilation, nil
}
