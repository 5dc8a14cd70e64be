package statetest

import (
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"
	"pgregory.net/rapid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func testDeletePartition(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	partition, other := NewPartition(t, s), NewPartition(t, s)
	running := TakeEpoch(t, s, partition, "running")
	if err := s.ClaimStackNames(t.Context(), partition, "team-a", []string{"net"}); err != nil {
		t.Fatal(err)
	}
	if err := s.Commit(t.Context(), partition, running, state.Batch{
		PutRows: []*state.Row{{ID: "net:local.Null:left"}}, SetOutputs: map[string]state.Output{"net:x": {Value: "1"}}}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		reason string
		serial int64
		want   bool
	}{
		{"a row landed since it was looked at", 0, false},
		{"as it was looked at", 1, true},
		{"again, from an older look", 0, true},
	} {
		if ended, err := s.DeletePartition(t.Context(), partition, c.serial, state.EndedOrphaned); err != nil || ended != c.want {
			t.Fatalf("%s: ended %v, %v", c.reason, ended, err)
		}
	}
	wantKind(t, "a run that still writes", s.Commit(t.Context(), partition, running, state.Batch{}), model.FencedWriteError)
	if _, err := s.Mint(t.Context(), partition); err == nil {
		t.Error("a deleted partition gave an epoch")
	}
	if err := s.EnsurePartition(t.Context(), partition, "n", "s"); !errors.Is(err, state.ErrPartitionDeleted) {
		t.Errorf("a deleted partition came back: %v", err)
	}
	if err := s.ClaimStackNames(t.Context(), other, "team-a", []string{"net"}); err != nil {
		t.Errorf("the stack name is not free again: %v", err)
	}
	got, err := s.Load(t.Context(), partition)
	if err != nil || len(got.Rows) != 1 || len(got.Outputs) != 0 {
		t.Errorf("%+v, %v: the record of what was orphaned stays, outputs go", got, err)
	}
	if ended, err := s.DeletePartition(t.Context(), uuid.NewString(), 0, state.EndedOrphaned); err != nil || !ended {
		t.Errorf("deleting what never was: %v, %v", ended, err)
	}
}

// A write that races with deletion either commits first and is noticed, or is fenced. A partition that was ended as
// empty never has a row.
func testDeletePartitionRacesAWrite(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	for range 20 {
		partition := NewPartition(t, s)
		running := TakeEpoch(t, s, partition, "running")
		var wrote error
		var both sync.WaitGroup
		both.Go(func() {
			wrote = s.Commit(t.Context(), partition, running, state.Batch{PutRows: []*state.Row{{ID: "net:local.Null:a"}}})
		})
		ended, err := s.DeletePartition(t.Context(), partition, 0, state.EndedOrphaned)
		both.Wait()
		if err != nil || ended == (wrote == nil) {
			t.Fatalf("ended %v (%v), the write: %v", ended, err, wrote)
		}
	}
}

// N-36, ST-18.
func testClaimStackNames(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	a, b := NewPartition(t, s), NewPartition(t, s)
	fence := TakeEpoch(t, s, a, "run")
	for _, c := range []struct {
		reason    string
		partition string
		namespace string
		names     []string
		taken     bool
	}{
		{reason: "free names", partition: a, namespace: "team-a", names: []string{"web", "net", "net"}},
		{reason: "again", partition: a, namespace: "team-a", names: []string{"net", "web"}},
		{reason: "one of them is taken, so none is given", partition: b, namespace: "team-a", names: []string{"free", "web"}, taken: true},
		{reason: "what was refused left nothing behind", partition: a, namespace: "team-a", names: []string{"free", "net", "web"}},
		{reason: "another namespace has names of its own", partition: b, namespace: "team-b", names: []string{"web"}},
		{reason: "a name that the config no longer has is given up", partition: a, namespace: "team-a", names: []string{"net"}},
		{reason: "so it is free", partition: b, namespace: "team-a", names: []string{"web"}},
	} {
		err := s.ClaimStackNames(t.Context(), c.partition, c.namespace, c.names)
		if c.taken != errors.Is(err, state.ErrNameTaken) || !c.taken && err != nil || c.taken && model.ClassOf(err) != model.ClassUser {
			t.Errorf("%s: %v", c.reason, err)
		}
	}
	if err := s.Commit(t.Context(), a, fence, state.Batch{PutRows: []*state.Row{{ID: "net:local.Null:x"}}}); err != nil {
		t.Fatal(err)
	}
	if err := s.ClaimStackNames(t.Context(), a, "team-a", nil); err != nil {
		t.Fatal(err)
	}
	if err := s.ClaimStackNames(t.Context(), b, "team-a", []string{"net"}); !errors.Is(err, state.ErrNameTaken) {
		t.Errorf("a name with recorded rows went to another Stack: %v", err)
	}
}

func testPurgePartition(t testing.TB, fresh NewDatabase) {
	open := fresh(t)
	s := open(installation)
	id, serial := FilledPartition(t, s, "team-a", "web", 5)
	kept, _ := FilledPartition(t, s, "team-a", "web", 3)
	before := load(t, s, id)
	foreign := open("other")
	for _, c := range []struct {
		reason, partition, namespace string
		by                           state.OperatorStore
	}{
		{"one that lives", id, "team-a", s},
		{"of another installation", id, "team-a", foreign},
		{"of another namespace", id, "team-b", s},
	} {
		if _, err := c.by.PurgePartition(t.Context(), c.partition, c.namespace); model.ClassOf(err) != model.ClassUser {
			t.Errorf("%s: %v", c.reason, err)
		}
	}
	if diff := cmp.Diff(before, load(t, s, id)); diff != "" {
		t.Fatalf("a purge that was refused changed something:\n%s", diff)
	}
	EndPartition(t, s, id, serial, state.EndedOrphaned)
	if _, err := s.PurgePartition(t.Context(), id, "team-b"); model.ClassOf(err) != model.ClassUser {
		t.Errorf("an orphan of another namespace: %v", err)
	}
	purged, err := s.PurgePartition(t.Context(), id, "team-a")
	if want := map[string]int{"aws": 1, "local": 5}; err != nil || !cmp.Equal(want, purged.Resources) {
		t.Errorf("%v, %v", purged, err)
	}
	if left := load(t, s, id); len(left.Rows)+len(left.Pending)+len(left.Outputs) > 0 {
		t.Errorf("left: %+v", left)
	}
	if again, err := s.PurgePartition(t.Context(), id, "team-a"); err != nil || len(again.Resources) != 0 {
		t.Errorf("again: %v, %v", again, err)
	}
	if nothing, err := s.PurgePartition(t.Context(), uuid.NewString(), "team-a"); err != nil || len(nothing.Resources) != 0 {
		t.Errorf("what never was: %v, %v", nothing, err)
	}
	if got, err := s.Partition(t.Context(), id); err != nil || got.Ended != state.EndedPurged || got.Orphaned() {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := s.Load(t.Context(), kept); err != nil || len(got.Rows) != 3 || len(got.Outputs) != 1 {
		t.Errorf("another partition: %+v, %v", got, err)
	}
}

// Under any order of operations, a purge deletes nothing of a live partition and the listings are accurate.
func testPurgeSparesWhatLives(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	rapid.Check(t, func(r *rapid.T) {
		namespace := "ns-" + uuid.NewString()[:8]
		ids := make([]string, 3)
		ended := map[string]state.EndReason{}
		for i := range ids {
			ids[i], _ = FilledPartition(t, s, namespace, "web", 2)
		}
		for range rapid.IntRange(1, 8).Draw(r, "steps") {
			id := rapid.SampledFrom(ids).Draw(r, "id")
			if rapid.Bool().Draw(r, "end") {
				why := rapid.SampledFrom([]state.EndReason{state.EndedOrphaned, state.EndedVanished}).Draw(r, "why")
				EndPartition(t, s, id, 1, why)
				if ended[id] == "" {
					ended[id] = why
				}
				continue
			}
			_, err := s.PurgePartition(t.Context(), id, namespace)
			if lives := ended[id] == ""; lives != (err != nil) {
				r.Fatalf("lives %v, purge %v", lives, err)
			}
			if ended[id] != "" {
				ended[id] = state.EndedPurged
			}
		}
		wantEndings(r, s, namespace, ids, ended)
	})
}

func wantEndings(r *rapid.T, s state.OperatorStore, namespace string, ids []string, ended map[string]state.EndReason) {
	var orphans []string
	for _, id := range ids {
		if p := (state.Partition{Ended: ended[id]}); p.Orphaned() {
			orphans = append(orphans, id)
		}
		got, err := s.Load(r.Context(), id)
		if err != nil || (len(got.Rows) == 2) == (ended[id] == state.EndedPurged) {
			r.Fatalf("%d rows are left, ended %q, %v", len(got.Rows), ended[id], err)
		}
	}
	list, err := s.Orphans(r.Context(), namespace, 100)
	if err != nil {
		r.Fatal(err)
	}
	var listed []string
	for i := range list {
		listed = append(listed, list[i].ID)
	}
	slices.Sort(listed)
	slices.Sort(orphans)
	if !slices.Equal(listed, orphans) {
		r.Fatalf("listed %q, orphans are %q", listed, orphans)
	}
}

func testPartitionLists(t testing.TB, fresh NewDatabase) {
	open := fresh(t)
	s := open(installation)
	lives, _ := FilledPartition(t, s, "a", "web", 1)
	orphan, serial := FilledPartition(t, s, "a", "web", 2)
	EndPartition(t, s, orphan, serial, state.EndedOrphaned)
	gone, serial := FilledPartition(t, s, "a", "web", 0)
	EndPartition(t, s, gone, serial, state.EndedDestroyed)
	vanished, serial := FilledPartition(t, s, "b", "web", 1)
	EndPartition(t, s, vanished, serial, state.EndedVanished)
	other := open("other")
	theirs, _ := FilledPartition(t, other, "a", "web", 1)

	now := time.Now()
	named, err1 := s.PartitionsNamed(t.Context(), "a", "web")
	living, err2 := s.LivePartitions(t.Context(), "", 10)
	behind, err3 := s.LivePartitions(t.Context(), lives, 10)
	ofA, err4 := s.Orphans(t.Context(), "a", 10)
	old, err5 := s.OrphansBefore(t.Context(), now.Add(time.Hour), 10)
	first, err6 := s.OrphansBefore(t.Context(), now.Add(time.Hour), 1)
	young, err7 := s.OrphansBefore(t.Context(), now.Add(-time.Hour), 10)
	if err := errors.Join(err1, err2, err3, err4, err5, err6, err7); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		reason string
		got    []state.Partition
		want   []string
	}{
		{"of a name, without what was destroyed or let go", named, []string{lives}},
		{"that live", living, []string{lives}},
		{"behind the last", behind, nil},
		{"orphans of a namespace", ofA, []string{orphan}},
		{"old orphans", old, []string{orphan, vanished}},
		{"the oldest", first, []string{orphan}},
		{"none is so old", young, nil},
	} {
		var ids []string
		for i := range c.got {
			ids = append(ids, c.got[i].ID)
		}
		if !slices.Equal(ids, c.want) {
			t.Errorf("%s: %q, want %q", c.reason, ids, c.want)
		}
	}
	if p := ofA[0]; p.Resources != 3 || p.Ended != state.EndedOrphaned || p.EndedAt.IsZero() || p.Name != "web" || p.Namespace != "a" {
		t.Errorf("%+v", p)
	}
	if p, err := s.Partition(t.Context(), theirs); p != nil || !errors.Is(err, state.ErrForeignInstallation) {
		t.Errorf("%+v, %v", p, err)
	}
	if p, err := s.Partition(t.Context(), uuid.NewString()); p != nil || err != nil {
		t.Errorf("%+v, %v", p, err)
	}
	unowned, err := s.Unowned(t.Context(), "a", []string{lives, orphan, "no uuid", vanished})
	if want := []string{orphan, vanished, "no uuid"}; err != nil || len(unowned) != 3 {
		t.Errorf("%q, want %q; %v", unowned, want, err)
	}
}

// Load fails once rows, pending destroys or outputs exceed the memory limit, and reports that as ErrLoadLimit, not as
// an outage.
func testLoadLimit(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	lists := make([]any, 10_000) // 30 kB of JSON, and ten times as much in memory
	for i := range lists {
		lists[i] = []any{}
	}
	row := &state.Row{ID: "s:T:a", Type: "T", Kind: model.KindResource, Provider: "p", Status: state.StatusCreated, Properties: map[string]any{"x": lists}}
	for what, batch := range map[string]state.Batch{
		"a row":       {PutRows: []*state.Row{row}},
		"an old half": {PutPending: []*state.PendingDestroy{{NodeID: row.ID, Row: row, Mode: state.DestroyBeforeCreate}}},
		"an output":   {SetOutputs: map[string]state.Output{"s:o": {Value: lists}}},
	} {
		t.Log(what)
		partition := NewPartition(t, s)
		if err := s.Commit(t.Context(), partition, TakeEpoch(t, s, partition, "holder"), batch); err != nil {
			t.Fatal(err)
		}
		_, err := s.Load(state.LimitLoad(t.Context(), 100<<10), partition)
		if !errors.Is(err, state.ErrLoadLimit) || errors.Is(err, state.ErrUnavailable) || model.KindOf(err) != model.StateError {
			t.Errorf("loading it within 100 KiB: %v", err)
		}
		snapshot, err := s.Load(state.LimitLoad(t.Context(), 1<<20), partition)
		if err != nil || snapshot.HeapSize() < 300<<10 {
			t.Errorf("loading it within a MiB: %v", err)
		}
	}
}

func testEndingUnmarks(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	partition := NewPartition(t, s)
	if err := s.Mark(t.Context(), partition, 0, "x"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.DeletePartition(t.Context(), partition, 0, state.EndedOrphaned); err != nil {
		t.Fatal(err)
	}
	if _, marked, err := s.Marked(t.Context(), partition, "x"); marked || err != nil {
		t.Errorf("a partition that was ended is marked: %t, %v", marked, err)
	}
}
