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

// place is one file's place under a root folder.
type place struct {
	root     string // absolute folder
	path     string // relative to root, slashes, clean
	shown    string // the path as the config gives it
	quota    *Quota // nil = none
	room     *room  // where it counts; nil = nowhere
	keepMode bool   // an existing file keeps its mode
	prune    bool   // a delete takes emptied folders along, the root included
	makeRoot bool   // the root is made when something is written
}

const (
	folderMode = 0o755
	fileMode   = 0o644
)

// shared names what changes of the place must not meet: the whole root where its files are
// counted or emptied folders removed, else the file alone.
func (p *place) shared() string {
	if p.quota != nil || p.room != nil || p.prune {
		return p.root
	}
	return p.root + "/" + p.path
}

// write puts content at the place so that a reader sees the old or the new file and a
// crash leaves at most the place's own temporary, which the next write or delete
// removes (6.3 rule 4). The guard is asked before everything that others would see: where it
// refuses, the temporary stays, for the next holder of the lock may be writing one of that
// name. The rename is durable once the folder is flushed.
func (p *place) write(guard *model.Guard, content []byte) error {
	if p.quota != nil {
		if err := p.withinQuota(int64(len(content))); err != nil {
			return err
		}
	}
	dir, err := p.madeFolder(guard)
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

// checksum is the hex SHA-256 of the file; fs.ErrNotExist when there is none.
func (p *place) checksum() (string, error) {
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
	// Not blocking: what was a file a moment ago may be a pipe now.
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
		return "", p.inTheWay("changed while it was opened")
	}
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// mayHold reports whether what lies at the place may come from a write of this content that
// nobody confirmed. A write replaces the file as a whole, so that anything else is somebody
// else's; a content that is not known may be there. Nothing at all may be what was written.
func (p *place) mayHold(content any) (bool, error) {
	sum, err := p.checksum()
	text, known := content.(string)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return true, nil
	case errors.Is(err, errInTheWay):
		return false, nil
	case err != nil:
		return false, err
	}
	return !known || sum == checksum([]byte(text)), nil
}

// remove deletes the file, if it is ours, and a temporary of the place and, where the policy
// says so, the folders that became empty. A file that is not there is a success.
func (p *place) remove(guard *model.Guard, ours bool) error {
	dir, err := p.folder()
	if errors.Is(err, fs.ErrNotExist) || !ours && errors.Is(err, errInTheWay) {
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
func (p *place) pruneFolders(guard *model.Guard) error {
	root, err := os.OpenRoot(p.root)
	if err != nil {
		return ignoreMissing(err)
	}
	defer root.Close()
	for dir := path.Dir(p.path); dir != "."; dir = path.Dir(dir) {
		if err := guard.Do(func() error { return root.Remove(dir) }); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return guard.Check() // not empty, so nothing above it is
		}
	}
	_ = guard.Do(func() error { return os.Remove(p.root) })
	return guard.Check()
}

// folder opens the folder of the file one component at a time, so that none of them
// is a link, not even one put there between the look and the step. A folder that is
// missing, or a file where a folder should be, is fs.ErrNotExist.
func (p *place) folder() (*os.Root, error) { return p.walk(nil) }

// madeFolder is the folder of the file, which is made where it is missing.
func (p *place) madeFolder(guard *model.Guard) (*os.Root, error) {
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

// walk opens the folder of the file; mkdir makes what is missing, nil = nothing is made.
func (p *place) walk(mkdir func(dir *os.Root, component string) error) (*os.Root, error) {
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

func (p *place) step(dir *os.Root, component string, mkdir func(dir *os.Root, component string) error) (*os.Root, error) {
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
		return nil, p.inTheWay("leads through a link")
	case !seen.IsDir() && mkdir != nil:
		return nil, p.inTheWay("leads through '" + shown(component) + "', which is not a folder")
	case !seen.IsDir():
		return nil, fs.ErrNotExist
	}
	next, err := dir.OpenRoot(component)
	if err != nil {
		return nil, err
	}
	opened, err := next.Stat(".")
	if err == nil && !os.SameFile(seen, opened) {
		err = p.inTheWay("changed while it was opened")
	}
	if err != nil {
		_ = next.Close()
		return nil, err
	}
	return next, nil
}

// lstat looks at the file itself: only a regular file may be there.
func (p *place) lstat(dir *os.Root, name string) (fs.FileInfo, error) {
	info, err := dir.Lstat(name)
	if err != nil {
		return nil, err
	}
	switch mode := info.Mode(); {
	case mode.IsRegular():
		return info, nil
	case mode&fs.ModeSymlink != 0:
		return nil, p.inTheWay("is a link")
	case mode.IsDir():
		return nil, p.inTheWay("is a folder")
	default:
		return nil, p.inTheWay("is a device, a pipe or a socket")
	}
}

// withinQuota counts what the root holds beside this file.
func (p *place) withinQuota(size int64) error {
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

var errInTheWay = errors.New("something else is in the file's way")

// inTheWay is transient: the obstacle can be removed without a change of the config.
func (p *place) inTheWay(what string) error {
	e := model.Errorf(model.ProviderError, model.ClassTransient, "path '%s' %s", shown(p.shown), what)
	e.Cause = errInTheWay
	return e
}

const (
	temporaryPrefix = ".atlantide-"
	temporarySuffix = ".tmp"
	temporaryDigits = 16
)

// temporary is the name that a write of this place uses first: always the same, so
// that what a crash left is found again.
func (p *place) temporary() string {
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

// ignoreMissing takes it for a success that what is to be removed is not there.
func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// absentIfImpossible makes fs.ErrNotExist of the error of a look at a file by which no file can have such a name, on
// this file system: what cannot be there is not there, so that a create that failed for its path
// leaves nothing that a refresh or a delete could fail for as well.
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

// stripes serialises changes by what they share.
type stripes [64]chan struct{}

func newStripes() (s stripes) {
	for i := range s {
		s[i] = make(chan struct{}, 1)
	}
	return s
}

// lock waits for its turn, at most until ctx ends.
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
