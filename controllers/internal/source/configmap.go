package source

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// MaxConfigMapBytes is what the API server accepts of a ConfigMap.
const MaxConfigMapBytes = 1 << 20

// configMapSource is spec.source.configMapRef.
type configMapSource struct {
	key        types.NamespacedName
	entrypoint string
}

func configMapKind() schema.GroupVersionKind { return corev1.SchemeGroupVersion.WithKind("ConfigMap") }

func (configMapSource) Kind() string { return "configMap" }

func (s configMapSource) Ref() string { return s.key.Name + "/" + s.entrypoint }

func (s configMapSource) Watch() []Object { return []Object{{Kind: configMapKind(), Key: s.key}} }

func (s configMapSource) Version(ctx context.Context, cache client.Reader) (string, error) {
	cm := &metav1.PartialObjectMetadata{}
	cm.SetGroupVersionKind(configMapKind())
	err := cache.Get(ctx, s.key, cm)
	switch {
	case apierrors.IsNotFound(err):
		return "missing", nil
	case err != nil:
		return "", s.unreadable(err)
	}
	return string(cm.UID) + "/" + cm.ResourceVersion, nil
}

func (s configMapSource) Resolve(ctx context.Context, live client.Reader) (*Tree, error) {
	var cm corev1.ConfigMap
	err := live.Get(ctx, s.key, &cm)
	switch {
	case apierrors.IsNotFound(err):
		return nil, model.Errorf(model.AtlantideError, model.ClassTransient,
			"ConfigMap '%s', which spec.source.configMapRef names, %w in namespace '%s'; create it", s.key.Name, ErrMissing, s.key.Namespace)
	case err != nil:
		return nil, s.unreadable(err)
	case cm.Labels[v1alpha1.LabelPlanViewOf] != "":
		// Publishing a plan would change the source, and so cause the next plan, without end.
		return nil, invalid("ConfigMap '%s' is a plan view (label %s) and cannot be a source; name another one", s.key.Name, v1alpha1.LabelPlanViewOf)
	}
	return build(cm.Data, s.entrypoint, "ConfigMap '"+s.key.Name+"'", MaxConfigMapBytes)
}

func (s configMapSource) unreadable(err error) error {
	return model.Errorf(model.AtlantideError, model.ClassTransient, "cannot read ConfigMap '%s': %w", s.key.Name, err)
}
