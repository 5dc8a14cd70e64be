package project

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// A project is untrusted: its author may try to read or write other files on this machine. Paths from
// the project file and default paths must therefore be below the root and contain no symbolic links. A
// path from the command line is the user's choice and may be anywhere. But if it is inside the project
// it must not leave it through a link, because the project's author controls those links.

var (
	errLink    = errors.New("it is a link, or lies behind one; a project is used without following links, so put the file itself there")
	errEscapes = errors.New("it is a link that leads out of the project, or lies behind one; name what it leads to")
	errOutside = errors.New("it is outside of the project")
	errNoFile  = errors.New("it is a pipe, a socket or a device, not a file")
	errFolder  = errors.New("it is a folder")
	errChanged = errors.New("it changed while it was opened")
)

// relative makes an absolute path relative to the root. It returns false for a path outside the root.
func (p *Project) relative(path string) (string, bool) {
	for _, root := range []string{p.Root, resolveLinks(p.Root)} {
		if rel, err := filepath.Rel(root, path); err == nil && filepath.IsLocal(rel) {
			return rel, true
		}
	}
	return "", false
}

// resolveLinks resolves symbolic links, or returns the path unchanged if that fails.
func resolveLinks(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}

// lstatInside returns the path relative to the root and its file info, which is nil if the file does not
// exist. A path outside the root or through a symbolic link is an error.
func (p *Project) lstatInside(path string) (rel string, info fs.FileInfo, err error) {
	rel, inside := p.relative(path)
	if !inside {
		return "", nil, errOutside
	}
	root, err := os.OpenRoot(p.Root)
	if err != nil {
		return "", nil, err
	}
	defer root.Close()
	part := ""
	for name := range strings.SplitSeq(rel, string(filepath.Separator)) {
		part = filepath.Join(part, name)
		info, err = root.Lstat(part)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return rel, nil, nil
		case err != nil:
			return "", nil, err
		case info.Mode()&fs.ModeSymlink != 0:
			return "", nil, errLink
		}
	}
	return rel, info, nil
}

// readInside reads a regular file inside the project, of at most limit bytes.
func (p *Project) readInside(what, path, shown string, limit int64) ([]byte, error) {
	rel, seen, err := p.lstatInside(path)
	if err == nil && seen == nil {
		err = syscall.ENOENT
	}
	if err == nil {
		err = checkRegular(seen)
	}
	if err != nil {
		return nil, cannotRead(what, shown, err)
	}
	root, err := os.OpenRoot(p.Root)
	if err != nil {
		return nil, cannotRead(what, shown, err)
	}
	defer root.Close()
	file, err := root.OpenFile(rel, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, cannotRead(what, shown, err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err == nil && !os.SameFile(seen, info) {
		err = errChanged
	}
	if err != nil {
		return nil, cannotRead(what, shown, err)
	}
	return readAll(file, what, shown, limit)
}

// Read reads a file of at most limit bytes that was named on the command line. what names it in errors.
func (p *Project) Read(what, given string, limit int64) ([]byte, error) {
	path := p.Abs(given)
	if strings.ContainsRune(path, 0) {
		return nil, cannotRead(what, given, syscall.EINVAL)
	}
	if _, inside := p.relative(path); inside {
		if _, err := os.Stat(path); err != nil {
			return nil, cannotRead(what, given, err)
		}
		if err := p.checkNoEscape(path); err != nil {
			return nil, cannotRead(what, given, err)
		}
		return p.readInside(what, resolveLinks(path), given, limit)
	}
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // do not block on a named pipe
	if err != nil {
		return nil, cannotRead(what, given, err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err == nil && (!isShellDescriptor(path) || info.Mode()&fs.ModeNamedPipe == 0) {
		err = checkRegular(info)
	}
	if err != nil {
		return nil, cannotRead(what, given, err)
	}
	return readAll(file, what, given, limit)
}

// isShellDescriptor reports whether the path is a descriptor that the shell opened, as <(…) does.
func isShellDescriptor(path string) bool {
	return path == "/dev/stdin" || strings.HasPrefix(path, "/dev/fd/") || strings.HasPrefix(path, "/proc/self/fd/")
}

// CheckNoEscape refuses a path from the command line that is inside the project and leaves it through a
// symbolic link. If the file does not exist, its folder is checked. kind and what go into the error.
func (p *Project) CheckNoEscape(kind model.Kind, what, given string) error {
	path := p.Abs(given)
	if _, err := os.Lstat(path); err != nil {
		path = filepath.Dir(path)
	}
	if err := p.checkNoEscape(path); err != nil {
		return model.Errorf(kind, model.ClassUser, "%s %s cannot be used: %w", what, sourcetree.Shown(given), err)
	}
	return nil
}

func (p *Project) checkNoEscape(path string) error {
	if _, inside := p.relative(path); !inside {
		return nil
	}
	if _, inside := p.relative(resolveLinks(path)); !inside {
		return errEscapes
	}
	return nil
}

func checkRegular(info fs.FileInfo) error {
	switch {
	case info.IsDir():
		return errFolder
	case !info.Mode().IsRegular():
		return errNoFile
	}
	return nil
}

func readAll(file *os.File, what, shown string, limit int64) ([]byte, error) {
	data, err := io.ReadAll(io.LimitReader(file, limit+1))
	switch {
	case err != nil:
		return nil, cannotRead(what, shown, err)
	case int64(len(data)) > limit:
		return nil, cannotRead(what, shown, tooLarge(limit))
	}
	return data, nil
}

// checkInside refuses a configured or default path that is outside the project, goes through a link, or
// is not a regular file. otherwise tells the user what to do instead.
func (p *Project) checkInside(kind model.Kind, what, path, otherwise string) error {
	_, info, err := p.lstatInside(path)
	if err == nil && info != nil {
		err = checkRegular(info)
	}
	if err == nil {
		return nil
	}
	if pathError, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathError.Err
	}
	return model.Errorf(kind, model.ClassUser, "%s %s cannot be used: %w; %s", what, sourcetree.Shown(p.displayPath(path)), err, otherwise)
}
