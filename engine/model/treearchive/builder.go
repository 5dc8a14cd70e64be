package treearchive

import (
	"cmp"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// Limits bound an archive and its tree. A zero field takes its default.
type Limits struct {
	CompressedBytes int64 // of the archive; DefaultCompressedBytes
	UnpackedBytes   int64 // of the tar stream, including what lies outside the root; 512 MiB
	TreeBytes       int64 // of the memory that the tree holds (Tree.Size); DefaultTreeBytes
	Entries         int   // of the archive, including what lies outside the root; 100,000
}

// Defaults of Limits.
const (
	DefaultCompressedBytes = 64 << 20
	DefaultTreeBytes       = 64 << 20
)

const (
	maxPathBytes = 1024
	maxDepth     = 64
	// entryBytes is charged for each entry besides its path and content, so that empty entries cannot fill the memory.
	entryBytes = 192
)

func (l Limits) orDefault() Limits {
	return Limits{
		CompressedBytes: cmp.Or(l.CompressedBytes, DefaultCompressedBytes),
		UnpackedBytes:   cmp.Or(l.UnpackedBytes, 512<<20),
		TreeBytes:       cmp.Or(l.TreeBytes, DefaultTreeBytes),
		Entries:         cmp.Or(l.Entries, 100_000),
	}
}

// builder fills a tree up to a size.
type builder struct {
	tree     *Tree
	maxBytes int64
}

func newBuilder(maxBytes int64) *builder {
	return &builder{tree: &Tree{entries: map[string]*entry{".": {path: ".", mode: modeFolder}}}, maxBytes: maxBytes}
}

// add adds an entry with size bytes of content, and the folders above it. Only a folder may be added twice.
func (b *builder) add(name string, mode fs.FileMode, size int64, content io.Reader) error {
	if known, ok := b.tree.entries[name]; ok {
		if known.IsDir() && mode.IsDir() {
			return nil
		}
		return userErrorf("'%s' occurs twice, or is both a folder and something else", sourcetree.Shown(name))
	}
	if err := checkPath(name); err != nil {
		return err
	}
	if err := b.addFolder(path.Dir(name)); err != nil {
		return err
	}
	overhead := entryBytes + int64(len(name))
	if size > b.maxBytes-b.tree.size-overhead {
		return userErrorf("with '%s' the files take more than the %d bytes allowed; leave out what the config does not need", sourcetree.Shown(name), b.maxBytes)
	}
	// The name may be part of a much larger tar header, which the tree must not keep alive.
	e := &entry{path: strings.Clone(name), mode: mode, data: make([]byte, size)}
	if _, err := io.ReadFull(content, e.data); err != nil {
		return err
	}
	parent := b.tree.entries[path.Dir(name)]
	parent.children = append(parent.children, fs.FileInfoToDirEntry(e))
	b.tree.entries[e.path] = e
	b.tree.size += overhead + size
	return nil
}

func (b *builder) addFolder(name string) error {
	return b.add(name, modeFolder, 0, strings.NewReader(""))
}

func checkPath(name string) error {
	switch {
	case len(name) > maxPathBytes:
		return userErrorf("the path '%s' is longer than the %d bytes allowed", sourcetree.Shown(name), maxPathBytes)
	case strings.Count(name, "/") >= maxDepth:
		return userErrorf("the path '%s' is deeper than the %d levels allowed", sourcetree.Shown(name), maxDepth)
	case !fs.ValidPath(name) || strings.ContainsRune(name, 0):
		return userErrorf("'%s' is not a relative path in UTF-8", sourcetree.Shown(name))
	}
	return nil
}

// fileMode reduces permissions to the owner's execute bit.
func fileMode(mode fs.FileMode) fs.FileMode {
	if mode&0o100 != 0 {
		return modeExecutable
	}
	return modeFile
}

func userErrorf(format string, args ...any) error {
	return model.Errorf(model.ArtifactError, model.ClassUser, format, args...)
}
