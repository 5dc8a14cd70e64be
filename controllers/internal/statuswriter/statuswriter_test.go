package statuswriter

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

func TestStale(t *testing.T) {
	var w Writer[*corev1.Pod, corev1.PodStatus]
	key := types.NamespacedName{Namespace: "team", Name: "s"}
	if w.stale(key, "7") {
		t.Error("an object is stale before anything was written")
	}
	w.written.Put(key, "100")
	for version, want := range map[string]bool{"99": true, "7": true, "100": false, "101": false, "1000": false, "opaque": false} {
		if w.stale(key, version) != want {
			t.Errorf("version %s behind 100: %v", version, !want)
		}
	}
	if w.Forget(key); w.stale(key, "99") {
		t.Error("an object that is gone is remembered")
	}
}
