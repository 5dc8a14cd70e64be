package local

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// Folders are the folders of the owners below a data root, for who deletes those of owners
// that are gone. Whether one is gone is not known here.
type Folders struct {
	provider *Provider
	tenants  tenants
}

// Folders are those of a provider that NewTenants made; nil of any other.
func (p *Provider) Folders() *Folders {
	t, ok := p.policy.(tenants)
	if !ok {
		return nil
	}
	return &Folders{provider: p, tenants: t}
}

// Each tells of every folder that could be an owner's, and when something in it was made or
// written last, until it is told to stop by an error.
func (f *Folders) Each(ctx context.Context, tell func(namespace, owner string, changed time.Time) error) error {
	if f.tenants.dataRoot == "" {
		return nil
	}
	namespaces, err := os.ReadDir(f.tenants.dataRoot)
	if err != nil {
		return bare(ignoreMissing(err))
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
			return bare(err)
		}
		for _, owner := range owners {
			if !owner.IsDir() || !plainName(owner.Name()) {
				continue
			}
			changed, err := changed(filepath.Join(f.tenants.dataRoot, namespace.Name(), owner.Name()))
			if err != nil {
				return bare(err)
			}
			if err := tell(namespace.Name(), owner.Name(), changed); err != nil {
				return err
			}
		}
	}
	return nil
}

// changed is the latest change below a folder.
func changed(root string) (latest time.Time, err error) {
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

// Remove deletes the folder of an owner with all that is in it. One that is not there is a
// success with nothing removed. Links in it are removed, never followed. The bytes are those
// of the files' contents.
func (f *Folders) Remove(ctx context.Context, namespace, owner string) (files int, bytes int64, err error) {
	if f.tenants.dataRoot == "" {
		return 0, 0, nil
	}
	folder, err := ownerFolder(namespace, owner)
	if err != nil {
		return 0, 0, err
	}
	at := &place{root: filepath.Join(f.tenants.dataRoot, folder), room: &room{f.tenants, namespace, owner}}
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
		return 0, 0, bare(err)
	}
	root, err := os.OpenRoot(f.tenants.dataRoot)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, 0, nil
	}
	if err != nil {
		return 0, 0, bare(err)
	}
	defer root.Close()
	err = root.RemoveAll(folder)
	at.settle(ctx)
	if err != nil {
		return 0, 0, bare(err)
	}
	return files, bytes, nil
}
