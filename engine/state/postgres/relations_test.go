package postgres

import (
	"slices"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

// A schema of somebody else runs nothing of theirs.
func TestOnlyTablesAreRead(t *testing.T) {
	dsn := devenv.Database(t)
	const endless = "with recursive n(i) as (select 1 union all select (i + 1) % 7 from n) select "
	for i, c := range []struct {
		reason, mentions string
		legacyTx         bool
		statements       []string
	}{
		{"a view that never ends", "a view, nodes", false, []string{"alter table nodes rename to x", "create view nodes as " + endless + "i from n"}},
		{"in place of what says which form it is", "a view, schema_migrations", false, []string{"alter table schema_migrations rename to x", "create view schema_migrations as " + endless + "i as version from n"}},
		{"a materialized view", "a materialized view, outputs", false, []string{"alter table outputs rename to x", "create materialized view outputs as select 1 as key"}},
		{"a rule", "a table with rules, outputs", false, []string{"create rule later as on insert to outputs do also select pg_sleep(1)"}},
		{"a sequence", "another thing, plans", false, []string{"alter table plans rename to x", "create sequence plans"}},
		{"a view in the older form", "a view, nodes", true, []string{"alter table nodes rename to x", "create view nodes as select x.outputs_json from x, (" + endless + "i from n) as y"}},
		{"a view of its serial", "a view, meta", true, []string{"drop table meta", "create view meta as " + endless + "i::text as key, i::text as value from n"}},
	} {
		t.Run(c.reason, func(t *testing.T) {
			schema := "theirs_" + string(rune('a'+i))
			change := func(o *Options) { o.Schema, o.Installation = schema, state.CommandLineInstallation }
			made := open(t, dsn, change)
			statements := c.statements
			if c.legacyTx {
				statements = slices.Concat([]string{"create schema " + schema}, statetest.LegacySQL("jsonb", "boolean", true), c.statements)
			} else {
				statetest.TakeEpoch(t, made, statetest.NewPartition(t, made), "before")
			}
			for _, statement := range statements {
				if _, err := made.pool.Exec(t.Context(), statement); err != nil {
					t.Fatalf("%s: %v", statement, err)
				}
			}
			s := open(t, dsn, change)
			_, loadErr := s.Load(t.Context(), state.CommandLinePartition)
			_, serialErr := s.Serial(t.Context(), state.CommandLinePartition)
			_, holdsErr := s.Holds(t.Context(), state.CommandLinePartition)
			_, mintErr := s.Mint(t.Context(), state.CommandLinePartition)
			for what, err := range map[string]error{"load": loadErr, "serial": serialErr, "holds": holdsErr, "mint": mintErr} {
				if !model.IsKind(err, model.StateError) || model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), c.mentions) {
					t.Errorf("%s: %v; want a user's StateError that mentions %q", what, err, c.mentions)
				}
			}
		})
	}
}

// What is checked is all that there is.
func TestOurRelations(t *testing.T) {
	s := open(t, devenv.Database(t))
	statetest.TakeEpoch(t, s, statetest.NewPartition(t, s), "run")
	for _, table := range query[string](t, s, "select relname::text from pg_class where relnamespace = 'atlantide'::regnamespace and relkind in ('r', 'p')") {
		if !slices.Contains(ourRelations, table) {
			t.Errorf("the table %s may be a view", table)
		}
	}
}
