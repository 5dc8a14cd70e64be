package source

import (
	"bytes"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/treearchive"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// +kubebuilder:rbac:groups=atlantide.io,resources=artifacts,verbs=get;list;watch

// artifactSource is spec.source.artifactRef. The object only supplies a digest, which is also the
// revision. The bytes come from the state store.
type artifactSource struct {
	key   types.NamespacedName
	blobs state.Blobs
	hold  *v1alpha1.StackHold // nil if there is none
}

// OfStack is Of for a Stack, which may be held at an earlier artifact.
func (r Resolver) OfStack(stack *v1alpha1.Stack) (Source, error) {
	from, err := r.Of(stack.Namespace, stack.Spec.Source)
	artifact, ok := from.(artifactSource)
	if !ok {
		return from, err
	}
	tagged := slices.ContainsFunc(stack.Spec.Providers, func(p v1alpha1.ProviderSettings) bool { return len(p.DefaultTags) > 0 })
	if stack.Spec.Inputs != nil || tagged {
		return nil, invalid("spec.inputs and defaultTags are fixed when an artifact is built; remove them from a Stack with spec.source.artifactRef")
	}
	if stack.Annotations[v1alpha1.AnnotationHold] != "" {
		artifact.hold = stack.Status.Hold
	}
	return artifact, nil
}

// ArtifactObject identifies an Artifact as Source.Watch does.
func ArtifactObject(key types.NamespacedName) Object {
	return Object{Kind: v1alpha1.GroupVersion.WithKind("Artifact"), Key: key}
}

// ArtifactVersion changes with everything of an Artifact that matters to a Stack.
func ArtifactVersion(a *v1alpha1.Artifact) string {
	version := string(a.UID) + "/" + a.Status.Digest
	if ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady); ready != nil {
		version += "/" + ready.Reason + "/" + ready.Message
	}
	return version
}

func (artifactSource) Kind() string { return "artifact" }

func (s artifactSource) Ref() string { return s.key.Name }

func (s artifactSource) Watch() []Object { return []Object{ArtifactObject(s.key)} }

func (s artifactSource) Version(ctx context.Context, cache client.Reader) (string, error) {
	a, err := s.get(ctx, cache)
	if a == nil {
		return "missing", err
	}
	return ArtifactVersion(a), nil
}

func (s artifactSource) Resolve(ctx context.Context, live client.Reader) (*Tree, error) {
	a, err := s.get(ctx, live)
	if err != nil {
		return nil, err
	}
	digest, err := s.digestOf(a)
	if s.hold != nil && (err != nil || digest == s.hold.Left) {
		digest, err = s.hold.Digest, nil
	}
	if err != nil {
		return nil, err
	}
	return &Tree{Digest: digest, Revision: digest, Load: func(ctx context.Context, reserve Reserve) (*Files, error) {
		return s.load(ctx, state.BlobKey{Namespace: s.key.Namespace, Digest: digest}, reserve)
	}}, nil
}

// get returns nil if the Artifact does not exist.
func (s artifactSource) get(ctx context.Context, reader client.Reader) (*v1alpha1.Artifact, error) {
	a := &v1alpha1.Artifact{}
	switch err := reader.Get(ctx, s.key, a); {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, transient("cannot read Artifact '%s': %w", s.key.Name, err)
	}
	return a, nil
}

// digestOf returns the verified digest of an Artifact, never the one that its spec claims.
func (s artifactSource) digestOf(a *v1alpha1.Artifact) (string, error) {
	if a == nil {
		return "", transient("Artifact '%s', which spec.source.artifactRef names, %w in namespace '%s'; create it", s.key.Name, ErrMissing, s.key.Namespace)
	}
	if meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionReady) {
		return a.Status.Digest, nil
	}
	message := "Artifact '" + s.key.Name + "' is not ready"
	if ready := meta.FindStatusCondition(a.Status.Conditions, v1alpha1.ConditionReady); ready != nil {
		message += ": " + ready.Message
	}
	if meta.IsStatusConditionTrue(a.Status.Conditions, v1alpha1.ConditionStalled) {
		return "", invalid("%s", message)
	}
	return "", &model.Error{Kind: model.AtlantideError, Class: model.ClassTransient, Message: message, Cause: ErrUnavailable}
}

func (s artifactSource) load(ctx context.Context, key state.BlobKey, reserve Reserve) (*Files, error) {
	size, err := s.blobs.BlobSize(ctx, key)
	if err != nil {
		return nil, err
	}
	if err := reserve(2 * size); err != nil { // the store's driver holds a copy
		return nil, err
	}
	blob, err := s.blobs.Blob(ctx, key)
	if err != nil {
		return nil, err
	}
	files := &Files{Artifact: blob.Data, HeapSize: blob.TreeSize}
	if len(blob.Tree) > 0 {
		if files.FS, err = treearchive.Read(ctx, bytes.NewReader(blob.Tree), treearchive.Options{}); err != nil {
			return nil, err
		}
	}
	return files, nil
}
