package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/model/treearchive"
	"github.com/atlantide-org/atlantide-operator/providers/local"
)

// treeSuffix is added to an artifact's file name for the archive of its files. The archive is never unpacked to disk.
const treeSuffix = ".tar.gz"

// pulledFiles reads and checks the archive that pull wrote beside an artifact. The results are nil if there is none,
// or if the artifact reads no files.
func (w *workspace) pulledFiles(ctx context.Context, artifact string, doc *ir.Document) (tree *treearchive.Tree, archive []byte, err error) {
	if !w.engine.ReadsFiles(doc) {
		return nil, nil, nil
	}
	name := artifact + treeSuffix
	archive, err = w.Read("the artifact's files", name, treearchive.DefaultCompressedBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	if tree, err = w.engine.UnpackFiles(ctx, doc, archive); err != nil {
		return nil, nil, artifactError(name, model.Errorf(model.ArtifactError, model.ClassOf(err), "%w (if this archive is left from an earlier pull, remove it)", err))
	}
	return tree, archive, nil
}

// refusePrivateFiles fails if one of the project's files in names is its state, a key, a secret store, or the project
// file, which may hold a DSN. Files are compared by identity, so that another spelling or a hard link does not pass.
func (w *workspace) refusePrivateFiles(names []string) error {
	var private []fs.FileInfo
	for _, file := range append(stateAndSecretFiles(w.Project), local.Reserved{Path: filepath.Join(w.Root, project.FileName)}) {
		for _, suffix := range append([]string{""}, file.Beside...) {
			if info, err := os.Stat(file.Path + suffix); err == nil {
				private = append(private, info)
			}
		}
	}
	for _, name := range names {
		info, err := w.tree.Lstat(name)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(private, func(p fs.FileInfo) bool { return os.SameFile(p, info) }) {
			return model.Errorf(model.ArtifactError, model.ClassUser,
				"a resource reads '%s', but state, keys, secrets and %s are never pushed; move what it needs to a folder of its own", sourcetree.Shown(name), project.FileName)
		}
	}
	return nil
}
