package statetest

import (
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func newOwner() state.Owner {
	return state.Owner{Namespace: "team-a", Name: uuid.NewString(), UID: uuid.NewString()}
}

func bind(t testing.TB, s state.OperatorStore, owner state.Owner, preferred string) *state.Partition {
	t.Helper()
	p, _, err := s.Bind(t.Context(), owner, preferred)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func testBind(t testing.TB, fresh NewDatabase) {
	open := fresh(t)
	ours, theirs := open(installation), open("other")
	for _, c := range []struct {
		reason           string
		by               state.OperatorStore // that has an earlier partition of the name
		nodes            int
		ended            state.EndReason
		adopted, refused bool
	}{
		{"an orphan is adopted", ours, 1, state.EndedOrphaned, true, false},
		{"one that was destroyed is not", ours, 0, state.EndedDestroyed, false, false},
		{"one that lives keeps the name", ours, 0, "", false, true},
		{"what vanished would be made twice", ours, 1, state.EndedVanished, false, true},
		{"unless it records nothing", ours, 0, state.EndedVanished, false, false},
		{"another installation has the name before its first run", theirs, 0, "", false, true},
		{"its orphans are not ours to adopt", theirs, 1, state.EndedOrphaned, false, true},
		{"what it destroyed is in nobody's way", theirs, 0, state.EndedDestroyed, false, false},
	} {
		owner := newOwner()
		earlier, serial := FilledPartition(t, c.by, owner.Namespace, owner.Name, c.nodes)
		if c.ended != "" {
			EndPartition(t, c.by, earlier, serial, c.ended)
		}
		p, adopted, err := ours.Bind(t.Context(), owner, earlier)
		found, refused := errors.AsType[*state.DuplicatePartitionError](err)
		owned, lookErr := ours.PartitionOf(t.Context(), owner.UID)
		switch {
		case refused != c.refused, adopted != c.adopted, (err != nil) != refused, lookErr != nil, (owned == nil) != refused:
			t.Errorf("%s: adopted %t, %v; owns %+v, %v", c.reason, adopted, err, owned, lookErr)
		case refused && (len(found.Own)+len(found.Foreign) != 1 || (len(found.Own) == 1) != (c.by == ours)):
			t.Errorf("%s: %+v", c.reason, *found)
		case !refused && ((p.ID == earlier) != adopted || p.ID == owner.UID || p.Ended != "" || p.ID != bind(t, ours, owner, "").ID):
			t.Errorf("%s: %+v", c.reason, p)
		}
		abroad := state.Owner{Namespace: "team-b", Name: owner.Name, UID: uuid.NewString()}
		if bind(t, ours, abroad, earlier).ID == earlier {
			t.Errorf("%s: another namespace got the partition", c.reason)
		}
		if _, err := theirs.PartitionOf(t.Context(), abroad.UID); !errors.Is(err, state.ErrForeignInstallation) {
			t.Errorf("%s: the same Stack in another installation: %v", c.reason, err)
		}
	}
}

func testBindPrefers(t testing.TB, fresh NewDatabase) {
	s, id := fresh(t)(installation), uuid.NewString()
	for _, c := range []struct {
		reason, preferred string
		taken             bool
	}{
		{"an unused id", id, true},
		{"one that is in use", id, false},
		{"no UUID", "../x", false},
		{"that of the command line", state.CommandLinePartition, false},
	} {
		if p := bind(t, s, newOwner(), c.preferred); (p.ID == c.preferred) != c.taken {
			t.Errorf("%s: %+v", c.reason, p)
		}
	}
}

// Of two installations that see a name for the first time, one gets it.
func testBindRaces(t testing.TB, fresh NewDatabase) {
	open := fresh(t)
	ours, theirs := open(installation), open("other")
	for range 20 {
		owner := newOwner()
		rival := state.Owner{Namespace: owner.Namespace, Name: owner.Name, UID: uuid.NewString()}
		var both sync.WaitGroup
		var rivalErr error
		both.Go(func() { _, _, rivalErr = theirs.Bind(t.Context(), rival, "") })
		_, _, err := ours.Bind(t.Context(), owner, "")
		if both.Wait(); (err == nil) == (rivalErr == nil) {
			t.Fatalf("%v, and the rival: %v", err, rivalErr)
		}
	}
}

// An operation begun for the previous owner cannot affect an adopted partition.
func testReadoption(t testing.TB, fresh NewDatabase) {
	s, owner := fresh(t)(installation), newOwner()
	id := bind(t, s, owner, "").ID
	late, stale := TakeEpoch(t, s, id, "late"), Proposal(0, 9, "d")
	stale.Head.UID = owner.UID
	EndPartition(t, s, id, 0, state.EndedOrphaned)
	orphan := bind(t, s, owner, "")
	if orphan.Ended != state.EndedOrphaned {
		t.Errorf("the owner that let it go got it back: %+v", orphan)
	}
	owner.UID = uuid.NewString()
	adopted := bind(t, s, owner, "")
	wantKind(t, "its run", s.Commit(t.Context(), id, late, state.Batch{}), model.FencedWriteError)
	if _, err := s.Plans().Propose(t.Context(), id, stale); !errors.Is(err, state.ErrStalePlan) {
		t.Errorf("its plan: %v", err)
	}
	if ended, err := s.DeletePartition(t.Context(), id, orphan.Serial, state.EndedOrphaned); ended || err != nil {
		t.Errorf("its deletion: %t, %v", ended, err)
	}
	EndPartition(t, s, id, adopted.Serial, state.EndedOrphaned)
	if begun, err := s.BeginPurge(t.Context(), id, orphan.Serial); begun || err != nil {
		t.Errorf("a purge that was meant for the first orphaning: %t, %v", begun, err)
	}
}

func testSupersede(t testing.TB, fresh NewDatabase) {
	open, owner := fresh(t), newOwner()
	s, importer := open(installation), open("other")
	id, serial := FilledPartition(t, s, owner.Namespace, owner.Name, 1)
	supersede := func(what string, want bool) {
		if got, err := importer.Supersede(t.Context(), id); got != want || err != nil {
			t.Fatalf("%s: %t, %v", what, got, err)
		}
	}
	supersede("a live partition", false)
	EndPartition(t, s, id, serial, state.EndedOrphaned)
	supersede("an orphan", true)
	supersede("the same again", true)
	if p := bind(t, s, owner, id); p.ID == id || p.Resources > 0 {
		t.Errorf("a new Stack of that name got %+v", p)
	}
	if found, err := s.Orphans(t.Context(), owner.Namespace, 2); err != nil || len(found) != 1 || !found[0].Orphaned() {
		t.Errorf("orphans: %+v, %v", found, err)
	}
	if found, err := s.StackPartitions(t.Context(), id, 1); err != nil || len(found) != 1 || found[0].Resources != 1 {
		t.Errorf("by its id: %+v, %v", found, err)
	}
	if _, err := s.PurgePartition(t.Context(), id, owner.Namespace); err != nil {
		t.Fatal(err)
	}
	supersede("a purged partition", true)
	if p, err := s.Partition(t.Context(), id); err != nil || p.Ended != state.EndedPurged {
		t.Errorf("after the purge: %+v, %v", p, err)
	}
}

func testAdoptionRacesAPurge(t testing.TB, fresh NewDatabase) {
	s := fresh(t)(installation)
	for i := range 20 {
		owner := newOwner()
		id, serial := FilledPartition(t, s, owner.Namespace, owner.Name, 1)
		EndPartition(t, s, id, serial, state.EndedOrphaned)
		var both sync.WaitGroup
		var begun bool
		var purgeErr error
		both.Go(func() { begun, purgeErr = s.BeginPurge(t.Context(), id, serial+1) })
		_, adopted, err := s.Bind(t.Context(), owner, "")
		if both.Wait(); err != nil || purgeErr != nil || adopted == begun {
			t.Fatalf("round %d: adopted %t (%v), purged %t (%v)", i, adopted, err, begun, purgeErr)
		}
		if last, err := s.Orphans(t.Context(), owner.Namespace, 1); begun && (len(last) == 0 || last[0].ID != id) {
			t.Fatalf("a purge that was not finished is not found again: %+v, %v", last, err)
		}
	}
}

func testHeartbeat(t testing.TB, fresh NewDatabase) {
	open, owner := fresh(t), newOwner()
	ours, theirs := open(installation), open("other")
	FilledPartition(t, theirs, owner.Namespace, owner.Name, 1)
	for _, c := range []struct {
		reason   string
		beating  state.OperatorStore
		validFor time.Duration
		silent   bool
	}{
		{"ours says nothing about them", ours, time.Hour, true},
		{"theirs is valid", theirs, time.Hour, false},
		{"their latest has expired", theirs, 0, true},
	} {
		wantKind(t, "a heartbeat", c.beating.Heartbeat(t.Context(), c.validFor), "")
		_, _, err := ours.Bind(t.Context(), owner, "")
		found, ok := errors.AsType[*state.DuplicatePartitionError](err)
		if !ok || found.Foreign[0].Installation != "other" || found.Foreign[0].Silent != c.silent {
			t.Errorf("%s: %#v, %v", c.reason, found, err)
		}
	}
}

func testStackPartitions(t testing.TB, fresh NewDatabase) {
	open := fresh(t)
	s := open(installation)
	orphan, serial := FilledPartition(t, s, "a", "web", 1)
	EndPartition(t, s, orphan, serial, state.EndedOrphaned)
	destroyed, serial := FilledPartition(t, s, "a", "web", 0)
	EndPartition(t, s, destroyed, serial, state.EndedDestroyed)
	theirs, _ := FilledPartition(t, open("other"), "b", "web", 1)
	FilledPartition(t, s, "", "", 1) // as that of the command line
	for _, c := range []struct {
		reason, selector string
		limit            int
		want             []string
	}{
		{"of all installations, orphans last", "", 9, []string{theirs, orphan}},
		{"no more than asked for", "", 1, []string{theirs}},
		{"by name", "a/web", 9, []string{orphan}},
		{"by id", theirs, 9, []string{theirs}},
		{"a name needs its namespace", "web", 9, nil},
	} {
		found, err := s.StackPartitions(t.Context(), c.selector, c.limit)
		if err != nil || !slices.EqualFunc(found, c.want, func(p state.Partition, id string) bool { return p.ID == id && p.Resources == 1 }) {
			t.Errorf("%s: %+v, %v", c.reason, found, err)
		}
	}
}
