package apply_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/apply/applytest"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// tagged is a provider whose reads find every object, with these ownership marks.
type tagged struct {
	model.Operations
	owner, node string
}

func (p tagged) Read(context.Context, *model.Request) (model.Observed, bool, error) {
	return model.Observed{model.ObservedOwner: p.owner, model.ObservedNode: p.node}, true, nil
}

// neighbours are partitions that each record the bucket "theirs" as the node x.
type neighbours []state.Partition

func (n neighbours) StackPartitions(_ context.Context, id string, _ int) ([]state.Partition, error) {
	if id == "unreadable" {
		return nil, errBroken
	}
	return slices.DeleteFunc(slices.Clone(n), func(p state.Partition) bool { return id != "" && p.ID != id }), nil
}

func (neighbours) Load(context.Context, string) (*state.Snapshot, error) {
	s := state.NewSnapshot()
	s.AddRecorded(&state.Row{ID: "s:test.Bucket:x", Type: applytest.Bucket, Properties: map[string]any{"key": "theirs"}})
	return s, nil
}

// Supersede finds that the partition "adopted" has come back to life since it was listed.
func (n neighbours) Supersede(_ context.Context, id string) (bool, error) {
	if id == "adopted" {
		return false, nil
	}
	n[slices.IndexFunc(n, func(p state.Partition) bool { return p.ID == id })].Ended = state.EndedSuperseded
	return true, nil
}

func TestImportSupersedesTheOrphan(t *testing.T) {
	for _, c := range []struct {
		reason, partition, status string
		want                      state.EndReason
	}{
		{"a new Stack must not get the object back", "orphan", apply.Imported, state.EndedSuperseded},
		{"a dry run changes nothing", "orphan", apply.WouldImport, state.EndedOrphaned},
		{"a new Stack was faster", "adopted", apply.Blocked, state.EndedOrphaned},
	} {
		b, stacks := newBench(t), neighbours{{ID: c.partition, Installation: "here", Namespace: "team", Ended: state.EndedOrphaned}}
		b.mustApply(nil) // takes the lock
		report, err := b.importAs(node("s:test.Bucket:a", map[string]any{"key": "theirs", "value": ""}), "", func(m *apply.Import) {
			m.Provider, m.Stacks = serving(tagged{owner: "here/team/" + c.partition}), stacks
			if c.status == apply.WouldImport {
				m.Record = nil
			}
		})
		if err != nil || report.Nodes[0].Status != c.status || stacks[0].Ended != c.want || len(b.snapshot().Rows) != report.Imported {
			t.Errorf("%s: %+v, %v; the partition is %s", c.reason, report, err, stacks[0].Ended)
		}
	}
}

func TestOwnershipMarks(t *testing.T) {
	stacks := neighbours{
		{ID: "live", Installation: "here", Namespace: "team", Name: "web"},
		{ID: "orphan", Installation: "here", Namespace: "team", Name: "old", Ended: state.EndedOrphaned},
	}
	for _, c := range []struct{ reason, owner, node, key, status, says string }{
		{"no mark", "", "", "k", apply.Imported, ""},
		{"its own mark", owner.String(), "a", "k", apply.Imported, ""},
		{"another node of this state", owner.String(), "b", "k", apply.Blocked, "s:test.Bucket:b of this state"},
		{"a node that this state forgot", owner.String(), "gone", "k", apply.Imported, ""},
		{"a living Stack", "here/team/live", "x", "k", apply.Blocked, "s:test.Bucket:x of Stack team/web"},
		{"one that renamed the node", "here/team/live", "former", "theirs", apply.Blocked, "s:test.Bucket:x of Stack team/web"},
		{"one that forgot it", "here/team/live", "gone", "k", apply.Imported, ""},
		{"an orphan", "here/team/orphan", "x", "theirs", apply.Imported, "purge partition orphan"},
		{"a purged partition", "here/team/purged", "x", "k", apply.Imported, ""},
		{"another installation", "there/team/live", "x", "k", apply.Imported, `"there/team/live"`},
		{"a mark that is no owner id", "\x1b/", "x", "k", apply.Imported, `"\x1b/"`},
		{"a store that fails allows nothing", "here/team/unreadable", "x", "k", apply.Blocked, errBroken.Error()},
	} {
		t.Run(c.reason, func(t *testing.T) {
			b := newBench(t)
			nodes := []ir.Node{node("s:test.Bucket:a", map[string]any{"key": c.key, "value": ""}), node("s:test.Bucket:b", map[string]any{"key": "b", "value": ""})}
			b.mustApply(nodes)
			provider := serving(tagged{owner: c.owner, node: "s:test.Bucket:" + c.node})
			says := func(text string) bool { return strings.Contains(text, c.says) && (text == "") == (c.says == "") }

			refresh := b.refresher()
			refresh.Provider, refresh.Stacks = provider, stacks
			if drift, err := refresh.Run(t.Context(), b.snapshot()); err != nil && !says(err.Error()) || err == nil && (drift.Drift || !says(drift.Nodes[0].Warning)) {
				t.Errorf("refresh: %+v, %v", drift, err)
			}
			report, err := b.importAs(nodes[0], "", func(m *apply.Import) { m.Provider, m.Stacks, m.Force = provider, stacks, true })
			if err != nil {
				t.Fatal(err)
			}
			if n := report.Nodes[0]; n.Status != c.status || !says(n.Detail+n.Warning) || len(n.Recorded) > 0 {
				t.Errorf("import: %+v", n)
			}
		})
	}
}
