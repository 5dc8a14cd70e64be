package statetest

import (
	"testing"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// SC-22: each installation records its sealing key, and only one of two concurrent changes succeeds.
func testSealingKey(t testing.TB, fresh NewDatabase) {
	open := fresh(t)
	mine, other := open(installation), open("another")
	record := func(s state.OperatorStore, was, id string, want bool) {
		t.Helper()
		if did, err := s.RecordSealingKey(t.Context(), was, id); err != nil || did != want {
			t.Errorf("from %q to %q: %v, %v, want %v", was, id, did, err, want)
		}
	}
	recorded := func(s state.OperatorStore, want string) {
		t.Helper()
		if id, err := s.SealingKey(t.Context()); err != nil || id != want {
			t.Errorf("recorded is %q, %v, want %q", id, err, want)
		}
	}
	recorded(mine, "")
	record(mine, "one", "two", false)
	record(mine, "", "one", true)
	record(mine, "", "two", false)
	recorded(mine, "one")
	record(mine, "one", "two", true)
	record(mine, "one", "three", false)
	recorded(mine, "two")
	recorded(other, "")
}

// SC-22: NeedsSealingKey finds key-dependent data in every location, without false positives.
func testHoldsKeyed(t testing.TB, fresh NewDatabase) {
	sealed := map[string]any{"$sealed": "v3:00000000:AAAA"}
	row := func(change func(*state.Row)) *state.Row {
		r := &state.Row{ID: "s:t:a", RowUID: uuid.NewString(), Outputs: map[string]any{"text": "$sealed"}}
		change(r)
		return r
	}
	for _, c := range []struct {
		reason string
		batch  state.Batch
		want   bool
	}{
		{"a plain row", state.Batch{PutRows: []*state.Row{row(func(*state.Row) {})}}, false},
		{"the digest of another stack's output has no key", state.Batch{PutRows: []*state.Row{row(func(r *state.Row) {
			r.SecretDigests = map[string]string{"$stack_output:s:x": "sha256:0"}
		})}}, false},
		{"a sealed output of a node", state.Batch{PutRows: []*state.Row{row(func(r *state.Row) { r.Outputs["value"] = sealed })}}, true},
		{"the digest of a secret", state.Batch{PutRows: []*state.Row{row(func(r *state.Row) { r.SecretDigests = map[string]string{"content": "00"} })}}, true},
		{"the digest of a sensitive reference", state.Batch{PutRows: []*state.Row{row(func(r *state.Row) { r.RefDigests = map[string]string{"content": "salted:00"} })}}, true},
		{"the old half of a replace", state.Batch{PutPending: []*state.PendingDestroy{{
			NodeID: "s:t:a", Mode: state.CreateBeforeDestroy, Row: row(func(r *state.Row) { r.Outputs["value"] = sealed })}}}, true},
		{"a committed output", state.Batch{SetOutputs: map[string]state.Output{"s:x": {Value: sealed, Sensitive: true}}}, true},
	} {
		t.Log(c.reason)
		open := fresh(t)
		s := open(installation)
		partition := NewPartition(t, s)
		if err := s.Commit(t.Context(), partition, TakeEpoch(t, s, partition, "h"), c.batch); err != nil {
			t.Fatal(err)
		}
		if holds, err := s.NeedsSealingKey(t.Context()); err != nil || holds != c.want {
			t.Errorf("holds %v, %v, want %v", holds, err, c.want)
		}
		other := open("another")
		if holds, err := other.NeedsSealingKey(t.Context()); err != nil || holds {
			t.Errorf("another installation holds %v, %v", holds, err)
		}
	}
}
