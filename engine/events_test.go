package engine_test

import (
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
)

func TestRequestsHaveSinksOfTheirOwn(t *testing.T) {
	d := newDesk(t)
	var applied, destroyed []string
	request := d.request("Null('a')")
	request.Events = func(e apply.Event) { applied = append(applied, e.Phase) }
	if _, err := d.engine.Apply(t.Context(), request); err != nil {
		t.Fatal(err)
	}
	d.engine.Events = func(apply.Event) { panic("a sink that fails keeps nothing from another") }
	if _, err := d.engine.Destroy(t.Context(), engine.DestroyRequest{
		Place: d.place(), Owner: owner, Events: func(e apply.Event) { destroyed = append(destroyed, e.Phase) },
	}); err != nil {
		t.Fatal(err)
	}
	for _, phases := range [][]string{applied, destroyed} {
		if got := strings.Join(phases, " "); got != "lease_acquire run_start node_start node_finish run_finish" {
			t.Errorf("events: %s", got)
		}
	}
}
