package local

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// Folders lists and removes the owners' directories below a data root, for garbage collection. The caller decides which
// owners are gone.
type Folders struct {
	provider *Provider
	tenants  tenants
}

// Folders returns the owner directories of a provider made by NewTenants, and nil for any other provider.
func (p *Provider) Folders() *Folders {
	t, ok := p.policy.(tenants)
	if !ok {
		return nil
	}
	return &Folders{provider: p, tenants: t}
}

// Each calls tell for every directory that could belong to an owner, with the latest modification time within it. It
// stops at the first error.
func (f *Folders) Each(ctx context.Context, tell func(namespace, owner string, changed time.Time) error) error {
	if f.tenants.dataRoot == "" {
		return nil
	}
	namespaces, err := os.ReadDir(f.tenants.dataRoot)
	if err != nil {
		return withoutHostPath(ignoreMissing(err))
	}
	for _, namespace := range namespaces {
		if err := ctx.Err(); err != nil {
			return err
		}
		if !namespace.IsDir() || !plainName(namespace.Name()) {
			continue
		}
		owners, err := os.ReadDir(filepath.Join(f.tenants.dataRoot, namespace.Name()))
		if err := ignoreMissing(err); err != nil {
			return withoutHostPath(err)
		}
		for _, owner := range owners {
			if !owner.IsDir() || !plainName(owner.Name()) {
				continue
			}
			changed, err := lastModified(filepath.Join(f.tenants.dataRoot, namespace.Name(), owner.Name()))
			if err != nil {
				return withoutHostPath(err)
			}
			if err := tell(namespace.Name(), owner.Name(), changed); err != nil {
				return err
			}
		}
	}
	return nil
}

// lastModified returns the latest modification time in a directory tree.
func lastModified(root string) (latest time.Time, err error) {
	err = filepath.WalkDir(root, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return ignoreMissing(err)
		}
		info, err := entry.Info()
		if err == nil && info.ModTime().After(latest) {
			latest = info.ModTime()
		}
		return ignoreMissing(err)
	})
	return latest, err
}

// Remove deletes an owner's directory tree and returns the number and total size of its files. A missing directory is
// not an error. Symlinks are removed, never followed.
func (f *Folders) Remove(ctx context.Context, namespace, owner string) (files int, bytes int64, err error) {
	if f.tenants.dataRoot == "" {
		return 0, 0, nil
	}
	folder, err := ownerFolder(namespace, owner)
	if err != nil {
		return 0, 0, err
	}
	at := &location{root: filepath.Join(f.tenants.dataRoot, folder), scope: &quotaScope{f.tenants, namespace, owner}}
	unlock, err := f.provider.locks.lock(ctx, at.root)
	if err != nil {
		return 0, 0, err
	}
	defer unlock()
	err = filepath.WalkDir(at.root, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return ignoreMissing(err)
		}
		info, err := entry.Info()
		if err != nil {
			return ignoreMissing(err)
		}
		if !temporary(filepath.Base(name)) {
			files, bytes = files+1, bytes+info.Size()
		}
		return nil
	})
	if err != nil {
		return 0, 0, withoutHostPath(err)
	}
	root, err := os.OpenRoot(f.tenants.dataRoot)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, 0, nil
	}
	if err != nil {
		return 0, 0, withoutHostPath(err)
	}
	defer root.Close()
	err = root.RemoveAll(folder)
	at.settle(ctx)
	if err != nil {
		return 0, 0, withoutHostPath(err)
	}
	return files, bytes, nil
}
