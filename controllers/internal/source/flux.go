package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"unicode/utf8"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/model/treearchive"
)

// +kubebuilder:rbac:groups=source.toolkit.fluxcd.io,resources=gitrepositories;ocirepositories;buckets;externalartifacts,verbs=get;list;watch

const (
	fluxAPIVersion = "source.toolkit.fluxcd.io/v1"
	// maxRevisionBytes bounds a revision, which status repeats for every past run.
	maxRevisionBytes = 200
)

// fluxSource is spec.source.sourceRef.
type fluxSource struct {
	flux       *Flux
	object     Object
	root       string // the folder of the archive that is the project
	entrypoint string // relative to root
}

func (f *Flux) source(namespace string, ref *v1alpha1.FluxSource) (Source, error) {
	key := types.NamespacedName{Namespace: cmp.Or(ref.Namespace, namespace), Name: ref.Name}
	if key.Namespace != namespace && !f.options.CrossNamespace {
		return nil, invalid("sourceRef names namespace '%s', but the operator runs without --allow-cross-namespace; create the %s in namespace '%s'",
			key.Namespace, ref.Kind, namespace)
	}
	object := Object{Kind: schema.FromAPIVersionAndKind(fluxAPIVersion, ref.Kind), Key: key}
	return fluxSource{flux: f, object: object, root: path.Clean(ref.Path), entrypoint: path.Clean(ref.Entrypoint)}, nil
}

func (s fluxSource) Kind() string { return s.object.Kind.Kind }

func (s fluxSource) Ref() string {
	return s.object.Key.String() + "/" + safetext.Name(path.Join(s.root, s.entrypoint))
}

func (s fluxSource) Watch() []Object { return []Object{s.object} }

// String names the object in messages.
func (s fluxSource) String() string { return fmt.Sprintf("%s '%s'", s.Kind(), s.object.Key) }

// Version ignores everything but the published artifact, so that Flux's other writes to the
// object cause no download. It does not use the given cache, which blocks on a kind that cannot be listed.
func (s fluxSource) Version(ctx context.Context, _ client.Reader) (string, error) {
	reader, err := s.flux.readerOf(ctx, s.object.Kind)
	if err != nil {
		return "", s.unreadable(err)
	}
	published, err := s.published(ctx, reader)
	if errors.Is(err, ErrMissing) {
		return "missing", nil
	}
	return published.artifact.version(), err
}

func (s fluxSource) Resolve(ctx context.Context, live client.Reader) (*Tree, error) {
	published, err := s.published(ctx, live)
	if err != nil {
		return nil, err
	}
	artifact := published.artifact
	sum := digest(map[string]string{s.root: artifact.Digest}, s.entrypoint)
	return &Tree{
		Entrypoint: s.entrypoint, Digest: sum, Version: artifact.version(), Stale: published.stale,
		Revision: clip.To(safetext.Name(cmp.Or(artifact.Revision, sum)), maxRevisionBytes),
		Load:     func(ctx context.Context, reserve Reserve) (*Files, error) { return s.load(ctx, artifact, reserve) },
	}, nil
}

// fluxArtifact is status.artifact of a Flux source. A tenant may have written it.
type fluxArtifact struct {
	URL      string `json:"url"`
	Revision string `json:"revision"`
	Digest   string `json:"digest"`
}

// version is a hash, because it is kept for every Stack and the fields have no length limit.
func (a fluxArtifact) version() string {
	return digest(map[string]string{"url": a.URL, "revision": a.Revision, "digest": a.Digest}, "")
}

// publication is what a Flux source serves.
type publication struct {
	artifact fluxArtifact
	stale    error // see Tree.Stale
}

// published returns the object's artifact. It stays in use while the object is not Ready, so an
// outage of a Git server does not affect Stacks.
func (s fluxSource) published(ctx context.Context, reader client.Reader) (publication, error) {
	object := emptyObject(s.object.Kind)
	if err := reader.Get(ctx, s.object.Key, object); err != nil {
		return publication{}, s.unreadable(err)
	}
	var parsed struct {
		Status struct {
			ObservedGeneration int64              `json:"observedGeneration"` // an ExternalArtifact has none
			Artifact           *fluxArtifact      `json:"artifact"`
			Conditions         []metav1.Condition `json:"conditions"`
		} `json:"status"`
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &parsed); err != nil {
		return publication{}, s.unreadable(err)
	}
	status := &parsed.Status
	why := "check that its controller is running"
	if ready := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady); ready != nil {
		why = "it reports: " + safetext.Line(ready.Message)
	}
	if status.Artifact == nil {
		return publication{}, transient("the artifact of %s %w yet; %s", s, ErrMissing, why)
	}
	p := publication{artifact: *status.Artifact}
	behind := status.ObservedGeneration > 0 && status.ObservedGeneration < object.GetGeneration()
	if behind || meta.IsStatusConditionFalse(status.Conditions, v1alpha1.ConditionReady) {
		p.stale = transient("the revision that %s declares %w, because Flux has not fetched it; %s", s, ErrUnavailable, why)
	}
	return p, nil
}

func (s fluxSource) unreadable(err error) error {
	switch {
	case meta.IsNoMatchError(err):
		return transient("the kind %s of %s %w in this cluster; install or upgrade Flux's source-controller", s.Kind(), fluxAPIVersion, ErrMissing)
	case apierrors.IsNotFound(err):
		return transient("%s, which sourceRef names, %w; create it", s, ErrMissing)
	}
	return transient("%s %w: %s", s, ErrUnavailable, err.Error())
}

func (s fluxSource) load(ctx context.Context, artifact fluxArtifact, reserve Reserve) (*Files, error) {
	// The size is not known before unpacking, so the limit is reserved until then.
	if err := reserve(treearchive.DefaultTreeBytes); err != nil {
		return nil, err
	}
	tree, err := s.fetch(ctx, artifact)
	if err != nil {
		return nil, err
	}
	return s.filesOf(tree, reserve)
}

func (s fluxSource) filesOf(tree *treearchive.Tree, reserve Reserve) (*Files, error) {
	name := safetext.Name(path.Join(s.root, s.entrypoint))
	info, err := tree.Lstat(s.entrypoint)
	if err != nil || !info.Mode().IsRegular() {
		return nil, invalid("%s has no regular file '%s'; correct path or entrypoint of sourceRef", s, name)
	}
	size := tree.Size() + info.Size()
	if err := reserve(size); err != nil {
		return nil, err
	}
	file, err := tree.Open(s.entrypoint)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var text strings.Builder
	if _, err := io.Copy(&text, file); err != nil {
		return nil, err
	}
	if !utf8.ValidString(text.String()) {
		return nil, invalid("file '%s' of %s is not valid UTF-8", name, s)
	}
	return &Files{FS: tree, Text: text.String(), HeapSize: size}, nil
}

func emptyObject(kind schema.GroupVersionKind) *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind)
	return object
}
