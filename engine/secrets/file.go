package secrets

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// ownerOnly is the mode of every file that is made here.
const ownerOnly = 0o600

// readFile reads a regular file of at most limit bytes. A missing file is fs.ErrNotExist. A dangling symlink is a
// different error, because its target may come back and callers must not create a replacement.
func readFile(what, path string, limit int64) ([]byte, fs.FileMode, error) {
	f, err := open(path)
	if err != nil {
		return nil, 0, fileError("read", what, path, err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err == nil {
		err = regular(info)
	}
	if err != nil {
		return nil, 0, fileError("read", what, path, err)
	}
	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err == nil && int64(len(data)) > limit {
		err = fmt.Errorf("%w %d bytes", errTooLong, limit)
	}
	if err != nil {
		return nil, 0, fileError("read", what, path, err)
	}
	return data, info.Mode(), nil
}

// open opens path for reading, and returns errDangling for a dangling symlink. It retries if the file was created
// concurrently.
func open(path string) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDONLY|openNonblock, 0)
	if !errors.Is(err, fs.ErrNotExist) {
		return f, err
	}
	info, there := os.Lstat(path)
	switch {
	case there != nil:
		return nil, err
	case info.Mode()&fs.ModeSymlink != 0:
		return nil, errDangling
	}
	return os.OpenFile(path, os.O_RDONLY|openNonblock, 0)
}

var (
	errDangling = errors.New("it is a link that leads nowhere; remove it, or bring back what it leads to")
	errTooLong  = errors.New("it is longer than")
)

func regular(info fs.FileInfo) error {
	switch {
	case info.IsDir():
		return errors.New("it is a folder")
	case !info.Mode().IsRegular():
		return errors.New("it is a pipe, a socket or a device, not a file")
	}
	return nil
}

// writeFile writes data to path atomically. It syncs a temporary file next to path and calls publish (rename or link)
// to give it its final name.
func writeFile(what, path string, data []byte, publish func(from, to string) error) error {
	dir, prefix := tempPrefix(path)
	f, err := os.CreateTemp(dir, prefix+"*")
	if err != nil {
		return fileError("write", what, path, err)
	}
	defer func() { _ = os.Remove(f.Name()) }() // gone already where it was renamed
	err = errors.Join(f.Chmod(ownerOnly), writeAll(f, data), f.Close())
	if err == nil {
		err = publish(f.Name(), path)
	}
	if err == nil {
		err = syncFolder(dir)
	}
	if err != nil {
		return fileError("write", what, path, err)
	}
	return nil
}

func writeAll(f *os.File, data []byte) error {
	if _, err := f.Write(data); err != nil {
		return err
	}
	return f.Sync()
}

// syncFolder makes a new directory entry durable, if the file system supports syncing directories.
func syncFolder(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer f.Close()
	if err := f.Sync(); err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return nil
}

// removeLeftovers deletes the temporary files of killed writers of path. The caller must ensure that no writer is
// active.
func removeLeftovers(path string) {
	dir, prefix := tempPrefix(path)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return // the following write reports the problem
	}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), prefix) && entry.Type().IsRegular() {
			_ = os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

// tempPrefix returns the directory and name prefix of path's temporary files.
func tempPrefix(path string) (dir, prefix string) {
	return filepath.Dir(path), "." + filepath.Base(path) + ".tmp-"
}

// fileError keeps fs.ErrNotExist and fs.ErrExist in the chain of the error.
func fileError(verb, what, path string, err error) error {
	cause := err
	if p, ok := errors.AsType[*fs.PathError](err); ok {
		cause = p.Err
	} else if l, ok := errors.AsType[*os.LinkError](err); ok {
		cause = l.Err
	}
	class := model.ClassUser
	if errors.Is(err, syscall.EIO) || errors.Is(err, syscall.ENOSPC) {
		class = model.ClassUnknown
	}
	return model.Errorf(model.SecretsError, class, "cannot %s %s %s: %w", verb, what, sourcetree.Shown(path), cause)
}
