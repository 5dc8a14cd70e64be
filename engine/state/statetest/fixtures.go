package statetest

import (
	"fmt"
	"testing"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// These fixtures set up a state.OperatorStore for the suite and for a store's own tests. Any error fails the test.

// NewPartition creates a partition and returns its id.
func NewPartition(t testing.TB, s state.OperatorStore) string {
	t.Helper()
	id := uuid.NewString()
	if err := s.EnsurePartition(t.Context(), id, "team-a", "web"); err != nil {
		t.Fatal(err)
	}
	return id
}

// TakeEpoch mints and claims an epoch for a holder.
func TakeEpoch(t testing.TB, s state.OperatorStore, partition, holder string) model.Fence {
	t.Helper()
	epoch, err := s.Mint(t.Context(), partition)
	if err != nil {
		t.Fatal(err)
	}
	fence := model.Fence{Epoch: epoch, Holder: holder}
	if err := s.Claim(t.Context(), partition, fence, "lease", int32(epoch)); err != nil {
		t.Fatal(err)
	}
	return fence
}

// FilledPartition makes a partition that records some nodes and has an output and a name.
func FilledPartition(t testing.TB, s state.OperatorStore, namespace, name string, nodes int) (id string, serial int64) {
	t.Helper()
	id = uuid.NewString()
	if err := s.EnsurePartition(t.Context(), id, namespace, name); err != nil {
		t.Fatal(err)
	}
	if err := s.ClaimStackNames(t.Context(), id, namespace, []string{"of-" + id}); err != nil {
		t.Fatal(err)
	}
	batch := state.Batch{SetOutputs: map[string]state.Output{"s:x": {Value: "1"}}}
	for i := range nodes {
		provider := "local"
		if i == 0 {
			provider = "aws"
		}
		row := &state.Row{ID: fmt.Sprintf("s:t:n%d", i), Provider: provider}
		batch.PutRows = append(batch.PutRows, row)
		if i == 1 {
			batch.PutPending = []*state.PendingDestroy{{NodeID: row.ID, Row: row, Mode: state.DestroyBeforeCreate}}
		}
	}
	if err := s.Commit(t.Context(), id, TakeEpoch(t, s, id, "run"), batch); err != nil {
		t.Fatal(err)
	}
	return id, 1
}

// EndPartition ends a partition that is at this serial.
func EndPartition(t testing.TB, s state.OperatorStore, id string, serial int64, why state.EndReason) {
	t.Helper()
	if ended, err := s.DeletePartition(t.Context(), id, serial, why); err != nil || !ended {
		t.Fatalf("ended %v, %v", ended, err)
	}
}

// Proposal returns a plan record for an object generation and changeset digest. seen is the record generation that its
// planner saw.
func Proposal(seen, objectGeneration int64, digest string) *state.PlanRecord {
	return &state.PlanRecord{
		ID: uuid.NewString(), Generation: seen, Status: state.PlanPlanned,
		Head: state.Head{UID: "uid", Generation: objectGeneration, SourceKind: "configMap", SourceRef: "configs/main.py",
			Revision: "sha256:01", ArtifactDigest: "sha256:02"},
		InputsDigest: "sha256:03", PolicyDigest: "sha256:04", BaseSerial: 7, ChangesetDigest: digest,
		Body: []byte(`{"z":1, "a":1.0}`), Text: "+ s:local.File:a\n", Summary: state.PlanSummary{Create: 1, Destructive: true}, CreatedBy: "run-1",
	}
}

// PlanFixture is the plan records of one partition.
type PlanFixture struct {
	testing.TB
	Store state.OperatorStore
	Plans state.Plans
	ID    string // of the partition
}

// NewPlanFixture makes a partition without plans.
func NewPlanFixture(t testing.TB, s state.OperatorStore) PlanFixture {
	return PlanFixture{TB: t, Store: s, Plans: s.Plans(), ID: NewPartition(t, s)}
}

// Propose records a plan.
func (f PlanFixture) Propose(p *state.PlanRecord) *state.PlanRecord {
	f.Helper()
	got, err := f.Plans.Propose(f.Context(), f.ID, p)
	if err != nil {
		f.Fatal(err)
	}
	return got
}

// Current returns the current plan.
func (f PlanFixture) Current() *state.PlanRecord {
	f.Helper()
	got, err := f.Plans.Current(f.Context(), f.ID)
	if err != nil {
		f.Fatal(err)
	}
	return got
}

// Advance reports whether the plan was moved.
func (f PlanFixture) Advance(id string, from, to state.PlanStatus, fence *model.Fence) bool {
	f.Helper()
	ok, err := f.Plans.Advance(f.Context(), f.ID, id, []state.PlanStatus{from}, to, "because", fence)
	if err != nil {
		f.Fatal(err)
	}
	return ok
}

func load(t testing.TB, s state.Reader, partition string) *state.Snapshot {
	t.Helper()
	snapshot, err := s.Load(t.Context(), partition)
	if err != nil {
		t.Fatal(err)
	}
	return snapshot
}

// wantKind requires an error of the given kind, or nil if kind is "".
func wantKind(t testing.TB, reason string, err error, kind model.Kind) {
	t.Helper()
	if (err == nil) != (kind == "") || err != nil && !model.IsKind(err, kind) {
		t.Errorf("%s: %v, want %q", reason, err, kind)
	}
}
