package postgres

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// A project file may point to an untrusted database. A view or foreign table in place of one of our tables, or a rule
// on one, runs arbitrary code when it is queried, so these are rejected. The session's timeout stops any other slow
// query.

// ourRelations lists the tables of the current and the legacy schema.
var ourRelations = []string{
	"schema_migrations", "partitions", "nodes", "pending_destroys", "outputs", "stack_names", "plans", "sealing_keys", "heartbeats",
	"runs", "run_events", "blobs", "meta", "locks",
}

// relationsQuery returns whether the tables exist, and a description of the first relation that is not a plain table.
const relationsQuery = `select coalesce(bool_or(c.relname = 'schema_migrations'), false),
	coalesce(min(case c.relkind when 'v' then 'a view' when 'm' then 'a materialized view' when 'f' then 'a foreign table' when 'r' then 'a table with rules'
		when 'p' then 'a table with rules' else 'another thing' end || ', ' || c.relname::text)
		filter (where c.relkind not in ('r', 'p') or c.relhasrules), '')
	from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = c.relnamespace
	where n.nspname = $1 and c.relname = any($2)`

// present reports whether the tables exist, and fails if one is not a plain table. It must be called before anything is
// read from the schema.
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
