package v1alpha1_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

func TestArtifactSchema(t *testing.T) {
	c, err := client.New(devenv.Cluster(t).RESTConfig, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	const (
		pulled = "oci: {url: 'oci://example.com/a'}, "
		data   = "dataRef: {kind: Secret, name: a, key: k}, "
		built  = "build: {configMapRef: {name: c, entrypoint: a}, inputs: {a: {b: 1}}}, "
		cosign = "verify: {provider: Cosign, secretRef: {name: k}}"
	)
	digest := "digest: 'sha256:" + strings.Repeat("0", 64) + "', "
	for _, tc := range []struct{ reason, spec, patch, want string }{
		{reason: "a label may change", spec: built, patch: `{"metadata":{"labels":{"a":"b"}}}`},
		{reason: "the check of the signature is removed", spec: digest + pulled + cosign, patch: `{"spec":{"verify":null}}`, want: "immutable"},
		{reason: "an input, which has no schema, is changed", spec: built, patch: `{"spec":{"build":{"inputs":{"a":{"b":2}}}}}`, want: "immutable"},
		{reason: "no origin", spec: digest, want: "exactly one of oci"},
		{reason: "two origins", spec: digest + pulled + data, want: "exactly one of oci"},
		{reason: "fetched without a digest", spec: pulled, want: "spec.digest is required"},
		{reason: "built with a digest", spec: digest + built, want: "not allowed with spec.build"},
		{reason: "built from nothing", spec: "build: {}", want: "exactly one of inline"},
		{reason: "a signature of a build", spec: built + "verify: {provider: Key, secretRef: {name: k}, signature: x}", want: "needs a fetched artifact"},
		{reason: "Cosign without a registry", spec: digest + data + cosign, want: "Cosign needs spec.oci"},
		{reason: "a key without a signature", spec: digest + data + "verify: {provider: Key, secretRef: {name: k}}", want: "signature is required"},
		{reason: "a password in the URL", spec: digest + "oci: {url: 'oci://a:b@example.com/a'}", want: "spec.oci.url"},
	} {
		t.Run(tc.reason, func(t *testing.T) {
			var a unstructured.Unstructured
			if err := yaml.Unmarshal([]byte(strings.Replace(head, "Stack", "Artifact", 1)+"  {"+tc.spec+"}"), &a); err != nil {
				t.Fatal(err)
			}
			err := c.Create(t.Context(), &a, client.FieldValidation("Strict"))
			if err == nil && tc.patch != "" {
				err = c.Patch(t.Context(), &a, client.RawPatch(types.MergePatchType, []byte(tc.patch)))
			}
			if (err == nil) != (tc.want == "") || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("answer %v, want %q", err, tc.want)
			}
		})
	}
}
