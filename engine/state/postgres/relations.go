package postgres

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// A project file may name a database of somebody else. What stands in for a table of ours,
// a view or a foreign table, runs what its author likes when it is read, and so does a rule
// on one; none of them is read. What still takes long is ended by session's limit.

// ourRelations are the tables of this form and of the older one.
var ourRelations = []string{
	"schema_migrations", "partitions", "nodes", "pending_destroys", "outputs", "stack_names", "plans", "sealing_keys", "heartbeats",
	"runs", "run_events", "meta", "locks",
}

// relationsQuery tells whether the tables were made, and of the first of them that is no
// table what it is.
const relationsQuery = `select coalesce(bool_or(c.relname = 'schema_migrations'), false),
	coalesce(min(case c.relkind when 'v' then 'a view' when 'm' then 'a materialized view' when 'f' then 'a foreign table' when 'r' then 'a table with rules'
		when 'p' then 'a table with rules' else 'another thing' end || ', ' || c.relname::text)
		filter (where c.relkind not in ('r', 'p') or c.relhasrules), '')
	from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
	where n.nspname = $1 and c.relname = any($2)`

// present reports whether the tables are there, and refuses what is no table. It is asked
// before anything of the schema is read.
func (s *Store) present(ctx context.Context) (present bool, err error) {
	var foreign string
	if err := s.pool.QueryRow(ctx, relationsQuery, s.options.Schema, ourRelations).Scan(&present, &foreign); err != nil {
		return false, err
	}
	if foreign != "" {
		return false, stateError(model.ClassUser, nil, "the schema of the state store has "+foreign+", where only tables are read, which no release makes: drop it, or use another schema")
	}
	return present, nil
}
