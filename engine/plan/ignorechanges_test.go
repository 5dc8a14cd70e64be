package plan_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

const (
	upID   = "s:local.File:up"
	mineID = "s:local.File:mine"
)

// TestIgnoredFields: what a plan hands on of a field whose changes are ignored (DF-28, X-58).
func TestIgnoredFields(t *testing.T) {
	for _, test := range []struct {
		why    string
		ignore string
		edit   func(c *config, s *state.Snapshot)
		action plan.Action
		field  string
		want   any  // of the field, in the change
		names  bool // the text names it as ignored
	}{
		{why: "an update sends the recorded path: the provider would make another file", ignore: "path", action: plan.Update, field: "path", want: "mine.txt", names: true,
			edit: func(c *config, _ *state.Snapshot) {
				c.nodes[mineID].Properties = map[string]any{"path": "new.txt", "content": "2"}
			}},
		{why: "an update in which the ignored field is as it was says nothing of it", ignore: "path", action: plan.Update, field: "path", want: "mine.txt",
			edit: func(c *config, _ *state.Snapshot) { c.nodes[mineID].Properties["content"] = "2" }},
		{why: "an idle node is what it was", ignore: "path", action: plan.Noop, field: "path", want: "mine.txt",
			edit: func(c *config, _ *state.Snapshot) { c.nodes[mineID].Properties["path"] = "new.txt" }},
		{why: "the recorded reference is sent, not the literal that the config has by now", ignore: "content", action: plan.Update, field: "content", want: ref(upID, "checksum"), names: true,
			edit: func(c *config, _ *state.Snapshot) { c.nodes[mineID].Properties["content"] = "literal" }},
		{why: "an update for what an ignored reference reads names it, and changes no field", ignore: "content", action: plan.Update, field: "content", want: ref(upID, "checksum"), names: true,
			edit: func(c *config, _ *state.Snapshot) { c.nodes[upID].Properties["content"] = "2" }},
		{why: "a create has nothing recorded", ignore: "path", action: plan.Create, field: "path", want: "new.txt",
			edit: func(c *config, s *state.Snapshot) {
				delete(s.Rows, mineID)
				c.nodes[mineID].Properties["path"] = "new.txt"
			}},
		{why: "a replace makes what the config says", ignore: "content", action: plan.Replace, field: "content", want: "literal",
			edit: func(c *config, _ *state.Snapshot) {
				c.nodes[mineID].Properties = map[string]any{"path": "new.txt", "content": "literal"}
			}},
		{why: "a field that was never recorded has the config's value", ignore: "path", action: plan.Update, field: "path", want: "mine.txt",
			edit: func(c *config, s *state.Snapshot) {
				delete(s.Rows[mineID].Properties, "path")
				c.nodes[mineID].Properties["content"] = "2"
			}},
	} {
		declare := func() *config {
			c := newConfig()
			c.file(upID, "up.txt", "1")
			c.file(mineID, "mine.txt", ref(upID, "checksum")).IgnoreChanges = []string{test.ignore}
			return c
		}
		snapshot := applied(t, declare())
		c := declare()
		test.edit(c, snapshot)
		p := mustPlan(t, c, snapshot)
		var change *plan.Change
		for i := range p.Changes {
			if p.Changes[i].NodeID == mineID {
				change = &p.Changes[i]
			}
		}
		if change.Action != test.action || slices.Contains(change.ChangedFields, test.ignore) {
			t.Errorf("%s: %s %v; want %s", test.why, change.Action, change.ChangedFields, test.action)
		}
		if diff := cmp.Diff(test.want, change.Desired.Properties[test.field]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.why, diff)
		}
		for _, r := range model.References(change.Desired.Properties) {
			if !slices.Contains(change.Desired.Dependencies, r.NodeID) {
				t.Errorf("%s: it reads %s and does not depend on it", test.why, r.NodeID)
			}
		}
		if got := strings.Contains(p.Text(), test.ignore+": ignored, stays as recorded\n"); got != test.names {
			t.Errorf("%s: named: %t; want %t in\n%s", test.why, got, test.names, p.Text())
		}
	}
}

// TestIgnoredFieldThatReadsWhatIsGone: nobody knows any more what would have to be sent.
func TestIgnoredFieldThatReadsWhatIsGone(t *testing.T) {
	c := newConfig()
	c.file(upID, "up.txt", "1")
	c.file(mineID, "mine.txt", ref(upID, "checksum"))
	snapshot := applied(t, c)
	delete(snapshot.Rows, upID)
	c = newConfig()
	c.file(mineID, "mine.txt", "2").IgnoreChanges = []string{"content"}
	if p := mustPlan(t, newConfigOf(c, func(c *config) { c.nodes[mineID].IgnoreChanges = nil }), snapshot); !p.HasPending() {
		t.Error("without ignore_changes the config's value is sent")
	}
	snapshot.Rows[mineID].InputHash = "" // to be updated
	_, err := c.plan(t, snapshot)
	if model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), mineID) || !strings.Contains(err.Error(), upID) || !strings.Contains(err.Error(), "ignore_changes") {
		t.Errorf("error %v; want one that names both and the way out", err)
	}
}

// newConfigOf is a config of the same nodes, changed.
func newConfigOf(c *config, change func(*config)) *config {
	out := newConfig()
	for _, n := range c.nodes {
		*out.add(n.ID, n.Properties) = *n
	}
	change(out)
	return out
}

// TestIgnoredFieldsInTheDigest: what nobody sends no approval is about.
func TestIgnoredFieldsInTheDigest(t *testing.T) {
	for _, test := range []struct {
		why   string
		edit  func(c *config, s *state.Snapshot)
		moves bool
	}{
		{"of an update", func(c *config, _ *state.Snapshot) { c.nodes[fileID].Properties["content"] = "2" }, false},
		{"of a create", func(_ *config, s *state.Snapshot) { delete(s.Rows, fileID) }, true},
		{"of a replace", func(c *config, s *state.Snapshot) { interrupt(s, fileID, state.DestroyBeforeCreate, "old.txt") }, true},
	} {
		digests := map[string]bool{}
		for _, path := range []string{"new.txt", "newer.txt"} {
			c := newConfig()
			c.file(fileID, "f.txt", "1")
			snapshot := applied(t, c)
			c.nodes[fileID].IgnoreChanges = []string{"path"}
			c.nodes[fileID].Properties = map[string]any{"path": path, "content": "1"}
			test.edit(c, snapshot)
			digests[digest(t, mustPlan(t, c, snapshot))] = true
		}
		if moved := len(digests) == 2; moved != test.moves {
			t.Errorf("%s: an ignored value moves the digest: %t; want %t", test.why, moved, test.moves)
		}
	}
}
