package oci

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/oci/ocitest"
)

var sample = Artifact{Data: []byte(`{"an":"artifact"}`), Tree: []byte("its files")}

const always = 1000

// fixture is a registry that holds sample as app:v1.
type fixture struct {
	*ocitest.Registry
	t        *testing.T
	options  Options
	manifest string
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFixture(t *testing.T, options ocitest.Options) *fixture {
	f := &fixture{Registry: ocitest.Start(options), t: t}
	t.Cleanup(f.Close)
	login, err := ParseDockerConfig(f.DockerConfig())
	must(t, err)
	f.options = Options{Credentials: login, PlainHTTP: !options.TLS, AllowLoopback: true, MaxRetryWait: time.Nanosecond, RootCAs: x509.NewCertPool()}
	if options.TLS {
		f.options.RootCAs.AddCert(f.Certificate())
	}
	f.manifest = f.push("app:v1", sample)
	return f
}

func (f *fixture) repository(name string) *Repository {
	r, err := NewRepository(f.Ref(name), f.options)
	must(f.t, err)
	return r
}

func (f *fixture) push(name string, a Artifact) string {
	f.t.Helper()
	manifest, err := f.repository(name).Push(f.t.Context(), a)
	must(f.t, err)
	return manifest
}

func (f *fixture) pull(name string, options PullOptions) error {
	_, err := f.repository(name).Pull(f.t.Context(), options)
	return err
}

// wantError also checks that neither the error nor a cause repeats what a server said.
func wantError(t *testing.T, reason string, err error, class model.Class, text string) {
	t.Helper()
	if err == nil || model.ClassOf(err) != class || !strings.Contains(err.Error(), text) {
		t.Errorf("%s: got %v (%v), want %q (%v)", reason, err, model.ClassOf(err), text, class)
	}
	for ; err != nil; err = errors.Unwrap(err) {
		if strings.Contains(err.Error(), ocitest.Canary) {
			t.Errorf("%s: leaked: %v", reason, err)
		}
	}
}

func TestPullReturnsWhatWasPushed(t *testing.T) {
	f := newFixture(t, ocitest.Options{TLS: true, Password: "secret"})
	lone := Artifact{Data: []byte("no tree")}
	loneManifest := f.push("app:v1", lone)
	for _, c := range []struct {
		reason, name, digest string
		want                 Pulled
	}{
		{"by tag", "app:v1", "", Pulled{lone, loneManifest}},
		{"by digest, after its tag moved", "app", sample.Digest(), Pulled{sample, f.manifest}},
		{"by manifest digest", "app@" + f.manifest, sample.Digest(), Pulled{sample, f.manifest}},
	} {
		got, err := f.repository(c.name).Pull(t.Context(), PullOptions{Digest: c.digest})
		must(t, err)
		if diff := cmp.Diff(&c.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.reason, diff)
		}
	}
}

func TestPush(t *testing.T) {
	f := newFixture(t, ocitest.Options{})
	f.Inject("PUT", always, ocitest.Status(http.StatusBadRequest))
	if again := f.push("app:v1", sample); again != f.manifest {
		t.Errorf("pushing again gave %s, not %s", again, f.manifest)
	}
	f.Inject("PUT", maxRetries, ocitest.Status(http.StatusInternalServerError))
	f.push("app:v2", Artifact{Data: []byte("sent several times")})
	must(t, f.pull("app:v2", PullOptions{}))

	_, err := f.repository("app@"+f.manifest).Push(t.Context(), sample)
	wantError(t, "a digest as the target", err, model.ClassUser, "name a tag")
}

func TestPullRefuses(t *testing.T) {
	f := newFixture(t, ocitest.Options{})
	other := Artifact{Data: []byte("other")}
	twice := sample.manifest()
	twice.Layers = append(twice.Layers, other.manifest().Layers...)
	for tag, manifest := range map[string]any{
		"twice": twice, "text": ocitest.Canary, "huge": strings.Repeat("x", maxMetadataBytes),
		digestTag(other.manifest().Layers[0].Digest): sample.manifest(),
	} {
		data, err := json.Marshal(manifest)
		must(t, err)
		must(t, f.PutManifest("app", tag, data))
	}
	for _, c := range []struct {
		reason, name string
		options      PullOptions
		want         string
	}{
		{"a tag of another artifact", "app:v1", PullOptions{Digest: other.Digest()}, "digest mismatch"},
		{"a swapped digest tag", "app", PullOptions{Digest: other.Digest()}, "digest mismatch"},
		{"there is no implied latest", "app", PullOptions{}, "add a tag"},
		{"a malformed digest", "app", PullOptions{Digest: "../x"}, "64 lower-case"},
		{"two artifacts", "app:twice", PullOptions{}, "one layer"},
		{"not a manifest", "app:text", PullOptions{}, "one layer"},
		{"a large manifest", "app:huge", PullOptions{}, "manifest is larger"},
		{"a large artifact", "app:v1", PullOptions{MaxDataBytes: 3}, "artifact is larger"},
		{"a large tree", "app:v1", PullOptions{MaxTreeBytes: 3}, "tree is larger"},
	} {
		wantError(t, c.reason, f.pull(c.name, c.options), model.ClassUser, c.want)
	}
}

func TestPullExplainsTheTwoDigests(t *testing.T) {
	f := newFixture(t, ocitest.Options{})
	mistaken := PullOptions{Digest: f.manifest}
	wantError(t, "with a tag", f.pull("app:v1", mistaken), model.ClassUser, "give the artifact's digest, "+sample.Digest())
	wantError(t, "without one", f.pull("app", mistaken), model.ClassTransient, "not the manifest's")
}

func TestPullUnderFaults(t *testing.T) {
	f := newFixture(t, ocitest.Options{})
	for _, c := range []struct {
		reason  string
		fault   ocitest.Fault
		retried bool
		class   model.Class
		want    string
	}{
		{"429", ocitest.Status(429), true, model.ClassTransient, "rate"},
		{"500", ocitest.Status(500), true, model.ClassTransient, "failure of its own"},
		{"half a body", ocitest.HalfBody(), true, model.ClassTransient, "breaking off"},
		{"a flipped bit", ocitest.Tamper(), false, model.ClassTransient, "digest mismatch"},
		{"404", ocitest.Status(404), false, model.ClassTransient, "not found"},
		{"403", ocitest.Status(403), false, model.ClassUser, "access denied"},
		{"400", ocitest.Status(400), false, model.ClassUser, "rejects"},
	} {
		for _, part := range []string{f.manifest, sample.Digest(), sample.manifest().Layers[1].Digest.String()} {
			f.Inject(part, maxRetries+1, c.fault)
			wantError(t, c.reason, f.pull("app:v1", PullOptions{}), c.class, c.want)
			f.Inject(part, maxRetries, c.fault)
			if err := f.pull("app:v1", PullOptions{}); (err == nil) != c.retried {
				t.Errorf("%s that passes: %v", c.reason, err)
			}
		}
	}
}

func TestSilentRegistryTimesOut(t *testing.T) {
	f := newFixture(t, ocitest.Options{})
	f.Inject("", always, func(_ http.ResponseWriter, req *http.Request, _ http.Handler) { <-req.Context().Done() })
	f.options.Timeout = 10 * time.Millisecond
	if err := f.pull("app:v1", PullOptions{}); !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}
}

func TestMalformedURLs(t *testing.T) {
	for _, url := range []string{"", "host/app", "https://host/app", "oci://host", "oci://host/../admin", "oci://host/app?x=1",
		"oci://host/app:v1/../../x", "oci://host?/app", fmt.Sprintf("oci://me:%s@host/app", ocitest.Canary)} {
		_, err := NewRepository(url, Options{})
		wantError(t, url, err, model.ClassUser, "not valid")
	}
}
