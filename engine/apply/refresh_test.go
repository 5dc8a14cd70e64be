package apply_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func (b *bench) refresh(ctx context.Context) (*apply.Drift, error) {
	b.Helper()
	return b.refresher().Run(ctx, b.snapshot())
}

func (b *bench) refresher() *apply.Refresh {
	return &apply.Refresh{
		Provider: serving(b.world), Schemas: schemas(b), Owner: owner,
		Parallelism: 2, NodeTimeout: time.Minute, DrainGrace: time.Second,
	}
}

func TestRefresh(t *testing.T) {
	b := newBench(t)
	b.adjust = func(r *apply.Run) { r.Parallelism = 1 }
	b.mustApply([]ir.Node{thing("a", "k", "1"), thing("b", "k", ref("a", "sum")), thing("c", "k", "1")})
	b.world.Objects["id-3"].Value = "tampered" // made last: c was ready before b
	delete(b.world.Objects, "id-2")
	before := b.snapshot()
	drift, err := b.refresh(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	hidden := apply.FieldDrift{State: "(sensitive)", Live: "(sensitive)"}
	want := &apply.Drift{Drift: true, Nodes: []apply.NodeDrift{
		{NodeID: idA, Kind: apply.Drifted, Observed: []string{"key"}, Unobserved: []string{"value"},
			Changed: map[string]apply.FieldDrift{"password": hidden}},
		{NodeID: idB, Kind: apply.Drifted, Observed: []string{"key"}, Unobserved: []string{"value"},
			Changed: map[string]apply.FieldDrift{"password": hidden, "sum": {State: "sum(sum(1))", Live: "sum(tampered)"}}},
		{NodeID: "s:test.Thing:c", Kind: apply.Missing, Changed: map[string]apply.FieldDrift{}, Observed: []string{}, Unobserved: []string{}},
	}}
	if diff := cmp.Diff(want, drift); diff != "" {
		t.Errorf("drift (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(before, b.snapshot()); diff != "" {
		t.Errorf("a refresh wrote (-before +after):\n%s", diff)
	}
}

func TestRefreshCollectsFailedReads(t *testing.T) {
	b := newBench(t)
	b.mustApply([]ir.Node{thing("a", "k", "1"), thing("b", "k", "1"), thing("c", "k", "1")})
	b.world.before = func(_ context.Context, _ string, r *model.Request) error {
		if r.Node.Name == "c" {
			return nil
		}
		return errors.New("denied")
	}
	drift, err := b.refresh(t.Context())
	e := failureOf(t, err, model.ProviderError, "test read of 'test.Thing' failed: denied")
	if e.NodeID != idA || e.Op != "read" || len(e.AlsoFailed) != 1 || e.AlsoFailed[0].NodeID != idB {
		t.Errorf("error %+v with %v", e, e.AlsoFailed)
	}
	if len(drift.Nodes) != 1 || drift.Nodes[0].NodeID != "s:test.Thing:c" {
		t.Errorf("what could be read is missing: %+v", drift.Nodes)
	}
}

func TestRefreshReadTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBench(t)
		b.mustApply([]ir.Node{thing("a", "k", "1")})
		b.world.before = func(ctx context.Context, _ string, _ *model.Request) error {
			<-ctx.Done()
			return ctx.Err()
		}
		_, err := b.refresh(t.Context())
		wantError(t, err, model.ProviderError, "did not finish within 1m0s")
	})
}

// Refresh and import compare by the equality of a field, and report values as they are spelled.
func TestDriftIsByDeclaredEquality(t *testing.T) {
	declared := []any{"b", "a"}
	nodes := []ir.Node{node(idNamed, map[string]any{"key": "k", "value": "1", "peers": declared})}
	for _, c := range []struct {
		reason  string
		live    []any
		drifted bool
	}{
		{"a set in another order", []any{"a", "b"}, false},
		{"another set", []any{"c", "a"}, true},
	} {
		t.Run(c.reason, func(t *testing.T) {
			wantRefresh, wantImport := map[string]apply.FieldDrift{}, map[string]apply.ImportDrift{}
			if c.drifted {
				wantRefresh["peers"], wantImport["peers"] = apply.FieldDrift{State: declared, Live: c.live}, apply.ImportDrift{Config: declared, Live: c.live}
			}
			b := newBench(t)
			importer := b.importing(nodes, map[string]model.Observed{"k": {"peers": c.live}, "id-1": {"peers": c.live}})
			report, err := importer.Run(t.Context(), b.snapshot(), []apply.ImportRequest{{NodeID: idNamed}})
			if err != nil || !cmp.Equal(wantImport, report.Nodes[0].Drift) || (report.Refused > 0) != c.drifted {
				t.Errorf("import: %+v, %v", report, err)
			}
			b.mustApply(nodes)
			refresher := b.refresher()
			refresher.Provider = importer.Provider
			drift, err := refresher.Run(t.Context(), b.snapshot())
			if err != nil || !cmp.Equal(wantRefresh, drift.Nodes[0].Changed) || drift.Drift != c.drifted {
				t.Errorf("refresh: %+v, %v", drift, err)
			}
		})
	}
}
