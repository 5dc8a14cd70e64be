package treearchive

import (
	"archive/tar"
	"bytes"
	"io/fs"
	"testing"
	"testing/fstest"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func written(t testing.TB, tree *Tree) []byte {
	var out bytes.Buffer
	must(t, tree.Write(&out))
	return out.Bytes()
}

func TestArchiveAndDigestDependOnContentAlone(t *testing.T) {
	b := file("d/b", "2")
	base := read(t, archiveOf(t, file("a", "1"), b), Options{})
	for _, c := range []struct {
		reason string
		items  []item
		same   bool
	}{
		{"order, spelling and listed folders", []item{folder("d"), b, file("./a", "1")}, true},
		{"other permissions", []item{{tar.TypeReg, "a", "1", 0o4677}, b}, true},
		{"the execute bit", []item{{tar.TypeReg, "a", "1", 0o700}, b}, false},
		{"content", []item{file("a", "2"), b}, false},
		{"the border between name and content", []item{file("a1", ""), b}, false},
		{"a link in place of a file", []item{link("a", "1"), b}, false},
	} {
		tree := read(t, archiveOf(t, c.items...), Options{})
		if (tree.Digest() == base.Digest()) != c.same || bytes.Equal(written(t, tree), written(t, base)) != c.same {
			t.Errorf("%s: want same = %v", c.reason, c.same)
		}
	}
}

func TestCopy(t *testing.T) {
	source := fstest.MapFS{"d/run": {Data: []byte("x"), Mode: 0o700}, "e/other": {}, "l": {Data: []byte("d"), Mode: fs.ModeSymlink}}
	tree, err := Copy(t.Context(), source, []string{"d/run", "e", "d/run"}, Limits{})
	must(t, err)
	if want := read(t, archiveOf(t, item{tar.TypeReg, "d/run", "x", 0o755}, folder("e")), Options{}); tree.Digest() != want.Digest() {
		t.Errorf("copied %q", tree.paths())
	}
	for _, name := range []string{"l", "l/run", "missing", "../d", "/d/run"} {
		if _, err := Copy(t.Context(), source, []string{name}, Limits{}); model.ClassOf(err) != model.ClassUser {
			t.Errorf("%s: %v", name, err)
		}
	}
}
