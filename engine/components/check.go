// Package components verifies vendored components against the lock file, so that only locked code is evaluated (cli.md
// 14).
//
// It owns the lock file format, the tree hash and the rules for the vendor directory. It only reads, through an fs.FS
// rooted at the project, and follows no symlinks. It must never know the language, the command line, or how a tree was
// fetched.
package components

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// VendorDir is the project directory that holds vendored trees, one per alias.
const VendorDir = ".atlantis/components"

// maxEntries is the maximum number of entries in VendorDir.
const maxEntries = 1000

// Check verifies the vendored trees of a project against its lock file. An unpinned tree, a stray code file, a symlink
// and a hash mismatch are each a ComponentError; the first is returned with the others in AlsoFailed. A pin without a
// tree is not an error until a config imports it.
//
// Check returns the paths of Python bytecode caches in the trees. The hash does not cover them, so a caller with write
// access should remove them.
func Check(ctx context.Context, project fs.FS, limits Limits) (caches []string, err error) {
	lock, err := ReadLock(project)
	if err != nil {
		return nil, err
	}
	entries, err := vendored(project)
	if err != nil {
		return nil, err
	}
	h := &hasher{project: project, limits: limits.orDefault()}
	var wrong []*model.Error
	for _, entry := range entries {
		if err := h.entry(ctx, lock, entry); err != nil {
			if ctx.Err() != nil {
				return nil, err
			}
			wrong = append(wrong, err)
		}
	}
	if len(wrong) > 0 {
		wrong[0].AlsoFailed = wrong[1:]
		return nil, wrong[0]
	}
	return h.caches, nil
}

// vendored returns the sorted entries of VendorDir, or nil if it does not exist.
func vendored(project fs.FS) ([]fs.DirEntry, error) {
	for at := range prefixes(VendorDir) {
		info, err := fs.Lstat(project, at)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil, nil
		case err != nil:
			return nil, unreadable(at, err)
		case info.Mode()&fs.ModeSymlink != 0:
			return nil, errorf("'%s' is a link; components are read without following links, so put the folder itself there", at)
		case !info.IsDir():
			return nil, errorf("'%s' is not a folder; vendored components lie in it, so remove what is there", at)
		}
	}
	entries, err := readDir(project, VendorDir, maxEntries)
	if err != nil {
		return nil, err
	}
	return entries, nil
}

// prefixes yields each ancestor directory of p, then p itself.
func prefixes(p string) func(yield func(string) bool) {
	return func(yield func(string) bool) {
		for i, r := range p + "/" {
			if r == '/' && !yield(p[:i]) {
				return
			}
		}
	}
}

// entry checks one entry of VendorDir.
func (h *hasher) entry(ctx context.Context, lock Lock, entry fs.DirEntry) *model.Error {
	name, at := entry.Name(), path.Join(VendorDir, entry.Name())
	switch mode := entry.Type(); {
	case mode&fs.ModeSymlink != 0:
		return errorf("'%s' is a link; components are read without following links, so vendor the tree itself", sourcetree.Shown(at))
	case mode.IsDir() && name == cacheFolder:
		h.caches = append(h.caches, at)
		return nil
	case mode.IsDir():
		pin, ok := lock[name]
		if !ok {
			return errorf("component '%s' is vendored in '%s', but %s does not pin it; remove the folder, or move it to components/%s/, where components of your own lie", sourcetree.Shown(name), sourcetree.Shown(at), LockFile, sourcetree.Shown(name))
		}
		return h.matches(ctx, name, pin)
	case importable(name):
		return errorf("'%s' lies loose among the vendored components, where no pin covers it; remove it, or make it part of a component", sourcetree.Shown(at))
	}
	return nil
}

// importable reports whether Python, which reads the same folder, could import a file of
// that name.
func importable(name string) bool {
	return slices.Contains([]string{".py", ".pyc", ".so", ".pyd"}, strings.ToLower(path.Ext(name)))
}

// matches verifies that a vendored tree has the pinned hash.
func (h *hasher) matches(ctx context.Context, alias string, pin Pin) *model.Error {
	at := path.Join(VendorDir, alias)
	hash, err := h.hash(ctx, at)
	switch {
	case ctx.Err() != nil:
		return &model.Error{Kind: model.AtlantideError, Class: model.ClassTransient, Message: "the check of the components was stopped", Cause: context.Cause(ctx)}
	case err != nil:
		return errorf("component '%s' cannot be checked: %w", alias, err)
	case hash != pin.Hash:
		err := errorf("component '%s' was changed after it was locked: '%s' hashes to %s, %s pins %s; vendor it again, or lock it again to accept the change",
			alias, at, hash, LockFile, pin.Hash)
		err.File = LockFile
		return err
	}
	return nil
}

// readDir returns the sorted entries of dir. It stops reading and fails if there are more than limit.
func readDir(project fs.FS, dir string, limit int) ([]fs.DirEntry, error) {
	f, err := project.Open(dir)
	if err != nil {
		return nil, unreadable(dir, err)
	}
	defer f.Close()
	folder, ok := f.(fs.ReadDirFile)
	if !ok {
		return nil, errorf("'%s' changed while it was opened", sourcetree.Shown(dir))
	}
	entries, err := folder.ReadDir(limit + 1)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, unreadable(dir, err)
	}
	if len(entries) > limit {
		return nil, errorf("'%s' holds more than the %d files and folders that are left of what is allowed", sourcetree.Shown(dir), limit)
	}
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, nil
}

func errorf(format string, args ...any) *model.Error {
	return model.Errorf(model.ComponentError, model.ClassUser, format, args...)
}

// unreadable returns a read error that names the path within the project, without revealing a host directory.
func unreadable(at string, err error) *model.Error {
	if p, ok := errors.AsType[*fs.PathError](err); ok {
		err = p.Err
	}
	return errorf("'%s' cannot be read: %w", sourcetree.Shown(at), err)
}
