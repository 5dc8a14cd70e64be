package source

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/fstest"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

const ownFolder = "/externalartifact/team/infra/"

func sourceOn(t testing.TB, server string) fluxSource {
	flux := NewFlux(nil, nil, FluxOptions{Servers: []string{server}})
	flux.backoff.Duration = 0
	from, err := flux.source("team", &v1alpha1.FluxSource{
		FluxReference: v1alpha1.FluxReference{Kind: "ExternalArtifact", Name: "infra"}, Path: "infra", Entrypoint: "main.py",
	})
	if err != nil {
		t.Fatal(err)
	}
	return from.(fluxSource)
}

// served publishes an archive. Its server gives the answers in turn, and then the archive.
func served(t testing.TB, archive []byte, answers ...http.HandlerFunc) (fluxSource, fluxArtifact) {
	var requests atomic.Int64
	answers = append(answers, sends(archive))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answers[min(int(requests.Add(1)), len(answers))-1](w, r)
	}))
	t.Cleanup(server.Close)
	return sourceOn(t, server.URL), fluxArtifact{URL: server.URL + ownFolder + "a.tar.gz", Digest: fmt.Sprintf("sha256:%x", sha256.Sum256(archive))}
}

func sends(body []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(body) }
}

// tarball packs files and then a last header, if given, without its content.
func tarball(t testing.TB, files fstest.MapFS, last ...*tar.Header) []byte {
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	w := tar.NewWriter(zipped)
	err := errors.Join(w.AddFS(files), w.Flush())
	for _, header := range last {
		err = errors.Join(err, w.WriteHeader(header))
	}
	if err := errors.Join(err, zipped.Close()); err != nil {
		t.Fatal(err)
	}
	return archive.Bytes()
}

func withMain(text string) fstest.MapFS { return fstest.MapFS{"infra/main.py": {Data: []byte(text)}} }

func unlimited(int64) error { return nil }

func TestFluxDownload(t *testing.T) {
	good := tarball(t, withMain("x = 1"))
	status := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/elsewhere", code) }
	}
	half := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", strconv.Itoa(len(good)))
		_, _ = w.Write(good[:len(good)/2])
	}
	always := func(h http.HandlerFunc) []http.HandlerFunc { return []http.HandlerFunc{h, h, h, h} }
	for _, c := range []struct {
		reason  string
		answers []http.HandlerFunc
		want    string
	}{
		{"passing faults are retried", []http.HandlerFunc{status(429), status(500), half}, ""},
		{"retries end", always(status(404)), "status 404"},
		{"a redirect could lead anywhere", always(status(302)), "status 302"},
		{"half a body", always(half), "unexpected EOF"},
		{"a tampered archive", always(sends(tarball(t, withMain("x = 2")))), "does not have the digest"},
		{"unverified content is not quoted", always(sends(tarball(t, nil, &tar.Header{Name: "../secret"}))), "does not have the digest"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			from, artifact := served(t, good, c.answers...)
			files, err := from.load(t.Context(), artifact, unlimited)
			if c.want == "" {
				if err != nil || files.Text != "x = 1" {
					t.Errorf("got %v, %v", files, err)
				}
			} else if !errors.Is(err, ErrUnavailable) || model.ClassOf(err) != model.ClassTransient || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want a transient error with %q", err, c.want)
			}
		})
	}
}

func TestFluxDownloadEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	from, artifact := served(t, nil, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})
	if _, err := from.load(ctx, artifact, unlimited); !errors.Is(err, ErrUnavailable) {
		t.Errorf("got %v", err)
	}
}

func TestFluxRefusesArchive(t *testing.T) {
	for _, c := range []struct {
		reason  string
		archive []byte
		want    string
	}{
		{"no archive", []byte("<html></html>"), "not a valid tar.gz"},
		{"too large a download", make([]byte, maxArchiveBytes+1), "bytes allowed"},
		{"a bomb", tarball(t, nil, &tar.Header{Name: "infra/bomb", Size: 1 << 32}), "bytes allowed"},
		{"a zip slip", tarball(t, withMain(""), &tar.Header{Name: "infra/../../x"}), "leads out"},
		{"path is missing", tarball(t, fstest.MapFS{"main.py": {}}), "no folder 'infra' at revision"},
		{"the entrypoint is missing", tarball(t, fstest.MapFS{"infra/other.py": {}}), "no regular file 'infra/main.py'"},
		{"the entrypoint is a link", tarball(t, fstest.MapFS{"infra/main.py": {Mode: fs.ModeSymlink, Data: []byte("/etc/passwd")}}), "no regular file"},
		{"the entrypoint is binary", tarball(t, withMain("\xff")), "not valid UTF-8"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			from, artifact := served(t, c.archive)
			_, err := from.load(t.Context(), artifact, unlimited)
			if _, ok := errors.AsType[InvalidError](err); !ok || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want an InvalidError with %q", err, c.want)
			}
		})
	}
}

func TestFluxDigestAlgorithms(t *testing.T) {
	archive := tarball(t, withMain(""))
	from, artifact := served(t, archive)
	for digest, accepted := range map[string]bool{
		fmt.Sprintf("sha384:%x", sha512.Sum384(archive)): true, fmt.Sprintf("sha512:%x", sha512.Sum512(archive)): true,
		"": false, "sha256:": false, "md5:00": false,
	} {
		artifact.Digest = digest
		if _, err := from.load(t.Context(), artifact, unlimited); (err == nil) != accepted {
			t.Errorf("digest %q: %v", digest, err)
		}
	}
}

func TestFluxDownloadsNothingWithoutMemory(t *testing.T) {
	from, artifact := served(t, nil, func(http.ResponseWriter, *http.Request) { t.Error("a request was sent") })
	full := errors.New("no memory")
	if _, err := from.load(t.Context(), artifact, func(int64) error { return full }); !errors.Is(err, full) {
		t.Errorf("got %v", err)
	}
}

// An accepted URL names a file in the object's own folder on the allowed server.
func FuzzFluxURL(f *testing.F) {
	const server = "http://flux.test"
	from := sourceOn(f, server)
	if err := from.checkURL(server + ownFolder + "sha256:ab.tar.gz"); err != nil {
		f.Fatal(err)
	}
	for _, host := range []string{"http://169.254.169.254", server + ".evil", server + "@evil", server + ":8080", "file://"} {
		f.Add(host + ownFolder + "a")
	}
	for _, name := range []string{"a", "", "..", "a/../../../other/infra/a", "a%2f..%2f..%2fb", "a?x=1", "a\n"} {
		f.Add(server + ownFolder + name)
	}
	f.Add(server + "/externalartifact/other/infra/a")
	f.Fuzz(func(t *testing.T, text string) {
		if from.checkURL(text) != nil {
			return
		}
		u, err := url.Parse(text)
		if err != nil || u.Scheme+"://"+u.Host != server || u.RawQuery != "" || path.Dir(path.Clean(u.Path))+"/" != ownFolder {
			t.Errorf("%q is accepted", text)
		}
	})
}

// BenchmarkFluxLoad downloads, verifies and unpacks 2,000 files of 10 KiB of random text.
func BenchmarkFluxLoad(b *testing.B) {
	files := withMain("")
	for i := range 2000 {
		var text []byte
		for len(text) < 10<<10 {
			text = append(text, rand.Text()...)
		}
		files[fmt.Sprintf("infra/%d/%d.txt", i%40, i)] = &fstest.MapFile{Data: text[:10<<10]}
	}
	from, artifact := served(b, tarball(b, files))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := from.load(b.Context(), artifact, unlimited); err != nil {
			b.Fatal(err)
		}
	}
}
