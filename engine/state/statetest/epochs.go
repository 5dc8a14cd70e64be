package statetest

import (
	"errors"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// N-25: epochs only grow, whatever the order of claims.
func testClaim(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	partition := NewPartition(t, s)
	for range 5 {
		if _, err := s.Mint(t.Context(), partition); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		reason      string
		fence       model.Fence
		leaseUID    string
		transitions int32
		ok          bool
	}{
		{"the first claim", model.Fence{Epoch: 2, Holder: "a"}, "lease-1", 1, true},
		{"its answer was lost and it is asked again", model.Fence{Epoch: 2, Holder: "a"}, "lease-1", 1, true},
		{"the same epoch for somebody else", model.Fence{Epoch: 2, Holder: "b"}, "lease-1", 2, false},
		{"an older epoch, late", model.Fence{Epoch: 1, Holder: "b"}, "lease-1", 2, false},
		{"an older acquisition of the same lease", model.Fence{Epoch: 3, Holder: "b"}, "lease-1", 1, false},
		{"a newer epoch and a later acquisition", model.Fence{Epoch: 3, Holder: "b"}, "lease-1", 2, true},
		{"a lease that was deleted and made again counts from the start", model.Fence{Epoch: 4, Holder: "c"}, "lease-2", 1, true},
		{"an epoch that nobody minted", model.Fence{Epoch: 99, Holder: "d"}, "lease-2", 2, false},
		{"nobody", model.Fence{Epoch: 5}, "lease-2", 2, false},
	} {
		err := s.Claim(t.Context(), partition, c.fence, c.leaseUID, c.transitions)
		if c.ok && err != nil || !c.ok && !model.IsKind(err, model.LockError) {
			t.Errorf("%s: %v", c.reason, err)
		}
		held := s.CheckFence(t.Context(), partition, c.fence) == nil
		if held != c.ok {
			t.Errorf("%s: the fence stands: %v", c.reason, held)
		}
	}
}

func testClearHolder(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	partition := NewPartition(t, s)
	first := TakeEpoch(t, s, partition, "a")
	second := TakeEpoch(t, s, partition, "b")

	if err := s.ClearHolder(t.Context(), partition, first); err != nil {
		t.Fatal(err)
	}
	if err := s.CheckFence(t.Context(), partition, second); err != nil {
		t.Errorf("a late release of another epoch took the lock away: %v", err)
	}
	for range 2 { // harmless when repeated
		if err := s.ClearHolder(t.Context(), partition, second); err != nil {
			t.Fatal(err)
		}
	}
	wantKind(t, "a write after the release", s.Commit(t.Context(), partition, second, state.Batch{}), model.FencedWriteError)
	wantKind(t, "a write as nobody", s.Commit(t.Context(), partition, model.Fence{Epoch: second.Epoch}, state.Batch{}), model.FencedWriteError)
	if third := TakeEpoch(t, s, partition, "c"); third.Epoch <= second.Epoch {
		t.Errorf("epoch %d after %d", third.Epoch, second.Epoch)
	}
}

// 6.10: a partition is bound to the installation that made it.
func testTwoInstallations(t testing.TB, fresh NewDatabase) {
	open := fresh(t)
	ours := open(installation)
	theirs := open("other-cluster")
	partition := NewPartition(t, ours)
	held := TakeEpoch(t, ours, partition, "a")

	_, mintErr := theirs.Mint(t.Context(), partition)
	for reason, err := range map[string]error{
		"ensure": theirs.EnsurePartition(t.Context(), partition, "team-a", "web"),
		"mint":   mintErr,
		"claim":  theirs.Claim(t.Context(), partition, model.Fence{Epoch: 2, Holder: "b"}, "x", 1),
	} {
		if !errors.Is(err, state.ErrForeignInstallation) || model.ClassOf(err) != model.ClassUser {
			t.Errorf("%s: %v, want a user error that names the installation", reason, err)
		}
	}
	if ended, err := theirs.DeletePartition(t.Context(), partition, 0, state.EndedOrphaned); ended || !errors.Is(err, state.ErrForeignInstallation) {
		t.Errorf("another installation ended it: %v, %v", ended, err)
	}
	if err := ours.CheckFence(t.Context(), partition, held); err != nil {
		t.Errorf("another installation fenced our run: %v", err)
	}
}

// A retried batch whose answer was lost changes nothing but the serial.
func testCommitIsRepeatable(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	partition := NewPartition(t, s)
	fence := TakeEpoch(t, s, partition, "run")
	row := &state.Row{ID: "s:local.Null:a", Type: "local.Null", Status: state.StatusCreated}
	batch := state.Batch{PutRows: []*state.Row{row, row}, DeleteRows: []string{"s:local.Null:gone", "bad\x00id"}, RemoveOutputs: []string{"s:x"}}
	for range 2 {
		if err := s.Commit(t.Context(), partition, fence, batch); err != nil {
			t.Fatal(err)
		}
	}
	got, err := s.Load(t.Context(), partition)
	if err != nil || len(got.Rows) != 1 || got.Serial != 2 || got.Rows[row.ID].UpdatedAt.IsZero() {
		t.Errorf("after two commits: %+v, %v", got, err)
	}
}
