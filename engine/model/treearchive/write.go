package treearchive

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"io/fs"

	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// Write writes the tree as a tar.gz without times or owners. Equal trees give equal bytes, as long as the compressor of
// the Go release is the same; Digest does not depend on it.
func (t *Tree) Write(w io.Writer) error {
	zipped := gzip.NewWriter(w)
	archive := tar.NewWriter(zipped)
	for _, name := range t.paths() {
		e := t.entries[name]
		header := &tar.Header{Name: name, Mode: int64(e.mode.Perm()), Format: tar.FormatPAX}
		switch e.mode {
		case modeFolder:
			header.Typeflag, header.Name = tar.TypeDir, name+"/"
		case modeLink:
			header.Typeflag, header.Linkname = tar.TypeSymlink, string(e.data)
		default:
			header.Typeflag, header.Size = tar.TypeReg, e.Size()
		}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := archive.Write(e.data[:header.Size]); err != nil {
			return err
		}
	}
	return errors.Join(archive.Close(), zipped.Close())
}

// Copy returns a tree of the named files and folders of source. Paths are clean and relative, and may repeat. A folder
// is copied without its content. A link anywhere in a path is an error. Of the limits, only TreeBytes applies.
func Copy(ctx context.Context, source fs.FS, paths []string, limits Limits) (*Tree, error) {
	b := newBuilder(limits.orDefault().TreeBytes)
	for _, name := range paths {
		if ctx.Err() != nil {
			return nil, interrupted(context.Cause(ctx))
		}
		if b.tree.entries[name] != nil {
			continue
		}
		if err := b.copy(source, name); err != nil {
			return nil, userErrorf("%w", err)
		}
	}
	return b.tree, nil
}

func (b *builder) copy(source fs.FS, name string) error {
	reader := &sourcetree.Reader{Tree: source}
	kind, err := reader.Look(name)
	if err != nil {
		return err
	}
	if kind == sourcetree.KindFolder {
		return b.addFolder(name)
	}
	file, err := reader.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := fs.Lstat(source, name)
	if err != nil {
		return err
	}
	return b.add(name, fileMode(info.Mode()), info.Size(), file)
}
