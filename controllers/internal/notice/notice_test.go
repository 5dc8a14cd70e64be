package notice

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"
)

func TestLedger(t *testing.T) {
	var l Ledger
	key := types.NamespacedName{Namespace: "team", Name: "s"}
	for i, c := range []struct {
		reason, what string
		want         bool
	}{
		{"Orphaned", "a", true}, {"Orphaned", "a", false}, {"Suspended", "a", true}, {"Orphaned", "b", true}, {"Orphaned", "a", true},
	} {
		if l.IsNew(key, c.reason, c.what) != c.want {
			t.Errorf("step %d: %v", i, !c.want)
		}
	}
	if l.Forget(key); !l.IsNew(key, "Orphaned", "a") {
		t.Error("an object that is made again is remembered")
	}
}
