package project

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// RelativeError makes the file names in an error relative to the working directory. The engine reports the
// config as it was given, and other files relative to the project root.
func (p *Project) RelativeError(err error, config string) error {
	e, ok := errors.AsType[*model.Error](err)
	if !ok {
		return err
	}
	return p.renamedError(e, config)
}

func (p *Project) renamedError(e *model.Error, config string) *model.Error {
	renamed := *e
	renamed.File = p.relativeFile(e.File, config)
	renamed.Related = p.renamedRelated(e.Related, config)
	renamed.AlsoFailed = nil
	for _, also := range e.AlsoFailed {
		renamed.AlsoFailed = append(renamed.AlsoFailed, p.renamedError(also, config))
	}
	return &renamed
}

// RelativeDiagnostics is RelativeError for diagnostics.
func (p *Project) RelativeDiagnostics(list []model.Diagnostic, config string) []model.Diagnostic {
	var renamed []model.Diagnostic
	for _, d := range list {
		d.File = p.relativeFile(d.File, config)
		d.Related = p.renamedRelated(d.Related, config)
		renamed = append(renamed, d)
	}
	return renamed
}

func (p *Project) renamedRelated(list []model.Related, config string) []model.Related {
	var renamed []model.Related
	for _, r := range list {
		r.File = p.relativeFile(r.File, config)
		renamed = append(renamed, r)
	}
	return renamed
}

// relativeFile converts one file name. Names outside the project, such as a built-in component's, stay
// unchanged. An error without a file is attributed to the config.
func (p *Project) relativeFile(file, config string) string {
	switch {
	case file == "":
		return config
	case file == config, filepath.IsAbs(file):
		return file
	}
	at := filepath.Join(p.Root, filepath.FromSlash(file))
	if _, err := os.Lstat(at); err != nil {
		return file
	}
	return p.shown(at)
}
