package postgres

import (
	"errors"
	"testing"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

func TestPartitionsNamedByUIDKeepTheirIDs(t *testing.T) {
	s := open(t, devenv.Database(t))
	if err := s.migrateTo(t.Context(), 7); err != nil {
		t.Fatal(err)
	}
	lives, older, newer := uuid.NewString(), uuid.NewString(), uuid.NewString()
	exec(t, s, `insert into partitions (id, installation, namespace, name, serial, ended_by, deleted_at) values
		($2, $1, 'a', 'web', 5, '', null), ($3, $1, 'a', 'db', 5, 'orphaned', '2020-01-01'), ($4, $1, 'a', 'db', 5, 'orphaned', '2021-01-01')`,
		installation, lives, older, newer)
	for _, c := range []struct {
		reason, name, uid, want string
		serial                  int64
	}{
		{"a Stack finds its partition unchanged", "web", lives, lives, 5},
		{"of several orphans the latest is adopted", "db", "new", newer, 6},
	} {
		p, _, err := s.Bind(t.Context(), state.Owner{Namespace: "a", Name: c.name, UID: c.uid}, "")
		if err != nil || p.ID != c.want || p.Serial != c.serial {
			t.Errorf("%s: %+v, %v", c.reason, p, err)
		}
	}
}

func TestHeartbeatGrowsOld(t *testing.T) {
	s := open(t, devenv.Database(t))
	if err := s.Check(t.Context()); err != nil {
		t.Fatal(err)
	}
	exec(t, s, "insert into partitions (id, installation, namespace, name) values (gen_random_uuid(), 'other', 'a', 'web')")
	exec(t, s, "insert into heartbeats values ('other', now() - interval '1 minute', '1 minute')")
	_, _, err := s.Bind(t.Context(), state.Owner{Namespace: "a", Name: "web", UID: "u"}, "")
	if found, ok := errors.AsType[*state.DuplicatePartitionError](err); !ok || !found.Foreign[0].Silent {
		t.Errorf("%+v, %v", found, err)
	}
}
