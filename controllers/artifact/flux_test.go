package artifact

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/stack"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

func TestBuildAndFetchFromFlux(t *testing.T) {
	t.Parallel()
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	f := newFixture(t, func(stacks *stack.Config, _ *Config) { stacks.Flux.Servers = []string{server.URL} })
	f.must(devenv.Cluster(t).InstallFluxCRDs(t.Context()))
	want := f.compile(copiesAFile, "hello")
	repository, err := devenv.StartGitServer(t.Context(), t.TempDir())
	f.must(err)
	t.Cleanup(repository.Close)
	files := map[string]string{"app/infra.py": copiesAFile, "app/motd": "hello", "app/out.atlas": string(want.Data)}
	commit, err := repository.Push(t.Context(), "Add the app", files)
	f.must(err)
	archive, err := repository.Archive(t.Context(), t.TempDir())
	f.must(err)
	path := "/gitrepository/" + f.namespace + "/infra/one.tar.gz"
	mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(archive) })
	from := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "source.toolkit.fluxcd.io/v1", "kind": "GitRepository", "metadata": map[string]any{"name": "infra"},
		"spec": map[string]any{"interval": "1h", "url": repository.URL},
	}}
	f.create(from)
	f.must(f.client.Status().Patch(t.Context(), from, client.RawPatch(types.MergePatchType, fmt.Appendf(nil,
		`{"status":{"artifact":{"url":%q,"path":%q,"revision":%q,"digest":%q,"lastUpdateTime":"2026-01-01T00:00:00Z"}}}`,
		server.URL+path, path, commit, ir.SHA256(archive)))))

	ref := func(entrypoint string) *v1alpha1.FluxSource {
		return &v1alpha1.FluxSource{FluxReference: v1alpha1.FluxReference{Kind: from.GetKind(), Name: "infra"}, Path: "app", Entrypoint: entrypoint}
	}
	specs := map[string]v1alpha1.ArtifactSpec{
		"built":   {Build: &v1alpha1.ArtifactBuild{SourceRef: ref("infra.py")}},
		"fetched": {Digest: want.Digest(), SourceRef: ref("out.atlas")},
	}
	for name, spec := range specs {
		a := &v1alpha1.Artifact{ObjectMeta: named(name), Spec: spec}
		f.create(a)
		f.await(a, v1alpha1.ReasonStored)
		f.Expect([]string{a.Status.Digest, a.Status.Revision}).To(gomega.Equal([]string{want.Digest(), commit}), name)
		f.Expect(a.Status.Size).To(gomega.BeEquivalentTo(len(want.Data)+len(want.Tree)), "only the files that resources read are kept")
	}

	f.must(f.client.Patch(t.Context(), from, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"ref":{"tag":"v2"}}}`))))
	for i, tc := range []struct {
		why           string
		observed      int
		ready, reason string
	}{
		{"Flux has not seen the new tag", 1, "True", v1alpha1.ReasonInputUnavailable},
		{"Flux cannot fetch it", 2, "False", v1alpha1.ReasonInputUnavailable},
		{"Flux has fetched it", 2, "True", v1alpha1.ReasonStored},
	} {
		t.Log(tc.why)
		f.must(f.client.Status().Patch(t.Context(), from, client.RawPatch(types.MergePatchType, fmt.Appendf(nil,
			`{"status":{"observedGeneration":%d,"conditions":[{"type":"Ready","status":%q,"reason":"Any","message":"","lastTransitionTime":"2026-01-01T00:00:00Z"}]}}`,
			tc.observed, tc.ready))))
		built := &v1alpha1.Artifact{ObjectMeta: named(fmt.Sprint("built-", i)), Spec: specs["built"]}
		fetched := &v1alpha1.Artifact{ObjectMeta: named(fmt.Sprint("fetched-", i)), Spec: specs["fetched"]}
		f.create(built, fetched)
		f.await(built, tc.reason)
		f.await(fetched, v1alpha1.ReasonStored)
	}
}
