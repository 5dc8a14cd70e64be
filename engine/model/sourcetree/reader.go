// Package sourcetree reads the files that accompany a config. It resolves a path from the config and returns the
// corresponding text, package or manifest (providers.md 5, 6.2, 6.3).
//
// A tree is an fs.FS. Neither an absolute path nor ".." can escape it, and symlinks are never followed, even within the
// tree. The package must never know the language, a provider or where the tree is stored.
package sourcetree

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"
	"unicode/utf8"

	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Reader reads one tree, within limits that apply across all its calls. It is not safe for concurrent use. Its errors
// name paths relative to the tree, and wrap fs.ErrNotExist for a missing file.
type Reader struct {
	Tree   fs.FS
	Limits Limits // a zero field takes its default

	read   int64 // bytes so far
	files  int   // files so far
	listed int   // directory entries so far
}

// Limits bound what a Reader reads.
type Limits struct {
	TextBytes    int64 // of a text; 16 MiB
	PackageBytes int64 // of the files of a package; 50 MiB, the most that one upload takes
	Files        int   // of a package or a manifest; 10,000
	TotalBytes   int64 // of all calls; 1 GiB
	TotalFiles   int   // of all calls; 100,000
}

func (l Limits) orDefault() Limits {
	for _, d := range []struct {
		n        *int64
		fallback int64
	}{{&l.TextBytes, 16 << 20}, {&l.PackageBytes, 50 << 20}, {&l.TotalBytes, 1 << 30}} {
		if *d.n == 0 {
			*d.n = d.fallback
		}
	}
	if l.Files == 0 {
		l.Files = 10_000
	}
	if l.TotalFiles == 0 {
		l.TotalFiles = 100_000
	}
	return l
}

// Text returns the content of a file, which must be UTF-8; line ends stay as they are.
func (r *Reader) Text(ctx context.Context, p string) (string, error) {
	at, err := r.findFile(p)
	if err != nil {
		return "", err
	}
	var text bytes.Buffer
	if _, err := r.copyFile(ctx, &text, at, r.Limits.orDefault().TextBytes); err != nil {
		return "", err
	}
	if !utf8.Valid(text.Bytes()) {
		return "", fmt.Errorf("'%s' is not a text in UTF-8", Shown(p))
	}
	return text.String(), nil
}

// Open opens a file to be streamed, perhaps more than once. The limits do not apply to it.
func (r *Reader) Open(p string) (io.ReadSeekCloser, error) {
	at, err := r.findFile(p)
	if err != nil {
		return nil, err
	}
	f, err := r.Tree.Open(at)
	if err != nil {
		return nil, relativeError(p, err)
	}
	seekable, ok := f.(io.ReadSeekCloser)
	if !ok {
		return nil, errors.Join(fmt.Errorf("'%s' is in a tree whose files cannot be rewound", Shown(p)), f.Close())
	}
	return seekable, nil
}

// findFile is find for a path that must name a regular file.
func (r *Reader) findFile(p string) (string, error) {
	at, info, err := r.find(p)
	if err == nil && !info.Mode().IsRegular() {
		err = fmt.Errorf("'%s' is %s, not a file", Shown(p), kindOf(info))
	}
	return at, err
}

// Kind is what a path names.
type Kind int

const (
	KindNone Kind = iota
	KindFile
	KindFolder
	KindOther // a device, a pipe or a socket
)

// Look returns the kind of file at p. A symlink anywhere in the path is an error.
func (r *Reader) Look(p string) (Kind, error) {
	_, info, err := r.find(p)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return KindNone, nil
	case err != nil:
		return KindNone, err
	case info.IsDir():
		return KindFolder, nil
	case info.Mode().IsRegular():
		return KindFile, nil
	}
	return KindOther, nil
}

// Rooted is a tree backed by a host directory, whose files also have absolute paths.
type Rooted interface {
	// Inside turns an absolute path into one relative to the tree; false when it leads
	// elsewhere.
	Inside(absolute string) (string, bool)
}

// maxPath bounds a path, in bytes.
const maxPath = 4096

// find returns the cleaned path and its file info. It fails if any path element is a symlink.
func (r *Reader) find(p string) (string, fs.FileInfo, error) {
	at, err := r.locate(p)
	if err != nil {
		return "", nil, err
	}
	if at == "." {
		info, err := fs.Stat(r.Tree, ".")
		return at, info, relativeError(p, err)
	}
	for end := 0; ; {
		next := strings.IndexByte(at[end:], '/')
		part := at
		if next >= 0 {
			part = at[:end+next]
			end += next + 1
		}
		info, err := fs.Lstat(r.Tree, part)
		switch {
		case err != nil:
			return "", nil, relativeError(p, err)
		case info.Mode()&fs.ModeSymlink != 0:
			return "", nil, symlinkError(part)
		case next < 0:
			return at, info, nil
		case !info.IsDir():
			return "", nil, relativeError(p, fs.ErrNotExist)
		}
	}
}

// locate resolves "." and ".." within the tree.
func (r *Reader) locate(p string) (string, error) {
	switch {
	case p == "":
		return "", errors.New("the path is empty")
	case len(p) > maxPath:
		return "", fmt.Errorf("the path '%s' has %d bytes; at most %d are allowed", Shown(p), len(p), maxPath)
	case !utf8.ValidString(p) || strings.ContainsRune(p, 0):
		return "", fmt.Errorf("the path '%s' is not UTF-8 or holds a NUL character", Shown(p))
	}
	outside := fmt.Errorf("'%s' is outside of the source tree; a path may name only what is inside", Shown(p))
	if path.IsAbs(p) {
		rooted, ok := r.Tree.(Rooted)
		if !ok {
			return "", outside
		}
		inside, ok := rooted.Inside(p)
		if !ok {
			return "", outside
		}
		p = inside
	}
	clean := path.Clean(p)
	if !fs.ValidPath(clean) { // a remaining ".." escapes the tree
		return "", outside
	}
	return clean, nil
}

func symlinkError(p string) error {
	return fmt.Errorf("'%s' is a link; a source tree is read without following links, so put the file itself there", Shown(p))
}

func kindOf(info fs.FileInfo) string {
	switch mode := info.Mode(); {
	case mode.IsDir():
		return "a folder"
	case mode.IsRegular():
		return "a file"
	default:
		return "a device, a pipe or a socket"
	}
}

// relativeError rewrites err to name the path as the config gave it, without revealing a host directory.
func relativeError(p string, err error) error {
	var pathError *fs.PathError
	switch {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("'%s' is not there: %w", Shown(p), fs.ErrNotExist)
	case errors.As(err, &pathError):
		err = pathError.Err
	}
	return fmt.Errorf("'%s' cannot be read: %w", Shown(p), err)
}

// copyFile writes a regular file of at most limit bytes to w. The file counts against
// the totals.
func (r *Reader) copyFile(ctx context.Context, w io.Writer, at string, limit int64) (int64, error) {
	limits := r.Limits.orDefault()
	r.files++
	if r.files > limits.TotalFiles {
		return 0, fmt.Errorf("'%s' is one file more than the %d that one evaluation may read", Shown(at), limits.TotalFiles)
	}
	f, err := r.Tree.Open(at)
	if err != nil {
		return 0, relativeError(at, err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return 0, relativeError(at, err)
	}
	if !info.Mode().IsRegular() {
		return 0, fmt.Errorf("'%s' changed while it was opened", Shown(at))
	}
	if g, ok := w.(interface{ Grow(n int) }); ok && info.Size() <= limit {
		g.Grow(int(info.Size()) + bytes.MinRead) // io.Copy needs MinRead spare bytes for its final read
	}
	n, err := io.Copy(w, &contextReader{ctx, io.LimitReader(f, min(limit, limits.TotalBytes-r.read)+1)})
	r.read += n
	switch {
	case ctx.Err() != nil:
		return n, context.Cause(ctx)
	case err != nil:
		return n, relativeError(at, err)
	case n > limit:
		return n, fmt.Errorf("'%s' has more bytes than the %d that are left of what is allowed", Shown(at), limit)
	case r.read > limits.TotalBytes:
		return n, fmt.Errorf("with '%s' one evaluation reads more than the %d bytes allowed", Shown(at), limits.TotalBytes)
	}
	return n, nil
}

// contextReader is a reader that fails once its context is done.
type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (c *contextReader) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.r.Read(p)
}

// Shown formats a path or other name for a message: escaped, on one line and of bounded length.
func Shown(p string) string { return safetext.Short(p, maxShown) }

const maxShown = 200 // characters
