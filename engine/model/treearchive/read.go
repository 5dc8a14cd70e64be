package treearchive

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// Options configures Read.
type Options struct {
	// Root is the folder of the archive that becomes the root of the tree; "" is the whole archive. What lies outside
	// it takes no memory.
	Root   string
	Limits Limits
}

// Read unpacks a tar.gz. On success it has read r to its end, so the caller can hash the archive with an io.TeeReader.
//
// Errors are *model.Error: transient if r fails or ctx ends, the user's otherwise. The error for a Root that the
// archive lacks wraps fs.ErrNotExist.
func Read(ctx context.Context, r io.Reader, options Options) (*Tree, error) {
	root, limits := path.Clean(options.Root), options.Limits.orDefault()
	if !fs.ValidPath(root) {
		return nil, userErrorf("the path '%s' leads out of the archive; name a folder inside it", sourcetree.Shown(options.Root))
	}
	u := &unpacker{builder: newBuilder(limits.TreeBytes), root: root, limits: limits}
	if err := u.unpack(ctx, r); err != nil {
		if classed, ok := errors.AsType[*model.Error](err); ok {
			return nil, classed
		}
		return nil, userErrorf("the archive is not a valid tar.gz: %w", err)
	}
	if root != "." && !u.rootSeen {
		return nil, userErrorf("the archive has no folder '%s': %w", sourcetree.Shown(root), fs.ErrNotExist)
	}
	return u.tree, nil
}

type unpacker struct {
	*builder
	root     string
	limits   Limits
	rootSeen bool
}

func (u *unpacker) unpack(ctx context.Context, r io.Reader) error {
	unzipped, err := gzip.NewReader(&limitedReader{ctx: ctx, r: transportReader{r}, limit: u.limits.CompressedBytes, what: "archive"})
	if err != nil {
		return err
	}
	stream := &limitedReader{ctx: ctx, r: unzipped, limit: u.limits.UnpackedBytes, what: "unpacked archive"}
	archive := tar.NewReader(stream)
	for count := 1; ; count++ {
		header, err := archive.Next()
		switch {
		case errors.Is(err, io.EOF):
			_, err := io.Copy(io.Discard, stream) // gzip verifies its checksum at the end
			return err
		case err != nil:
			return err
		case count > u.limits.Entries:
			return userErrorf("the archive has more than the %d entries allowed; leave out what the config does not need", u.limits.Entries)
		}
		if err := u.unpackEntry(header, archive); err != nil {
			return err
		}
	}
}

func (u *unpacker) unpackEntry(header *tar.Header, content io.Reader) error {
	if header.Typeflag == tar.TypeXGlobalHeader { // git archive records its commit in one
		return nil
	}
	if path.IsAbs(header.Name) || strings.Contains("/"+header.Name+"/", "/../") {
		return userErrorf("the entry '%s' leads out of the archive", sourcetree.Shown(header.Name))
	}
	name, inside := u.relative(path.Clean(header.Name))
	if !inside {
		return nil
	}
	u.rootSeen = true
	switch kind := header.Typeflag; {
	case kind == tar.TypeDir:
		return u.addFolder(name)
	case name == ".":
		return userErrorf("'%s' is a file or a link, not a folder", sourcetree.Shown(u.root))
	case kind == tar.TypeReg:
		return u.add(name, fileMode(fs.FileMode(header.Mode)), header.Size, content)
	case kind == tar.TypeSymlink, kind == tar.TypeLink:
		return u.add(name, modeLink, int64(len(header.Linkname)), strings.NewReader(header.Linkname))
	}
	return userErrorf("the entry '%s' is a device, a pipe or another special file; remove it", sourcetree.Shown(header.Name))
}

// relative converts a path of the archive to a path of the tree.
func (u *unpacker) relative(name string) (relative string, inside bool) {
	switch u.root {
	case ".":
		return name, true
	case name:
		return ".", true
	}
	return strings.CutPrefix(name, u.root+"/")
}

// limitedReader fails after limit bytes, and once its context is done.
type limitedReader struct {
	ctx         context.Context
	r           io.Reader
	read, limit int64
	what        string
}

func (l *limitedReader) Read(p []byte) (int, error) {
	if l.ctx.Err() != nil {
		return 0, interrupted(context.Cause(l.ctx))
	}
	n, err := l.r.Read(p)
	if l.read += int64(n); l.read > l.limit {
		return 0, userErrorf("the %s has more than the %d bytes allowed; leave out what the config does not need", l.what, l.limit)
	}
	return n, err
}

// transportReader marks the errors of r as transient, which tells a broken download from a broken archive.
type transportReader struct{ r io.Reader }

func (t transportReader) Read(p []byte) (int, error) {
	n, err := t.r.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = interrupted(err)
	}
	return n, err
}

func interrupted(cause error) error {
	return model.Errorf(model.ArtifactError, model.ClassTransient, "reading the files was interrupted: %w", cause)
}
