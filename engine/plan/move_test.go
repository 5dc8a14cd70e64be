package plan_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func move(t fataler, s *state.Snapshot, from, to string, secrets plan.Secrets) *plan.Move {
	m, err := plan.NewMove(s, from, to, secrets)
	if err != nil {
		t.Fatalf("move %s to %s: %v", from, to, err)
	}
	commit(s, m.Batch)
	return m
}

func TestMove(t *testing.T) {
	const lastID = "n:local.File:last"
	for _, tc := range []struct {
		why    string
		config func(c *config)
		rows   func(s *state.Snapshot)
		stale  []string
		wants  map[string]string
	}{
		{why: "direct and indirect dependents plan nothing"},
		{why: "nor does one that ignores a field", config: func(c *config) { c.nodes[otherID].IgnoreChanges = []string{"path"} }},
		{why: "or all of them", config: func(c *config) { c.nodes[otherID].IgnoreChanges = []string{"content", "path"} }},
		{why: "a poisoned row stays so, and its dependents stay unchanged",
			rows: func(s *state.Snapshot) { s.Rows[fileID].InputHash = "" }, wants: map[string]string{newID: "update"}},
		{why: "so does a poisoned dependent",
			rows: func(s *state.Snapshot) { s.Rows[otherID].InputHash = "" }, wants: map[string]string{otherID: "update"}},
		{why: "what was out of date still is, and is named",
			rows: func(s *state.Snapshot) { s.Rows[lastID].InputHash = "0" }, stale: []string{lastID}, wants: map[string]string{lastID: "update"}},
		{why: "EX-13 an old half goes with its node", rows: func(s *state.Snapshot) {
			s.Pending[fileID] = &state.PendingDestroy{NodeID: fileID, Row: s.Rows[fileID].Clone(), Mode: state.CreateBeforeDestroy}
		}, wants: map[string]string{newID + plan.PendingSuffix: "delete"}},
	} {
		t.Run(tc.why, func(t *testing.T) {
			c := network()
			c.file(lastID, "", "x").Properties["path"] = ref(otherID, "checksum")
			if tc.config != nil {
				tc.config(c)
			}
			s := applied(t, c)
			if tc.rows != nil {
				tc.rows(s)
			}
			if m := move(t, s, fileID, newID, plan.Secrets{}); !slices.Equal(m.Stale, tc.stale) {
				t.Errorf("stale %v, want %v", m.Stale, tc.stale)
			}
			rename(c)
			if got := verdicts(mustPlan(t, c, s)); !maps.Equal(got, tc.wants) {
				t.Errorf("changes %v, want %v", got, tc.wants)
			}
		})
	}
}

// Whichever nodes of an applied config are moved, the plan is the one that aliases give.
func TestLawMoveIsAnAlias(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c, _ := anySituation(t)
		s, to := applied(t, c), map[string]string{}
		for _, id := range slices.Sorted(maps.Keys(c.nodes)) {
			if prefix := rapid.SampledFrom([]string{"", "a-", "z-"}).Draw(t, id); prefix != "" {
				to[id] = model.NodeID(model.StackOf(id), model.TypeOf(id), prefix+model.LocalName(id))
				move(t, s, id, to[id], plan.Secrets{})
			}
		}
		want, got := mustPlan(t, renamedConfig(c, to), applied(t, c)), mustPlan(t, renamedConfig(c, to), s)
		if got.Moves != nil || len(verdicts(got)) > 0 || digest(t, got) != digest(t, want) {
			t.Fatalf("moved %v: %v, want %v", to, verdicts(got), verdicts(want))
		}
	})
}

func TestMoveRefused(t *testing.T) {
	s := applied(t, network())
	s.Pending["n:local.File:half"] = &state.PendingDestroy{Row: &state.Row{}}
	s.Rows[fileID].DependsOn = []string{"n:local.File:forgotten"}
	for _, tc := range []struct{ why, from, to, says string }{
		{"an unknown source", newID, "n:local.File:x", "has no node"},
		{"a bare name", fileID, "new", "is not a node id"},
		{"a part too many", fileID, newID + ":x", "is not a node id"},
		{"the id of an old half", fileID, newID + plan.PendingSuffix, "is not a node id"},
		{"an endless name", fileID, newID + strings.Repeat("x", 1<<16), "is not a node id"},
		{"another type", fileID, "n:local.Null:f", "cannot become"},
		{"a taken id", fileID, otherID, "already has"},
		{"its own id", fileID, fileID, "already has"},
		{"an id that an old half has", fileID, "n:local.File:half", "already has"},
		{"a cycle", otherID, "n:local.File:forgotten", "depend on itself"},
	} {
		_, err := plan.NewMove(s, tc.from, tc.to, plan.Secrets{})
		if !model.IsKind(err, model.StateError) || model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), tc.says) {
			t.Errorf("%s: %v, want a user's StateError with %q", tc.why, err, tc.says)
		}
	}
}

func TestMoveEnvironment(t *testing.T) {
	for _, tc := range []struct{ why, stack, want string }{
		{"kept within the stack", "n", "dev"},
		{"that of the new stack", "live", "prod"},
		{"unknown in a stack without rows", "empty", ""},
		{"unknown where rows disagree", "mixed", ""},
	} {
		s := emptySnapshot()
		for id, environment := range map[string]string{fileID: "dev", "live:t:a": "prod", "mixed:t:a": "dev", "mixed:t:b": "prod"} {
			s.Rows[id] = &state.Row{ID: id, Environment: environment}
		}
		old, to := s.Rows[fileID], tc.stack+":local.File:new"
		s.Pending[fileID] = &state.PendingDestroy{NodeID: fileID, Row: old}
		if m, err := plan.NewMove(s, fileID, to, plan.Secrets{}); err != nil || (m.LeftEnvironment == "dev") != (tc.want == "") {
			t.Errorf("%s: %+v, %v", tc.why, m, err)
		}
		move(t, s, fileID, to, plan.Secrets{})
		if row, half := s.Rows[to].Environment, s.Pending[to].Row.Environment; row != tc.want || half != tc.want || old.Environment != "dev" {
			t.Errorf("%s: row %q and old half %q, want %q; the original has %q", tc.why, row, half, tc.want, old.Environment)
		}
	}
}

// a move is no rotation, and hides none.
func TestMoveSecrets(t *testing.T) {
	for _, tc := range []struct {
		why, holder string
		value       any
		rotate      bool
		wants       map[string]string
	}{
		{why: "a digest under the node's id", holder: fileID, value: handle("k")},
		{why: "a dependent's digest that covers the reference", holder: otherID, value: []any{handle("k"), ref(fileID, "checksum")}},
		{why: "a secret that did rotate", holder: otherID, value: []any{handle("k"), ref(fileID, "checksum")}, rotate: true,
			wants: map[string]string{otherID: "update [content]"}},
	} {
		t.Run(tc.why, func(t *testing.T) {
			v := &vault{key: "key", values: map[string]string{"k": "one"}}
			c := network()
			c.nodes[tc.holder].Properties["content"] = tc.value
			s := applied(t, c)
			text, _ := plan.SecretText(tc.value, v.resolve)
			recorded, _ := v.Digest(text, tc.holder+":content")
			s.Rows[tc.holder].SecretDigests = map[string]string{"content": recorded}
			if _, err := plan.NewMove(s, fileID, newID, plan.Secrets{Resolve: (&vault{}).resolve, Digests: v}); !model.IsKind(err, model.SecretsError) {
				t.Errorf("without the secret: %v, want a SecretsError", err)
			}
			if tc.rotate {
				v.values["k"] = "two"
			}
			c = renamedConfig(c, map[string]string{fileID: newID})
			byAlias := verdicts(mustPlan(t, c, s, v.with))
			move(t, s, fileID, newID, plan.Secrets{Resolve: v.resolve, Digests: v})
			if got := verdicts(mustPlan(t, c, s, v.with)); !maps.Equal(got, tc.wants) || !maps.Equal(byAlias, tc.wants) {
				t.Errorf("changes %v, with an alias %v, want %v", got, byAlias, tc.wants)
			}
		})
	}
}

func TestRenameOfAnUnconfirmedRow(t *testing.T) {
	for _, tc := range []struct {
		why, account          string
		wasConfirmed, refused bool
	}{
		{why: "its object is tagged with the old id", account: "111", refused: true},
		{why: "after an interrupted delete the object is known", account: "111", wasConfirmed: true},
		{why: "a file has no tag"},
	} {
		c := network()
		s := applied(t, c)
		row := s.Rows[fileID]
		row.Status, row.Account, row.WasConfirmed = state.StatusCreating, tc.account, tc.wasConfirmed
		rename(c, fileID)
		_, aliased := c.plan(t, s)
		_, moved := plan.NewMove(s, fileID, newID, plan.Secrets{})
		for _, err := range []error{aliased, moved} {
			if (err != nil) != tc.refused || err != nil && !strings.Contains(err.Error(), "never confirmed") {
				t.Errorf("%s: %v", tc.why, err)
			}
		}
	}
}
