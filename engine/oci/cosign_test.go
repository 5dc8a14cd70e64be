package oci

import (
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/oci/ocitest"
)

// sampleManifest is what the recorded signatures cover. If it changes, pushing again invalidates users' signatures.
const sampleManifest = "sha256:6b1a115a5d045633017ca319cbb7eafe2a1dc6d47024233ee0c30b4a7e48e7bf"

func recorded(t testing.TB, name string) []byte {
	data, err := os.ReadFile("testdata/" + name)
	must(t, err)
	return data
}

func keysOf(t testing.TB, files ...[]byte) *Keys {
	keys, err := ParseKeys(files...)
	must(t, err)
	return keys
}

// attach stores a recorded signature where those of a manifest are looked for.
func (f *fixture) attach(name, manifest string) {
	tag := name
	if name == "simple" {
		tag = strings.Replace(manifest, ":", "-", 1) + ".sig"
	}
	holder := strings.ReplaceAll(string(recorded(f.t, name+".manifest.json")), sampleManifest, manifest)
	must(f.t, f.PutBlob("app", recorded(f.t, name+".layer.json")))
	must(f.t, f.PutManifest("app", tag, []byte(holder)))
}

func TestSignaturesMadeByCosign(t *testing.T) {
	stranger := ocitest.Signer("stranger").PublicKey()
	trusted, wrong := keysOf(t, stranger, recorded(t, "cosign.pub")), keysOf(t, stranger)
	otherTree := Artifact{Data: sample.Data, Tree: []byte("other files")}
	for _, c := range []struct {
		reason, attached string
		artifact         Artifact
		keys             *Keys
		valid            bool
	}{
		{"simple signing", "simple", sample, trusted, true},
		{"a bundle beside an attestation", "attestation bundle", sample, trusted, true},
		{"unsigned", "", sample, trusted, false},
		{"an attestation is not a signature", "attestation", sample, trusted, false},
		{"another key", "simple bundle", sample, wrong, false},
		{"an empty set of keys trusts nobody", "simple bundle", sample, &Keys{}, false},
		{"signatures copied to another manifest", "simple bundle", otherTree, trusted, false},
	} {
		f := newFixture(t, ocitest.Options{})
		manifest := f.push("app:v1", c.artifact)
		for name := range strings.FieldsSeq(c.attached) {
			f.attach(name, manifest)
		}
		if err := f.pull("app:v1", PullOptions{Keys: c.keys}); !c.valid {
			wantError(t, c.reason, err, model.ClassTransient, ErrSignature.Error())
		} else if err != nil {
			t.Errorf("%s: %v", c.reason, err)
		}
	}
}

func TestBundleIsFoundWithoutTheReferrersAPI(t *testing.T) {
	f := newFixture(t, ocitest.Options{NoReferrersAPI: true})
	options := PullOptions{Keys: keysOf(t, recorded(t, "cosign.pub"))}
	wantError(t, "unsigned", f.pull("app:v1", options), model.ClassTransient, ErrSignature.Error())
	f.attach("bundle", f.manifest)
	f.attach("attestation", f.manifest)
	must(t, f.PutManifest("app", strings.Replace(f.manifest, ":", "-", 1), recorded(t, "referrers.json")))
	must(t, f.pull("app:v1", options))
}

func TestOutageIsNotReportedAsABadSignature(t *testing.T) {
	f, signer := newFixture(t, ocitest.Options{}), ocitest.Signer("release")
	must(t, f.Sign("app", f.manifest, signer))
	options := PullOptions{Keys: keysOf(t, signer.PublicKey())}
	f.Inject(".sig", always, ocitest.Status(http.StatusInternalServerError))
	wantError(t, "the signature is unavailable", f.pull("app:v1", options), model.ClassTransient, "failure of its own")
	f.Inject("/referrers/", always, ocitest.Status(http.StatusInternalServerError))
	must(t, f.pull("app:v1", options))
}

// FuzzParsers feeds the same bytes to everything that parses what a tenant or a registry wrote.
func FuzzParsers(f *testing.F) {
	for _, name := range []string{"cosign.pub", "simple.manifest.json", "simple.layer.json", "bundle.layer.json"} {
		f.Add(recorded(f, name))
	}
	f.Add([]byte(`{"auths":{"h":{"auth":"YTpi"}}}`))
	f.Add([]byte("oci://host:5000/team/app:v1@" + sampleManifest))
	unused := keysOf(f, ocitest.Signer("has signed nothing").PublicKey())
	f.Fuzz(func(t *testing.T, data []byte) {
		if unused.signedBundle(data, sampleManifest) || unused.signedPayload(data, string(data), sampleManifest) {
			t.Fatal("a forged signature passed")
		}
		for _, layer := range layersOf(data, mediaTypeSimpleSigning) {
			must(t, layer.Digest.Validate())
		}
		_, keysErr := ParseKeys(data)
		_, configErr := ParseDockerConfig(data)
		_, urlErr := NewRepository(string(data), Options{})
		for _, err := range []error{keysErr, configErr, urlErr} {
			if err != nil && model.ClassOf(err) != model.ClassUser {
				t.Fatalf("not a user error: %v", err)
			}
		}
	})
}
