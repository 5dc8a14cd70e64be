package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"go.uber.org/zap"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/version"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/components"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/providers"
	"github.com/atlantide-org/atlantide-operator/providers/aws/services"
	"github.com/atlantide-org/atlantide-operator/providers/builtin"
	"github.com/atlantide-org/atlantide-operator/providers/local"
)

// workspace is a project, its source tree, and an engine whose providers are rooted in it.
type workspace struct {
	*project.Project

	tree   *sourcetree.Folder
	engine *engine.Engine
	log    *logger
}

// projectOpener opens the project of the working directory under the selected profile.
type projectOpener struct {
	globals *globalOptions
	log     *logger
}

// open opens the workspace of the working directory and verifies its vendored components. The source
// tree is read lazily, so call Close only after the last use of a compilation.
func (o *projectOpener) open(ctx context.Context) (*workspace, error) {
	p, err := o.project()
	if err != nil {
		return nil, err
	}
	tree, err := sourcetree.OpenFolder(p.Root)
	if err != nil {
		return nil, fmt.Errorf("cannot read the project folder: %w", err)
	}
	w := &workspace{Project: p, tree: tree, log: o.log}
	if err := w.checkComponents(ctx); err != nil {
		w.Close()
		return nil, p.RelativeError(err, "")
	}
	if w.engine, err = newEngine(p); err != nil {
		w.Close()
		return nil, err
	}
	return w, nil
}

// Close closes the source tree.
func (w *workspace) Close() {
	if err := w.tree.Close(); err != nil {
		w.log.Named("project").Debug("the project folder could not be closed", zap.Error(err))
	}
}

// project reads the project of the working directory.
func (o *projectOpener) project() (*project.Project, error) {
	working, err := os.Getwd()
	if err != nil {
		return nil, fmt.Errorf("cannot tell the working directory: %w", err)
	}
	p, err := project.Open(working, o.globals.profile)
	if err == nil {
		o.log.Named("project").Debug("opened", zap.String("root", p.Root), zap.String("file", p.File), zap.String("profile", p.Profile))
	}
	return p, err
}

// schemas returns the schemas of the providers that a run in this project would use.
func (o *projectOpener) schemas() (*model.Schemas, error) {
	p, err := o.project()
	if err != nil {
		return nil, err
	}
	registry, err := newRegistry(p, "")
	if err != nil {
		return nil, err
	}
	return registry.Schemas(), nil
}

// checkComponents verifies the vendored components against the lock file and removes their compiled
// caches, which no hash covers. A failed removal is only logged, because modules are never read from a
// cache.
func (w *workspace) checkComponents(ctx context.Context) error {
	caches, err := engine.CheckComponents(ctx, w.tree)
	if err != nil || len(caches) == 0 {
		return err
	}
	root, err := os.OpenRoot(w.Root)
	if err != nil {
		return fmt.Errorf("cannot open the project folder: %w", err)
	}
	defer root.Close()
	for _, cache := range caches {
		if err := root.RemoveAll(filepath.FromSlash(cache)); err != nil {
			w.log.Named("components").Warn("a compiled cache cannot be removed", zap.String("path", cache), zap.Error(err))
		}
	}
	return nil
}

// newEngine returns an engine with the project's providers.
func newEngine(p *project.Project) (*engine.Engine, error) {
	registry, err := newRegistry(p, "")
	if err != nil {
		return nil, err
	}
	return &engine.Engine{Registry: registry}, nil
}

// newRegistry returns the built-in providers, rooted in the project. They cannot touch the project's
// own files or database, the optional path from --state.
func newRegistry(p *project.Project, database string) (*providers.Registry, error) {
	files, err := local.NewProject(p.Root, ownFiles(p, database)...)
	if err != nil {
		return nil, err
	}
	return builtin.NewRegistry(builtin.Options{Local: files, AWS: services.New(services.Options{Version: version.String()})})
}

// ownFiles lists the files that configs must not access, across all profiles. With access, a config
// could forge the state, destroy the secrets, or change what the next command runs.
func ownFiles(p *project.Project, database string) []local.Reserved {
	own := []local.Reserved{{Path: project.FileName}, {Path: components.LockFile}, {Path: ".atlantis"}, {Path: ".git"}}
	own = append(own, stateAndSecretFiles(p)...)
	if database != "" {
		own = append(own, stateFiles(p, database)...)
	}
	return own
}

// stateAndSecretFiles lists the local databases, keys and secret stores of all profiles, by absolute path.
func stateAndSecretFiles(p *project.Project) []local.Reserved {
	var files []local.Reserved
	for _, each := range p.InEveryProfile() {
		files = append(files, secretFiles(each, "")...)
		files = append(files, stateFiles(each, each.LocalState())...)
	}
	return files
}

// stateFiles lists a SQLite database, its companion files and its secrets.
func stateFiles(p *project.Project, database string) []local.Reserved {
	return append(secretFiles(p, database), local.Reserved{Path: database, Beside: []string{"-wal", "-shm", "-journal"}})
}

// secretFiles lists the key and the secret store of a database, or of the project's state if database is empty.
func secretFiles(p *project.Project, database string) []local.Reserved {
	s, _ := p.Secrets(database, os.Getenv) // the paths are valid despite an error, which is reported where secrets are used
	lock := []string{".lock"}
	return []local.Reserved{{Path: p.Abs(s.Key), Beside: lock}, {Path: p.Abs(s.Store), Beside: lock}}
}
