// Package statuswriter is how a controller writes status: one patch, only when something
// changed, and only onto the version of the object that was read (AP-35).
//
// It must never know what a status holds.
package statuswriter

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/controllers/internal/observation"
)

// attempts bounds the patches of one Update.
const attempts = 3

// Writer writes the status S of objects of the type O. It is safe for concurrent use.
type Writer[O client.Object, S any] struct {
	Client client.Client // reads from the cache
	Live   client.Reader // reads from the API server
	New    func() O      // makes an empty object
	Status func(O) *S

	written observation.Cache[string] // resourceVersion of the last write
	noting  sync.Mutex                // keeps concurrent writes from moving it back
}

// Read returns an object from the cache, or from the API server while the cache lacks the
// last write: a reconcile would otherwise do again what that write reported as done.
func (w *Writer[O, S]) Read(ctx context.Context, key types.NamespacedName) (O, error) {
	object := w.New()
	err := w.Client.Get(ctx, key, object)
	if err == nil && w.stale(key, object.GetResourceVersion()) {
		object = w.New()
		err = w.Live.Get(ctx, key, object)
	}
	return object, err
}

func (w *Writer[O, S]) stale(key types.NamespacedName, version string) bool {
	written, _ := w.written.Get(key)
	order, err := resourceversion.CompareResourceVersion(version, written)
	return err == nil && order < 0
}

// Write patches the status if next differs from it, and updates the object's status and
// resourceVersion. An object that changed since it was read is a conflict.
func (w *Writer[O, S]) Write(ctx context.Context, object O, next S) (written bool, err error) {
	if equality.Semantic.DeepEqual(*w.Status(object), next) {
		return false, nil
	}
	answer, err := w.patch(ctx, object, next)
	if err != nil {
		return false, err
	}
	w.adopt(object, answer, next)
	w.noting.Lock()
	defer w.noting.Unlock()
	if key := client.ObjectKeyFromObject(object); !w.stale(key, object.GetResourceVersion()) {
		w.written.Put(key, object.GetResourceVersion())
	}
	return true, nil
}

// patch sends the difference between two statuses and asks for metadata only in return, so that
// the spec, which may hold a whole configuration, is neither encoded nor decoded.
func (w *Writer[O, S]) patch(ctx context.Context, object O, next S) (metav1.Object, error) {
	from, to := w.New(), w.New()
	*w.Status(from), *w.Status(to) = *w.Status(object), next
	to.SetResourceVersion(object.GetResourceVersion()) // in the patch, it is the optimistic lock
	data, err := client.MergeFrom(from).Data(to)
	if err != nil {
		return nil, err
	}
	kind, err := w.Client.GroupVersionKindFor(object)
	if err != nil {
		return nil, err
	}
	answer := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Namespace: object.GetNamespace(), Name: object.GetName()}}
	answer.SetGroupVersionKind(kind)
	return answer, w.Client.Status().Patch(ctx, answer, client.RawPatch(types.MergePatchType, data))
}

// Update writes what next makes of the status. After a conflict it tries again from the live
// status, if the object has the same UID and stillValid agrees. The object keeps the spec that
// was worked on.
func (w *Writer[O, S]) Update(ctx context.Context, object O, next func(S) S, stillValid func(live O) bool) (written bool, err error) {
	for range attempts {
		written, err = w.Write(ctx, object, next(*w.Status(object)))
		if !apierrors.IsConflict(err) {
			return written, err
		}
		live := w.New()
		if err := w.Live.Get(ctx, client.ObjectKeyFromObject(object), live); err != nil {
			return false, err
		}
		if live.GetUID() != object.GetUID() || !stillValid(live) {
			break
		}
		w.adopt(object, live, *w.Status(live))
	}
	return false, err
}

func (w *Writer[O, S]) adopt(object O, newer metav1.Object, status S) {
	object.SetResourceVersion(newer.GetResourceVersion())
	// A later patch of the finalizers replaces the whole list and relies on the version.
	object.SetFinalizers(newer.GetFinalizers())
	*w.Status(object) = status
}

// Forget drops an object that is gone.
func (w *Writer[O, S]) Forget(key types.NamespacedName) { w.written.Forget(key) }
