package postgres

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

// A purge that is refused touches no table; one of more rows than a statement deletes empties all.
func TestPurgeEmptiesTheTables(t *testing.T) {
	s := open(t, devenv.Database(t))
	id, serial := statetest.FilledPartition(t, s, "team-a", "web", purgeBatch+5)
	before := dump(t, s)
	if _, err := s.PurgePartition(t.Context(), id, "team-a"); err == nil || !cmp.Equal(before, dump(t, s)) {
		t.Fatalf("the purge of a live partition changed something: %v", err)
	}
	statetest.EndPartition(t, s, id, serial, state.EndedOrphaned)
	purged, err := s.PurgePartition(t.Context(), id, "team-a")
	if want := map[string]int{"aws": 1, "local": purgeBatch + 5}; err != nil || !cmp.Equal(want, purged.Resources) {
		t.Errorf("%v, %v", purged, err)
	}
	for _, table := range []string{"nodes", "pending_destroys", "outputs", "stack_names", "plans"} {
		if n := query[int64](t, s, "select count(*) from "+table+" where partition_id = $1", id)[0]; n != 0 {
			t.Errorf("%d rows are left in %s", n, table)
		}
	}
}

// However many Stacks of a name came and went, one that lives or vanished is found.
func TestPartitionsNamedBehindManyThatEnded(t *testing.T) {
	s := open(t, devenv.Database(t))
	vanished, serial := statetest.FilledPartition(t, s, "a", "web", 1)
	statetest.EndPartition(t, s, vanished, serial, state.EndedVanished)
	lives, _ := statetest.FilledPartition(t, s, "a", "web", 1)
	for _, why := range []state.EndReason{state.EndedOrphaned, state.EndedDestroyed, state.EndedPurged} {
		exec(t, s, `insert into partitions (id, installation, namespace, name, created_at, deleted_at, ended_by)
			select gen_random_uuid(), $1, 'a', 'web', now() - interval '1 day', now(), $2 from generate_series(1, 101)`, installation, string(why))
	}
	named, err := s.PartitionsNamed(t.Context(), "a", "web")
	if err != nil || len(named) != 2 || named[0].ID != vanished || named[0].Ended != state.EndedVanished || named[1].ID != lives {
		t.Errorf("%+v, %v; want %s, which vanished, and %s, which lives", named, err, vanished, lives)
	}
}

// What an operator of the release before ended is told apart by what it left.
func TestEndingsOfTheReleaseBefore(t *testing.T) {
	s := open(t, devenv.Database(t))
	ctx := t.Context()
	left, destroyed, lives := uuid.NewString(), uuid.NewString(), uuid.NewString()
	if err := s.migrateTo(ctx, 5); err != nil {
		t.Fatal(err)
	}
	for id, deleted := range map[string]bool{left: true, destroyed: true, lives: false} {
		exec(t, s, "insert into partitions (id, installation, namespace, name, deleted_at) values ($1, $2, 'a', 'web', case when $3 then now() end)", id, installation, deleted)
	}
	exec(t, s, "insert into pending_destroys (partition_id, node_id, row, mode) values ($1, 'n', '{}', '')", left)
	for id, want := range map[string]state.EndReason{left: state.EndedOrphaned, destroyed: state.EndedDestroyed, lives: ""} {
		if p, err := s.Partition(ctx, id); err != nil || p.Ended != want {
			t.Errorf("%+v, want ended %q; %v", p, want, err)
		}
	}
}
