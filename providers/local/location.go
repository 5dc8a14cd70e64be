package local

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash/fnv"
	"io"
	"io/fs"
	"os"
	"path"
	"strings"
	"syscall"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// location is the location of one file under a root directory, and the rules that apply there.
type location struct {
	root     string      // absolute folder
	path     string      // relative to root, slashes, clean
	shown    string      // the path as the config gives it
	quota    *Quota      // nil = none
	scope    *quotaScope // who is charged for it; nil = no accounting
	keepMode bool        // an existing file keeps its mode
	prune    bool        // a delete also removes emptied directories, including the root
	makeRoot bool        // the root is made when something is written
}

const (
	folderMode = 0o755
	fileMode   = 0o644
)

// lockKey returns the key that changes to the file must lock: the whole root if usage is counted or empty directories
// are pruned, otherwise just the file.
func (p *location) lockKey() string {
	if p.quota != nil || p.scope != nil || p.prune {
		return p.root
	}
	return p.root + "/" + p.path
}

// write replaces the file atomically. A crash leaves at most its temporary file, which the next write or delete removes
// (6.3 rule 4). Every visible step goes through the guard. If the guard refuses, the temporary file is kept, because
// the next lock holder may be writing one of the same name. The rename is durable once the directory is flushed.
func (p *location) write(guard *model.Guard, content []byte) error {
	if p.quota != nil {
		if err := p.withinQuota(int64(len(content))); err != nil {
			return err
		}
	}
	dir, err := p.ensureFolder(guard)
	if err != nil {
		return err
	}
	defer dir.Close()
	name, temp := path.Base(p.path), p.temporary()
	remove := func() error { return ignoreMissing(dir.Remove(temp)) }
	mode := fs.FileMode(fileMode)
	switch old, err := p.lstat(dir, name); {
	case err == nil && p.keepMode:
		mode = old.Mode().Perm()
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if err := guard.Do(remove); err != nil {
		return err
	}
	if err := writeSynced(guard, dir, temp, content, mode); err != nil {
		_ = guard.Do(remove)
		return err
	}
	if err := guard.Do(func() error { return dir.Rename(temp, name) }); err != nil {
		_ = guard.Do(remove)
		return err
	}
	return nil
}

func writeSynced(guard *model.Guard, dir *os.Root, name string, content []byte, mode fs.FileMode) error {
	var f *os.File
	err := guard.Do(func() (err error) {
		f, err = dir.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		return err
	})
	if err != nil {
		return err
	}
	if err := guard.Check(); err != nil {
		return errors.Join(err, f.Close())
	}
	_, err = f.Write(content)
	return errors.Join(err, f.Sync(), f.Chmod(mode), f.Close())
}

// checksum returns the hex SHA-256 of the file; fs.ErrNotExist when there is none.
func (p *location) checksum() (string, error) {
	dir, err := p.folder()
	if err != nil {
		return "", err
	}
	defer dir.Close()
	name := path.Base(p.path)
	before, err := p.lstat(dir, name)
	if err != nil {
		return "", absentIfImpossible(err)
	}
	// Do not block, in case the file was just replaced by a FIFO.
	f, err := dir.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return "", err
	}
	defer f.Close()
	now, err := f.Stat()
	if err != nil {
		return "", err
	}
	if !os.SameFile(before, now) {
		return "", p.obstructed("changed while it was opened")
	}
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// mayHold reports whether the file's state is consistent with an unconfirmed write of content. Writes are atomic, so
// different content means a foreign file. It returns true if the file is missing or content is unknown.
func (p *location) mayHold(content any) (bool, error) {
	sum, err := p.checksum()
	text, known := content.(string)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return true, nil
	case errors.Is(err, errObstructed):
		return false, nil
	case err != nil:
		return false, err
	}
	return !known || sum == checksum([]byte(text)), nil
}

// remove deletes the temporary file, the file itself if ours is set, and emptied directories if p.prune is set. A
// missing file is not an error.
func (p *location) remove(guard *model.Guard, ours bool) error {
	dir, err := p.folder()
	if errors.Is(err, fs.ErrNotExist) || !ours && errors.Is(err, errObstructed) {
		return nil
	}
	if err != nil {
		return err
	}
	defer dir.Close()
	names := []string{p.temporary()}
	if ours {
		name := path.Base(p.path)
		_, err := p.lstat(dir, name)
		if err := ignoreMissing(absentIfImpossible(err)); err != nil {
			return err
		}
		if err == nil {
			names = []string{name, p.temporary()}
		}
	}
	for _, gone := range names {
		if err := guard.Do(func() error { return ignoreMissing(dir.Remove(gone)) }); err != nil {
			return err
		}
	}
	if err := syncFolder(dir); err != nil {
		return err
	}
	if p.prune {
		return p.pruneFolders(guard)
	}
	return nil
}

// pruneFolders removes empty folders from the file's upwards, the root last.
func (p *location) pruneFolders(guard *model.Guard) error {
	root, err := os.OpenRoot(p.root)
	if err != nil {
		return ignoreMissing(err)
	}
	defer root.Close()
	for dir := path.Dir(p.path); dir != "."; dir = path.Dir(dir) {
		if err := guard.Do(func() error { return root.Remove(dir) }); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return guard.Check() // not empty, so its parents are not either
		}
	}
	_ = guard.Do(func() error { return os.Remove(p.root) })
	return guard.Check()
}

// folder opens the file's directory one element at a time and rejects symlinks, even one swapped in between the check
// and the open. It returns fs.ErrNotExist if an element is missing or is a file.
func (p *location) folder() (*os.Root, error) { return p.walk(nil) }

// ensureFolder is like folder but creates missing directories.
func (p *location) ensureFolder(guard *model.Guard) (*os.Root, error) {
	mkdir := func(dir *os.Root, component string) error {
		return guard.Do(func() error { return dir.Mkdir(component, folderMode) })
	}
	if p.makeRoot {
		if err := guard.Do(func() error { return os.MkdirAll(p.root, folderMode) }); err != nil {
			return nil, err
		}
	}
	return p.walk(mkdir)
}

// walk opens the file's directory, calling mkdir, if not nil, for missing elements.
func (p *location) walk(mkdir func(dir *os.Root, component string) error) (*os.Root, error) {
	dir, err := os.OpenRoot(p.root)
	if err != nil {
		return nil, err
	}
	parent := path.Dir(p.path)
	if parent == "." {
		return dir, nil
	}
	for component := range strings.SplitSeq(parent, "/") {
		next, err := p.step(dir, component, mkdir)
		_ = dir.Close()
		if err != nil {
			return nil, err
		}
		dir = next
	}
	return dir, nil
}

func (p *location) step(dir *os.Root, component string, mkdir func(dir *os.Root, component string) error) (*os.Root, error) {
	seen, err := dir.Lstat(component)
	if mkdir != nil && errors.Is(err, fs.ErrNotExist) {
		if err := mkdir(dir, component); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, err
		}
		if err := syncFolder(dir); err != nil {
			return nil, err
		}
		seen, err = dir.Lstat(component)
	}
	switch {
	case err != nil && mkdir == nil:
		return nil, absentIfImpossible(err)
	case err != nil:
		return nil, err
	case seen.Mode()&fs.ModeSymlink != 0:
		return nil, p.obstructed("leads through a link")
	case !seen.IsDir() && mkdir != nil:
		return nil, p.obstructed("leads through '" + shown(component) + "', which is not a folder")
	case !seen.IsDir():
		return nil, fs.ErrNotExist
	}
	next, err := dir.OpenRoot(component)
	if err != nil {
		return nil, err
	}
	opened, err := next.Stat(".")
	if err == nil && !os.SameFile(seen, opened) {
		err = p.obstructed("changed while it was opened")
	}
	if err != nil {
		_ = next.Close()
		return nil, err
	}
	return next, nil
}

// lstat returns the file's info, and fails if it is not a regular file.
func (p *location) lstat(dir *os.Root, name string) (fs.FileInfo, error) {
	info, err := dir.Lstat(name)
	if err != nil {
		return nil, err
	}
	switch mode := info.Mode(); {
	case mode.IsRegular():
		return info, nil
	case mode&fs.ModeSymlink != 0:
		return nil, p.obstructed("is a link")
	case mode.IsDir():
		return nil, p.obstructed("is a folder")
	default:
		return nil, p.obstructed("is a device, a pipe or a socket")
	}
}

// withinQuota checks that writing size bytes keeps the owner within its quota.
func (p *location) withinQuota(size int64) error {
	if size > p.quota.FileBytes {
		return refuse("'%s' has %d bytes, more than the %d allowed for a file", shown(p.shown), size, p.quota.FileBytes)
	}
	root, err := os.OpenRoot(p.root)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer root.Close()
	files, total := 1, size
	err = fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || name == p.path || temporary(path.Base(name)) {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		files, total = files+1, total+info.Size()
		return nil
	})
	switch {
	case err != nil:
		return err
	case files > p.quota.Files:
		return refuse("'%s' would be one file more than the %d allowed", shown(p.shown), p.quota.Files)
	case total > p.quota.TotalBytes:
		return refuse("with '%s' the files together would have %d bytes, more than the %d allowed", shown(p.shown), total, p.quota.TotalBytes)
	}
	return nil
}

var errObstructed = errors.New("something else is in the file's way")

// obstructed returns the error for an obstructed path. It is transient because the obstacle can be removed without a
// config change.
func (p *location) obstructed(what string) error {
	e := model.Errorf(model.ProviderError, model.ClassTransient, "path '%s' %s", shown(p.shown), what)
	e.Cause = errObstructed
	return e
}

const (
	temporaryPrefix = ".atlantide-"
	temporarySuffix = ".tmp"
	temporaryDigits = 16
)

// temporary returns the name of the file's temporary file. It is deterministic, so that one left by a crash is found
// again.
func (p *location) temporary() string {
	sum := sha256.Sum256([]byte(p.path))
	return temporaryPrefix + hex.EncodeToString(sum[:])[:temporaryDigits] + temporarySuffix
}

// temporary reports whether a name has the form of a temporary file.
func temporary(name string) bool {
	digits, ok := strings.CutPrefix(name, temporaryPrefix)
	digits, okSuffix := strings.CutSuffix(digits, temporarySuffix)
	return ok && okSuffix && len(digits) == temporaryDigits
}

func syncFolder(dir *os.Root) error {
	f, err := dir.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// ignoreMissing returns nil if err is fs.ErrNotExist, and err otherwise.
func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// absentIfImpossible converts an error about a name that the file system cannot hold to fs.ErrNotExist. A create that
// failed on such a path must not make a later refresh or delete fail too.
func absentIfImpossible(err error) error {
	for _, impossible := range []error{syscall.ENAMETOOLONG, syscall.ENOTDIR, syscall.EILSEQ, syscall.EINVAL} {
		if errors.Is(err, impossible) {
			return fs.ErrNotExist
		}
	}
	return err
}

func checksum(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}

// stripes is a striped lock, keyed by string.
type stripes [64]chan struct{}

func newStripes() (s stripes) {
	for i := range s {
		s[i] = make(chan struct{}, 1)
	}
	return s
}

// lock acquires the stripe for a key. It stops waiting when ctx is done.
func (s *stripes) lock(ctx context.Context, shared string) (unlock func(), err error) {
	h := fnv.New32a()
	_, _ = io.WriteString(h, shared)
	turn := s[h.Sum32()%uint32(len(s))]
	select {
	case turn <- struct{}{}:
		return func() { <-turn }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}
