package lang

import (
	"context"
	"io/fs"
	"slices"

	star "go.starlark.net/syntax"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/lang/check"
	"github.com/atlantide-org/atlantide-operator/engine/lang/lower"
	"github.com/atlantide-org/atlantide-operator/engine/lang/py"
	"github.com/atlantide-org/atlantide-operator/engine/lang/syntax"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Source is the text of a config.
type Source struct {
	Filename string // shown in errors
	Text     string
}

// Options holds everything that a config may depend on besides its text.
type Options struct {
	Schemas *model.Schemas // required
	Inputs  map[string]any // model.Values
	Envs    []string       // requested environments; nil = all declared
	Fuel    int64          // units of four steps; 0 = 5,000,000 (lang.md §7.3)
	// DefaultTags act as the tags of a stack that encloses the whole config.
	DefaultTags map[string]string
	// Source is the tree of files that accompanies the config, including its components, or nil. Only files that the
	// config names are read.
	Source fs.FS

	// MaxNodes bounds the declared resources, and the outputs; 0 = 100,000.
	MaxNodes int
	// Limits of one value and of all values, in bytes, and of nested calls; 0 takes
	// the defaults of package py.
	MaxValueBytes, MaxTotalBytes int64
	MaxCallDepth                 int
}

// DefaultFuel returns the step budget used if Options.Fuel is 0.
func DefaultFuel() int64 { return py.DefaultLimits().Fuel }

// Result is a compiled config and its dependency graph.
type Result struct {
	*ir.Compilation
	Graph *graph.Graph
}

// Compile evaluates a config. Its error is a *model.Error; when the check finds more
// than one violation, the first in source order is the error and the next ones are in
// AlsoFailed, maxViolations in all.
//
// A panic anywhere becomes an AtlantideError: no config may end the process.
func Compile(ctx context.Context, src Source, o Options) (res *Result, err error) {
	defer func() {
		if r := recover(); r != nil {
			res, err = nil, model.Errorf(model.AtlantideError, model.ClassUnknown,
				"compiling %s failed inside the compiler: %v; this is a defect of Atlantide, please report it", src.Filename, r)
		}
	}()
	meter := py.NewMeter(ctx, py.Limits{
		Fuel:          o.Fuel,
		MaxValueBytes: o.MaxValueBytes,
		MaxTotalBytes: o.MaxTotalBytes,
		MaxCallDepth:  o.MaxCallDepth,
	})
	defer meter.Close()
	if err := checkSourceSize(meter, src.Text); err != nil {
		return nil, err
	}
	module, err := parse(src, check.Options{Filename: src.Filename})
	if err != nil {
		return nil, err
	}
	ev := newEvaluation(o, meter, src.Filename, module.Lines)
	if err := ev.evaluate(module); err != nil {
		return nil, err
	}
	if err := ev.registry.inlineOutputs(); err != nil {
		return nil, ev.locateOutputCycle(err)
	}
	return ev.build()
}

// parse parses src and checks that it stays within the language subset.
func parse(src Source, o check.Options) (*syntax.Module, error) {
	module, err := syntax.Parse(src.Filename, src.Text)
	if err != nil {
		return nil, err
	}
	violations := check.Check(module, o)
	if len(violations) == 0 {
		return module, nil
	}
	first, others := violations[0], violations[1:]
	if len(violations) > maxViolations {
		left := languageErrorf("%d more are not shown; mend the first ones and check again", len(violations)-maxViolations)
		left.File = src.Filename
		others = append(slices.Clip(violations[1:maxViolations]), left)
	}
	first.AlsoFailed = append(first.AlsoFailed, others...)
	return nil, first
}

// maxViolations bounds how many violations of the subset one error reports.
const maxViolations = 20

// sourceShare limits one source file to 1/sourceShare of the memory limit, because parsing takes up to 2*sourceShare
// bytes per byte of source.
const sourceShare = 256

// checkSourceSize rejects a source text that is too large to parse within the memory limit.
func checkSourceSize(m *py.Meter, text string) error {
	if most := m.Limit() / sourceShare; int64(len(text)) > most {
		err := languageErrorf("the config is larger than %d bytes, what its memory limit allows; split it into several", most)
		err.Cause = model.ErrEvaluationMemory
		return err
	}
	return nil
}

// lowered lowers a checked module to Starlark and charges for the result.
func (ev *evaluation) lowered(module *syntax.Module, file string) (*star.File, error) {
	limit := ev.meter.BytesLeft() / lower.NodeBytes
	lowered, nodes, ok := lower.File(module, file, ev.builtins.Has, int(limit))
	if !ok {
		err := model.Errorf(model.FuelExhaustedError, model.ClassUser,
			"%s takes more memory to run than the evaluation has left; split it into several, or write less of it out", file)
		err.Cause = model.ErrEvaluationMemory
		return nil, err
	}
	return lowered, ev.meter.Reserve(int64(nodes) * lower.NodeBytes)
}

// evaluate runs a checked module to its end.
func (ev *evaluation) evaluate(module *syntax.Module) error {
	file, err := ev.lowered(module, ev.file)
	if err != nil {
		return err
	}
	if err := ev.run(file, ev.predeclared(nil)); err != nil {
		return err
	}
	return ev.finish()
}
