package engine

import (
	"context"
	"encoding/json"
	"io/fs"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/components"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Compile evaluates a config. It is pure: the result depends on its arguments and the
// schemas alone.
func (e *Engine) Compile(ctx context.Context, source Source, options CompileOptions) (*ir.Compilation, error) {
	if isArtifact(source.Text) {
		return nil, model.Errorf(model.LanguageError, model.ClassUser, "the file is a built artifact, not a config; name the config, or %s", AdviceDeployArtifact)
	}
	c, err := e.evaluate(ctx, source, options)
	if err != nil {
		return nil, err
	}
	c.LeftOut = e.leftOut(source, options, c)
	return c, nil
}

// AdviceDeployArtifact is advice for the command line, which the operator replaces by its own.
const AdviceDeployArtifact = "give the artifact to 'atlantide verify' or 'atlantide deploy'"

// isArtifact recognizes an .atlas file under any name. Its JSON can be a valid config that declares
// nothing, and the plan of that would delete every resource.
func isArtifact(text string) bool {
	return strings.HasPrefix(text, "{") && strings.Contains(text, `"format_version"`) && json.Valid([]byte(text))
}

// CheckComponents verifies a project's vendored components against its lock file. Call it before
// evaluating a config from a folder (cli.md 14). It returns the compiled caches found in the
// verified trees. No hash covers them, so a caller with write access should remove them.
func CheckComponents(ctx context.Context, project fs.FS) (caches []string, err error) {
	return components.Check(ctx, project, components.Limits{})
}

// ComponentPins returns the commit of each component in a project's lock file, by alias, for
// BuildOptions. The map is empty if there is no lock file.
func ComponentPins(project fs.FS) (map[string]string, error) {
	lock, err := components.ReadLock(project)
	if err != nil {
		return nil, err
	}
	pins := make(map[string]string, len(lock))
	for alias, pin := range lock {
		pins[alias] = pin.Commit
	}
	return pins, nil
}
