// Package outfile writes the file that --output names: atomically, and never over a device,
// an input of the command, or a link that leads out of the project.
package outfile

import (
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// File is a file that a command makes or replaces.
type File struct {
	what   string // how errors refer to it, such as "the artifact"
	shown  string // the path as the user gave it
	path   string // absolute, links followed
	IsLink bool   // the given path is a symbolic link
	mode   fs.FileMode
}

// newFileMode is the mode of a new file, before the umask.
const newFileMode fs.FileMode = 0o666

// New checks an output path before any work is done. Its folder must exist. If the file exists, it
// must be a regular file and not one of inputs. what names the file in errors.
func New(p *project.Project, what, given string, inputs ...string) (*File, error) {
	f := &File{what: what, shown: given, path: p.Abs(given), mode: newFileMode}
	if given == "" {
		return nil, model.Errorf(model.AtlantideError, model.ClassUser, "the name of %s is empty", what)
	}
	if strings.ContainsRune(given, 0) {
		return nil, f.WriteError(syscall.EINVAL)
	}
	if strings.HasPrefix(f.path, "/dev/") || strings.HasPrefix(f.path, "/proc/") {
		return nil, f.WriteError(errNotRegular) // /dev/stdout may link to a file that another process is writing
	}
	if err := p.CheckNoEscape(model.AtlantideError, what, given); err != nil {
		return nil, err
	}
	info, err := os.Lstat(f.path)
	if f.IsLink = err == nil && info.Mode()&fs.ModeSymlink != 0; f.IsLink {
		if f.path, err = filepath.EvalSymlinks(f.path); err != nil {
			return nil, f.WriteError(errors.New("it is a link that leads nowhere"))
		}
		info, err = os.Stat(f.path)
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := f.checkFolder(); err != nil {
			return nil, err
		}
		return f, nil
	case err != nil:
		return nil, f.WriteError(err)
	case info.IsDir():
		return nil, f.WriteError(errors.New("it is a folder; name a file in it"))
	case !info.Mode().IsRegular():
		return nil, f.WriteError(errNotRegular)
	}
	f.mode = info.Mode().Perm()
	for _, input := range inputs {
		if used, err := os.Stat(p.Abs(input)); err == nil && os.SameFile(used, info) {
			return nil, f.WriteError(errors.New("it is what the result is made from; name another file"))
		}
	}
	return f, nil
}

var errNotRegular = errors.New("it is a pipe, a socket or a device, and only a file can be replaced at once")

func (f *File) checkFolder() error {
	info, err := os.Stat(filepath.Dir(f.path))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return f.WriteError(errors.New("its folder does not exist; make it first"))
	case err != nil:
		return f.WriteError(err)
	case !info.IsDir():
		return f.WriteError(errors.New("its folder is a file"))
	}
	return nil
}

// Write replaces the file atomically: it is either unchanged or holds all of data.
func (f *File) Write(data []byte) error {
	temporary := filepath.Join(filepath.Dir(f.path), "."+filepath.Base(f.path)+".tmp-"+rand.Text())
	temp, err := os.OpenFile(temporary, os.O_WRONLY|os.O_CREATE|os.O_EXCL, f.mode)
	if err != nil {
		return f.WriteError(err)
	}
	defer func() { _ = os.Remove(temporary) }() // fails harmlessly after the rename
	_, err = temp.Write(data)
	if err == nil {
		err = temp.Sync()
	}
	err = errors.Join(err, temp.Close())
	if err == nil {
		err = os.Rename(temporary, f.path)
	}
	if err != nil {
		return f.WriteError(err)
	}
	return nil
}

// WriteError wraps err. The message has the path as it was given and no other local path.
func (f *File) WriteError(err error) *model.Error {
	if p, ok := errors.AsType[*fs.PathError](err); ok {
		err = p.Err
	} else if l, ok := errors.AsType[*os.LinkError](err); ok {
		err = l.Err
	}
	return model.Errorf(model.AtlantideError, model.ClassUser, "cannot write %s %s: %w", f.what, sourcetree.Shown(f.shown), err)
}
