package treearchive

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"testing/iotest"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// item is an entry of a test archive; text is a file's content or a link's target.
type item struct {
	kind       byte
	name, text string
	mode       int64
}

func file(name, text string) item   { return item{tar.TypeReg, name, text, 0o600} }
func link(name, target string) item { return item{tar.TypeSymlink, name, target, 0o777} }
func folder(name string) item       { return item{tar.TypeDir, name, "", 0o700} }

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func tarOf(t testing.TB, items ...item) []byte {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, i := range items {
		header := &tar.Header{Typeflag: i.kind, Name: i.name, Mode: i.mode, Linkname: i.text}
		if i.kind == tar.TypeReg {
			header.Linkname, header.Size = "", int64(len(i.text))
		}
		must(t, w.WriteHeader(header))
		_, err := io.WriteString(w, i.text[:header.Size])
		must(t, err)
	}
	must(t, w.Close())
	return out.Bytes()
}

func zipped(t testing.TB, data []byte) []byte {
	var out bytes.Buffer
	w, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	must(t, err)
	_, err = w.Write(data)
	must(t, errors.Join(err, w.Close()))
	return out.Bytes()
}

func archiveOf(t testing.TB, items ...item) []byte { return zipped(t, tarOf(t, items...)) }

func read(t testing.TB, archive []byte, options Options) *Tree {
	t.Helper()
	tree, err := Read(t.Context(), bytes.NewReader(archive), options)
	must(t, err)
	return tree
}

func TestTreeIsAFileSystem(t *testing.T) {
	tree := read(t, archiveOf(t, item{kind: tar.TypeXGlobalHeader, name: "pax_global_header"},
		folder("./"), file("./b/c/é", "one"), file("a", ""), folder("b/"), folder("empty/")), Options{})
	must(t, fstest.TestFS(tree, "a", "b/c/é", "empty"))
}

func TestOnlyTheRootIsKept(t *testing.T) {
	archive := archiveOf(t, file("infra/main.py", "x"), file("infra2/big", strings.Repeat("x", 4096)), file("\xff", ""), link("l", "/"))
	tree := read(t, archive, Options{Root: "./infra/", Limits: Limits{TreeBytes: 1024}})
	if got := tree.Files(); !slices.Equal(got, []string{"main.py"}) {
		t.Errorf("files: %q", got)
	}
}

func TestLinksAreNeverFollowed(t *testing.T) {
	tree := read(t, archiveOf(t, file("d/a", "text"), link("soft", "d/a"), link("dir", "d"), item{tar.TypeLink, "hard", "d/a", 0}), Options{})
	reader := &sourcetree.Reader{Tree: tree}
	for _, name := range []string{"soft", "dir/a", "hard"} {
		if _, err := tree.Open(name); err == nil {
			t.Errorf("%s was opened", name)
		}
		if _, err := reader.Text(t.Context(), name); err == nil || !strings.Contains(err.Error(), "is a link") {
			t.Errorf("%s: %v", name, err)
		}
	}
	if target, err := fs.ReadLink(tree, "soft"); target != "d/a" {
		t.Errorf("target %q: %v", target, err)
	}
	_, err := reader.Open("d/a")
	must(t, err)
}

func TestReadRefuses(t *testing.T) {
	good, zeros := archiveOf(t, file("d/a", "text")), strings.Repeat("\x00", 1<<20)
	wrongChecksum := slices.Clone(good)
	wrongChecksum[len(good)-5] ^= 1
	var huge bytes.Buffer
	must(t, tar.NewWriter(&huge).WriteHeader(&tar.Header{Name: "a", Size: 1<<63 - 1}))
	for _, c := range []struct {
		reason  string
		archive []byte
		options Options
		want    string
	}{
		{"a parent path", archiveOf(t, file("../a", "")), Options{}, "leads out"},
		{"a detour into the root", archiveOf(t, file("x/../d/a", "")), Options{Root: "d"}, "leads out"},
		{"an absolute path", archiveOf(t, file("/etc/passwd", "")), Options{}, "leads out"},
		{"a file written through a link", archiveOf(t, link("l", "/etc"), file("l/passwd", "")), Options{}, "both a folder"},
		{"a link over a folder", archiveOf(t, file("l/a", ""), link("l", "/")), Options{}, "both a folder"},
		{"two spellings of one file", archiveOf(t, file("a", "1"), file(".//a", "2")), Options{}, "twice"},
		{"a device", archiveOf(t, item{kind: tar.TypeChar, name: "null"}), Options{}, "device"},
		{"a pipe", archiveOf(t, item{kind: tar.TypeFifo, name: "p"}), Options{}, "pipe"},
		{"a long path", archiveOf(t, file(strings.Repeat("a", maxPathBytes+1), "")), Options{}, "longer"},
		{"a deep path", archiveOf(t, file(strings.Repeat("a/", maxDepth)+"a", "")), Options{}, "deeper"},
		{"a name that is not UTF-8", archiveOf(t, file("\xff", "")), Options{}, "UTF-8"},
		{"a size is refused before it is allocated", zipped(t, huge.Bytes()), Options{}, "files take more"},
		{"implied folders take memory", archiveOf(t, file(strings.Repeat("a/", 50)+"a", "")), Options{Limits: Limits{TreeBytes: 4096}}, "files take more"},
		{"a bomb outside the root", archiveOf(t, file("bomb", zeros)), Options{Root: "d", Limits: Limits{UnpackedBytes: 4096}}, "unpacked archive has more"},
		{"a bomb after the last entry", slices.Concat(good, zipped(t, []byte(zeros))), Options{Limits: Limits{UnpackedBytes: 4096}}, "unpacked archive has more"},
		{"one byte too many", good, Options{Limits: Limits{CompressedBytes: int64(len(good) - 1)}}, "the archive has more"},
		{"one entry too many", archiveOf(t, folder("a"), folder("a")), Options{Limits: Limits{Entries: 1}}, "entries"},
		{"half an archive", good[:len(good)/2], Options{}, "not a valid"},
		{"a wrong checksum", wrongChecksum, Options{}, "checksum"},
		{"no bytes", nil, Options{}, "not a valid"},
		{"a root outside", good, Options{Root: "d/../.."}, "leads out"},
		{"a missing root", good, Options{Root: "e"}, "no folder 'e'"},
		{"a root that is a link", archiveOf(t, link("d", "e")), Options{Root: "d"}, "not a folder"},
	} {
		_, err := Read(t.Context(), bytes.NewReader(c.archive), c.options)
		if model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want a user error with %q", c.reason, err, c.want)
		}
	}
}

func TestInterruptionsAreTransient(t *testing.T) {
	archive := archiveOf(t, file("a", "text"))
	for n := range archive {
		broken := io.MultiReader(bytes.NewReader(archive[:n]), iotest.ErrReader(io.ErrUnexpectedEOF))
		if _, err := Read(t.Context(), broken, Options{}); model.ClassOf(err) != model.ClassTransient {
			t.Errorf("broken after %d bytes: %v", n, err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Read(ctx, bytes.NewReader(archive), Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
}

// FuzzRead mutates the tar stream, because gzip's checksum would reject nearly every mutation of the archive.
func FuzzRead(f *testing.F) {
	f.Add(tarOf(f, file("d/é", "text"), link("d/l", "../x"), folder("e/")), "d")
	f.Add(tarOf(f, file("../a", ""), file("/b", "")), "")
	f.Add(tarOf(f, link("l", "/"), file("l/a", "")), ".")
	f.Fuzz(func(t *testing.T, stream []byte, root string) {
		limits := Limits{TreeBytes: 1 << 16}
		tree, err := Read(t.Context(), bytes.NewReader(zipped(t, stream)), Options{Root: root, Limits: limits})
		if err != nil {
			if model.ClassOf(err) != model.ClassUser {
				t.Fatalf("not a user error: %v", err)
			}
			return
		}
		if tree.Size() > limits.TreeBytes || slices.ContainsFunc(tree.paths(), func(p string) bool { return !fs.ValidPath(p) }) {
			t.Fatalf("%d bytes in %q", tree.Size(), tree.paths())
		}
		if read(t, written(t, tree), Options{}).Digest() != tree.Digest() {
			t.Fatal("the tree changed on its way through an archive")
		}
	})
}

// largeArchive has 2,000 files of 10 KiB that compress to about half.
func largeArchive(t testing.TB) []byte {
	random, half := rand.NewChaCha8([32]byte{}), make([]byte, 5<<10)
	var items []item
	for i := range 2000 {
		_, _ = random.Read(half)
		items = append(items, file(fmt.Sprintf("%d/%d", i/50, i), fmt.Sprintf("%x", half)))
	}
	return archiveOf(t, items...)
}

func TestReadAllocatesLittleMoreThanTheFiles(t *testing.T) {
	archive := largeArchive(t)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	read(t, archive, Options{})
	runtime.ReadMemStats(&after)
	if got := after.TotalAlloc - before.TotalAlloc; got > 32<<20 {
		t.Errorf("20 MiB of files allocated %d bytes", got)
	}
}

// BenchmarkRead has a target of 1 s and 64 MiB.
func BenchmarkRead(b *testing.B) {
	archive := largeArchive(b)
	b.ReportAllocs()
	for b.Loop() {
		read(b, archive, Options{}).Digest()
	}
}
