// Package treearchive converts between tar.gz archives and file trees held in memory. Archives are untrusted: every
// size is limited, no path leaves the root, and links are listed but never followed. Nothing is written to disk.
//
// The package must never know where an archive comes from or what its files are for.
package treearchive

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"
)

// Tree is an immutable fs.FS, safe for concurrent use. Its files can seek and keep their owner's execute bit. A link
// shows in ReadDir, Lstat and ReadLink, but cannot be opened or passed through.
type Tree struct {
	entries map[string]*entry // by path; "." is the root
	size    int64
}

// The only modes that entries have.
const (
	modeFile       fs.FileMode = 0o644
	modeExecutable fs.FileMode = 0o755
	modeFolder                 = fs.ModeDir | 0o755
	modeLink                   = fs.ModeSymlink | 0o777
)

// Size estimates the memory that the tree holds, in bytes.
func (t *Tree) Size() int64 { return t.size }

// Digest returns "sha256:" and a hash of the paths, kinds, execute bits, contents and link targets. Unlike the digest
// of an archive, it does not depend on order, times, owners or compression.
func (t *Tree) Digest() string {
	sum := sha256.New()
	for _, name := range t.paths() {
		e := t.entries[name]
		fmt.Fprintf(sum, "%o %d %s\x00", uint32(e.mode), len(e.data), name)
		sum.Write(e.data)
	}
	return fmt.Sprintf("sha256:%x", sum.Sum(nil))
}

// Files returns the sorted paths of everything but folders.
func (t *Tree) Files() []string {
	return slices.DeleteFunc(t.paths(), func(name string) bool { return t.entries[name].IsDir() })
}

// paths returns the sorted paths of everything below the root.
func (t *Tree) paths() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(t.entries)), func(name string) bool { return name == "." })
}

// Open implements fs.FS.
func (t *Tree) Open(name string) (fs.File, error) {
	e, err := t.lookup("open", name)
	switch {
	case err != nil:
		return nil, err
	case e.mode == modeLink:
		return nil, &fs.PathError{Op: "open", Path: name, Err: errors.New("it is a link, and links are not followed")}
	case e.IsDir():
		byName := func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) }
		return &openFolder{entry: e, unread: slices.SortedFunc(slices.Values(e.children), byName)}, nil
	}
	return &openFile{entry: e, Reader: bytes.NewReader(e.data)}, nil
}

// Lstat implements fs.ReadLinkFS.
func (t *Tree) Lstat(name string) (fs.FileInfo, error) {
	e, err := t.lookup("lstat", name)
	if err != nil {
		return nil, err
	}
	return e, nil
}

// ReadLink implements fs.ReadLinkFS.
func (t *Tree) ReadLink(name string) (string, error) {
	e, err := t.lookup("readlink", name)
	if err != nil {
		return "", err
	}
	if e.mode != modeLink {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: fs.ErrInvalid}
	}
	return string(e.data), nil
}

func (t *Tree) lookup(op, name string) (*entry, error) {
	e, ok := t.entries[name]
	if !ok {
		return nil, &fs.PathError{Op: op, Path: name, Err: fs.ErrNotExist}
	}
	return e, nil
}

// entry is a file, a folder or a link. It implements fs.FileInfo.
type entry struct {
	path     string
	mode     fs.FileMode
	data     []byte // a file's content or a link's target
	children []fs.DirEntry
}

func (e *entry) Name() string       { return path.Base(e.path) }
func (e *entry) Size() int64        { return int64(len(e.data)) }
func (e *entry) Mode() fs.FileMode  { return e.mode }
func (e *entry) ModTime() time.Time { return time.Time{} }
func (e *entry) IsDir() bool        { return e.mode.IsDir() }
func (e *entry) Sys() any           { return nil }

type openFile struct {
	entry *entry
	*bytes.Reader
}

func (f *openFile) Stat() (fs.FileInfo, error) { return f.entry, nil }
func (f *openFile) Close() error               { return nil }

type openFolder struct {
	entry  *entry
	unread []fs.DirEntry
}

func (f *openFolder) Stat() (fs.FileInfo, error) { return f.entry, nil }
func (f *openFolder) Close() error               { return nil }

func (f *openFolder) Read([]byte) (int, error) {
	return 0, &fs.PathError{Op: "read", Path: f.entry.path, Err: fs.ErrInvalid}
}

// ReadDir implements fs.ReadDirFile.
func (f *openFolder) ReadDir(n int) ([]fs.DirEntry, error) {
	if n > 0 && len(f.unread) == 0 {
		return nil, io.EOF
	}
	if n <= 0 || n > len(f.unread) {
		n = len(f.unread)
	}
	read := f.unread[:n:n]
	f.unread = f.unread[n:]
	return read, nil
}
