package engine_test

import (
	"bytes"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/treearchive"
	"github.com/atlantide-org/atlantide-operator/providers/aws"
)

const readsFiles = `from atlantide.core import Stack
from atlantide.providers.aws import LambdaFunction, S3Folder
from atlantide.providers.local import SourceFile
with Stack("s", region="eu-north-1"):
    SourceFile("motd", path="./conf/motd")
    S3Folder("site", bucket="bucket", source_path="site/")
    LambdaFunction("f", function_name="f", role_arn="arn:aws:iam::111111111111:role/r", code_path="code")
    LambdaFunction("g", function_name="g", role_arn="arn:aws:iam::111111111111:role/r", s3_bucket="bucket", s3_key="k")
`

// shippedFiles returns the files that readsFiles reads, with changes; a nil file is removed.
func shippedFiles(changes fstest.MapFS) fstest.MapFS {
	files := fstest.MapFS{
		"conf/motd": {Data: []byte("hello")}, "site/a/index.html": {Data: []byte("<p>")}, "site/b": {},
		"code/run": {Data: []byte("#!"), Mode: 0o755},
	}
	maps.Copy(files, changes)
	maps.DeleteFunc(files, func(_ string, f *fstest.MapFile) bool { return f == nil })
	return files
}

func documentReading(t *testing.T, source fs.FS, config string) (*desk, *ir.Document) {
	t.Helper()
	d := newDesk(t)
	d.build(aws.New(nil))
	c, err := d.compileWith(source, config)
	if err != nil {
		t.Fatal(err)
	}
	return d, c.Document
}

func TestSelectFilesTakesOnlyWhatIsRead(t *testing.T) {
	source := shippedFiles(fstest.MapFS{"atlantide.db": {}, ".git/config": {}, "conf/other": {}, "code/x.pyc": {}, "link": {Mode: fs.ModeSymlink}})
	d, doc := documentReading(t, source, readsFiles)
	source["site/added-after-the-build"] = &fstest.MapFile{}
	tree, err := d.engine.SelectFiles(t.Context(), doc, source)
	if err != nil {
		t.Fatal(err)
	}
	if want := slices.Sorted(maps.Keys(shippedFiles(nil))); !slices.Equal(tree.Files(), want) {
		t.Errorf("selected %q, want %q", tree.Files(), want)
	}
	if tree, err := d.engine.SelectFiles(t.Context(), &ir.Document{}, source); tree != nil || err != nil {
		t.Errorf("nothing is read, but got %v, %v", tree, err)
	}
}

func TestSelectFilesRefuses(t *testing.T) {
	source := shippedFiles(fstest.MapFS{".git/config": {}, "link": {Data: []byte("conf/motd"), Mode: fs.ModeSymlink}})
	for _, c := range []struct{ reason, path, want string }{
		{"the repository's own files", ".git/config", "never shipped"},
		{"a path of the build machine", "/conf/motd", "absolute"},
		{"a path outside", "../motd", "outside"},
		{"a link", "link", "is a link"},
		{"a fingerprint given by hand binds nothing unless it is right", "conf/motd", "does not match checksum"},
	} {
		d, doc := documentReading(t, source, strings.Replace(readsFiles, `"./conf/motd"`, `"`+c.path+`", checksum="0"*64`, 1))
		if _, err := d.engine.SelectFiles(t.Context(), doc, source); model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", c.reason, err)
		}
	}
}

func TestUnpackFilesBindsTheTreeToTheDocument(t *testing.T) {
	d, doc := documentReading(t, shippedFiles(nil), readsFiles)
	for _, c := range []struct {
		reason  string
		changes fstest.MapFS
		want    string // "" = accepted
	}{
		{"the files of the build", nil, ""},
		{"another text", fstest.MapFS{"conf/motd": {}}, "does not match checksum"},
		{"a missing text", fstest.MapFS{"conf/motd": nil}, "missing"},
		{"another object", fstest.MapFS{"site/a/index.html": {}}, "does not match manifest"},
		{"a missing object", fstest.MapFS{"site/b": nil}, "does not match manifest"},
		{"an added object", fstest.MapFS{"site/c": {}}, "no resource"},
		{"added code", fstest.MapFS{"code/evil": {}}, "does not match code_sha256"},
		{"a lost execute bit", fstest.MapFS{"code/run": {Data: []byte("#!")}}, "does not match code_sha256"},
		{"a cache, which no fingerprint covers", fstest.MapFS{"code/evil.pyc": {}}, "no resource"},
	} {
		files := shippedFiles(c.changes)
		var archive bytes.Buffer
		tree, err := treearchive.Copy(t.Context(), files, slices.Collect(maps.Keys(files)), treearchive.Limits{})
		if err != nil || tree.Write(&archive) != nil {
			t.Fatal("cannot pack:", err)
		}
		_, err = d.engine.UnpackFiles(t.Context(), doc, archive.Bytes())
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", c.reason, err)
		}
	}
	if _, err := d.engine.UnpackFiles(t.Context(), doc, nil); err == nil || !strings.Contains(err.Error(), "s:local.SourceFile:motd") {
		t.Errorf("no tree: %v", err)
	}
}
