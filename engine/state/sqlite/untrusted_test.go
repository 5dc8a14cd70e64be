package sqlite

import (
	"database/sql"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
)

// A file of somebody else runs nothing of theirs: only tables are read and written.
func TestOnlyTablesAreRead(t *testing.T) {
	const endless = "with recursive n(i) as (select 1 union all select i + 1 from n) select "
	ours := func(statements ...string) []string { return statements }
	edited := func(statements ...string) []string {
		return append([]string{"pragma writable_schema = on"}, statements...)
	}
	older := func(statements ...string) []string {
		return append(statetest.LegacySQL("text", "integer", true), statements...)
	}
	for _, c := range []struct {
		reason, mentions string
		legacyTx         bool
		statements       []string
	}{
		{"a view that never ends", "view 'nodes'", false, ours("drop table nodes", "create view nodes as "+endless+"i as id, i as partition_id, 's:t:a' as type from n")},
		{"whatever the case of its name", "view 'Nodes'", false, ours("drop table nodes", "create view Nodes as select 1")},
		{"a view that says which schema it is", "view 'schema_migrations'", false, ours("alter table schema_migrations rename to x", "create view schema_migrations as "+endless+"i as version from n")},
		{"a view of outputs", "view 'outputs'", false, ours("drop table outputs", "create view outputs as select 1")},
		{"a trigger", "trigger 'then'", false, ours("create trigger \"then\" after insert on partitions begin delete from outputs; end")},
		{"a computed column", "'nodes' of the state file is virtual", false, ours("alter table nodes add column big as (hex(zeroblob(100000000)))")},
		{"a virtual table", "'outputs' of the state file is virtual", false, ours("drop table outputs", "create virtual table outputs using fts5(key)")},
		{"a trigger that claims a page", "trigger 'then'", false, edited("create trigger \"then\" after insert on partitions begin delete from outputs; end", "update sqlite_master set rootpage = 2 where name = 'then'")},
		{"a view that claims a page", "is damaged", false, edited("drop table outputs", "create view outputs as select 1", "update sqlite_master set rootpage = 2 where name = 'outputs'")},
		{"a trigger that claims to be a table", "is damaged", false, edited("create trigger \"then\" after insert on partitions begin delete from outputs; end", "update sqlite_master set rootpage = 2, type = 'table' where name = 'then'")},
		{"a trigger that claims to be on another table", "is damaged", false, edited("create trigger \"then\" after insert on partitions begin delete from outputs; end", "update sqlite_master set tbl_name = 'x' where name = 'then'")},
		{"a view that claims another name", "is damaged", false, edited("drop table outputs", "create view outputs as select 1", "update sqlite_master set name = 'x', tbl_name = 'x' where name = 'outputs'")},
		{"a view that claims a name in its text", "is damaged", false, edited("drop table outputs", "create view outputs as select 1", "update sqlite_master set name = '/**/outputs', tbl_name = 'x', sql = 'CREATE VIEW /**/outputs as select 1' where name = 'outputs'")},
		{"a table that claims another name", "is damaged", false, edited("drop table outputs", "create table outputs (key, big as (1))", "update sqlite_master set name = 'x', tbl_name = 'x' where name = 'outputs'")},
		{"an index on an expression", "index 'i' of the state file is virtual or computes something", false, ours("create index i on nodes (hex(zeroblob(1000)))")},
		{"an index of some rows", "index 'i' of the state file is virtual or computes something", false, ours("create index i on nodes (id) where length(id) > 1")},
		{"a default that is computed", "'nodes' of the state file is virtual or computes something", false, edited("update sqlite_master set sql = replace(sql, 'default ''''', 'default (hex(zeroblob(1000)))') where name = 'nodes'")},
		{"a check", "'outputs' of the state file is virtual or computes something", false, ours("drop table outputs", "create table outputs (key CHECK (length(hex(zeroblob(1000))) > 1))")},
		{"a view in the older form", "view 'nodes'", true, older("alter table nodes rename to x", "create view nodes as select i from ("+endless+"i from n)")},
		{"a view of its serial", "view 'meta'", true, older("drop table meta", "create view meta as "+endless+"i as key, i as value from n")},
		{"a view of its locks", "view 'locks'", true, older("drop table locks", "create view locks as select 1")},
	} {
		t.Run(c.reason, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "state.db")
			if !c.legacyTx {
				s := open(t, path)
				take(t, s, "before")
				if err := s.Close(); err != nil {
					t.Fatal(err)
				}
			}
			db, err := sql.Open("sqlite", path)
			if err != nil {
				t.Fatal(err)
			}
			db.SetMaxOpenConns(1) // a pragma is one connection's
			for _, statement := range c.statements {
				if _, err := db.ExecContext(t.Context(), statement); err != nil {
					t.Fatalf("%s: %v", statement, err)
				}
			}
			if err := db.Close(); err != nil {
				t.Fatal(err)
			}
			s := open(t, path)
			_, loadErr := s.Load(t.Context(), partition)
			_, serialErr := s.Serial(t.Context(), partition)
			_, takeErr := s.TakeLock(t.Context(), partition, "run", time.Hour)
			for what, err := range map[string]error{"load": loadErr, "serial": serialErr, "lock": takeErr} {
				if !model.IsKind(err, model.StateError) || model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), c.mentions) {
					t.Errorf("%s: %v; want a user's StateError that mentions %s", what, err, c.mentions)
				}
			}
			if checks := s.Checks(t.Context()); checks[0].Status != state.CheckFail {
				t.Errorf("%+v", checks)
			}
		})
	}
	t.Run("a view of one's own is never read", func(t *testing.T) {
		s := open(t, "")
		take(t, s, "run")
		execSQL(t, s, "create view report as select id from nodes")
		execSQL(t, s, "create view \"a report\"(id) as select id from nodes")
		execSQL(t, s, "create table [a b](c check (c > 0), d default (1 + 1), unique (c))")
		execSQL(t, s, "create table if not exists 'grün'/**/(c)")
		execSQL(t, s, "create index main.mine on nodes (type)")
		execSQL(t, s, "create virtual table found using fts5(key)")
		if _, err := open(t, s.options.Path).Load(t.Context(), partition); err != nil {
			t.Error(err)
		}
	})
}

// What SQLite keeps beside a file is not written where a link leads.
func TestCompanionsAreFiles(t *testing.T) {
	for _, suffix := range []string{"-wal", "-shm", "-journal"} {
		for _, through := range []bool{false, true} { // a link to the state file itself
			dir := t.TempDir()
			path, private := filepath.Join(dir, "state.db"), filepath.Join(dir, "private")
			s := open(t, path)
			take(t, s, "before")
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(private, []byte("theirs"), 0o600); err != nil {
				t.Fatal(err)
			}
			_ = os.Remove(path + suffix)
			if err := os.Symlink(private, path+suffix); err != nil {
				t.Fatal(err)
			}
			if through {
				if err := os.Symlink(path, filepath.Join(dir, "link")); err != nil {
					t.Fatal(err)
				}
				path = filepath.Join(dir, "link")
			}
			if _, err := open(t, path).TakeLock(t.Context(), partition, "run", time.Hour); model.ClassOf(err) != model.ClassUser || err == nil || !strings.Contains(err.Error(), "state.db"+suffix) {
				t.Errorf("%s: %v", suffix, err)
			}
			if data, err := os.ReadFile(private); err != nil || string(data) != "theirs" {
				t.Errorf("%s: %q, %v", suffix, data, err)
			}
		}
	}
}
