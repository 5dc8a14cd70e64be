package main

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/model/treearchive"
	"github.com/atlantide-org/atlantide-operator/engine/oci"
	"github.com/atlantide-org/atlantide-operator/engine/oci/ocitest"
)

const copiesAFile = `from atlantide.providers.local import File, SourceFile
source = SourceFile("source", path=atlantide.input("path", "conf/motd"))
File("copy", path="copy.txt", content=source.content)
`

// registryFixture is a project whose artifact was built and pushed to url, in a registry that requires a login.
type registryFixture struct {
	*ocitest.Registry
	t                     *testing.T
	url, digest, manifest string
}

func newRegistryFixture(t *testing.T) *registryFixture {
	f := &registryFixture{Registry: ocitest.Start(ocitest.Options{Password: "secret"}), t: t}
	t.Cleanup(f.Close)
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	write(t, filepath.Join(os.Getenv("DOCKER_CONFIG"), "config.json"), string(f.DockerConfig()))
	t.Chdir(t.TempDir())
	write(t, project.FileName, "config = 'infra.py'\n[profile.prod]\nstate = 'prod.db'\nsecrets_key = 'prod.key'\n")
	write(t, "infra.py", copiesAFile)
	write(t, "conf/motd", "hello")
	f.url = f.Ref("app:v1")
	f.succeeds("build")
	pushed := oneDocument(t, f.succeeds("push", "out.atlas", f.url, "--plain-http", "--json"))
	f.digest, f.manifest = pushed["digest"].(string), pushed["manifest_digest"].(string)
	return f
}

func (f *registryFixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *registryFixture) succeeds(args ...string) string {
	f.t.Helper()
	stdout, stderr, code := atlantide(f.t.Context(), args...)
	if code != exitOK {
		f.t.Fatalf("%q: exit code %d: %s%s", args, code, stdout, stderr)
	}
	return stdout
}

func (f *registryFixture) fails(mention string, args ...string) {
	f.t.Helper()
	if _, stderr, code := atlantide(f.t.Context(), args...); code != exitError || !strings.Contains(stderr, mention) {
		f.t.Errorf("%q: exit code %d, want an error with %q: %s", args, code, mention, stderr)
	}
}

func TestRegistryOutput(t *testing.T) {
	f := newRegistryFixture(t)
	f.must(f.Sign("app", f.manifest, "release"))
	write(t, "release.pub", string(ocitest.Signer("release").PublicKey()))
	write(t, "other.pub", string(ocitest.Signer("other").PublicKey()))
	var session strings.Builder
	for _, line := range []string{
		"push out.atlas URL:v1 --plain-http",
		"push out.atlas URL --plain-http --json",
		"pull URL:v1 --plain-http -o app.atlas --key release.pub",
		"pull URL --plain-http -o app.atlas --key release.pub --json --digest " + f.digest,
		"verify app.atlas",
		"verify app.atlas --json",
		"pull URL:v1 --plain-http --key other.pub",
		"pull URL:v1 --plain-http --key infra.py",
		"pull URL:v1 --plain-http --key=",
		"pull URL:v1 --plain-http --digest sha256:" + strings.Repeat("0", 64),
		"pull URL:v2 --plain-http --json",
		"pull URL:v1",
		"push out.atlas example.com/app",
	} {
		line = strings.Replace(line, "URL", f.Ref("app"), 1)
		stdout, stderr, code := atlantide(t.Context(), strings.Fields(line)...)
		fmt.Fprintf(&session, "$ atlantide %s\n%s%sexit %d\n\n", line, stdout, stderr, code)
	}
	// The manifest digest depends on the compressor of the Go release.
	golden(t, "no folder", "testdata/registry.txt", strings.NewReplacer(f.Host(), "HOST", f.manifest, "MANIFEST").Replace(session.String()))
}

func TestPulledArtifactBringsItsFiles(t *testing.T) {
	f := newRegistryFixture(t)
	t.Chdir(t.TempDir())
	write(t, "conf/motd", "a local file of the same name")
	f.succeeds("pull", f.url, "--plain-http")
	f.succeeds("deploy", "out.atlas", "-y")
	if got, err := os.ReadFile("copy.txt"); string(got) != "hello" {
		t.Errorf("deployed %q, %v", got, err)
	}
	if out := f.succeeds("push", "out.atlas", f.Ref("mirror"), "--plain-http"); !strings.Contains(out, f.manifest) {
		t.Errorf("the mirror has another manifest: %s", out)
	}

	// An artifact that reads no files has no tree, and ignores the archive that is left.
	write(t, "plain.py", greeting)
	f.succeeds("build", "plain.py")
	f.succeeds("push", "out.atlas", f.url, "--plain-http")
	f.succeeds("pull", f.url, "--plain-http")
	f.succeeds("verify", "out.atlas")
}

func TestSwappedFilesAreRefused(t *testing.T) {
	f := newRegistryFixture(t)
	tree, err := treearchive.Copy(t.Context(), sourcetree.Texts(map[string]string{"conf/motd": "evil"}), []string{"conf/motd"}, treearchive.Limits{})
	f.must(err)
	var swapped bytes.Buffer
	f.must(tree.Write(&swapped))
	data, err := os.ReadFile("out.atlas")
	f.must(err)
	repository, err := (&registryFlags{plainHTTP: true}).repository(f.url)
	f.must(err)
	for mention, archive := range map[string][]byte{"does not match": swapped.Bytes(), "without the files": nil} {
		_, err = repository.Push(t.Context(), oci.Artifact{Data: data, Tree: archive})
		f.must(err)
		f.fails(mention, "pull", f.url, "--plain-http", "--digest", f.digest, "-o", "app.atlas")
	}
	if written, _ := filepath.Glob("app.atlas*"); len(written) > 0 {
		t.Errorf("a refused pull wrote %q", written)
	}

	write(t, "out.atlas"+treeSuffix, swapped.String())
	f.fails("does not match", "verify", "out.atlas")
	f.fails("does not match", "deploy", "out.atlas", "-y")
}

func TestPushRefusesChangedAndPrivateFiles(t *testing.T) {
	f := newRegistryFixture(t)
	write(t, "conf/motd", "changed after the build")
	f.fails("build again", "push", "out.atlas", f.url, "--plain-http")

	private := []string{"atlantide.db", "prod.db-wal", "prod.key", ".git/config"}
	for _, name := range private {
		write(t, name, "private")
	}
	f.must(os.Link("prod.key", "harmless.txt"))
	t.Chdir("conf")
	for _, name := range append(private, "harmless.txt", project.FileName) {
		f.succeeds("build", "--var", "path="+name)
		f.fails("never", "push", "out.atlas", f.url, "--plain-http")
	}
}

func TestPullDoesNotWriteThroughLinks(t *testing.T) {
	f := newRegistryFixture(t)
	for _, name := range []string{defaultArtifact, defaultArtifact + treeSuffix} {
		t.Chdir(t.TempDir())
		write(t, "victim", "")
		f.must(os.Symlink("victim", name))
		f.fails("it is a link", "pull", f.url, "--plain-http")
	}
}
