package sqlite

import (
	"cmp"
	"context"
	"database/sql"
)

// The statements of a commit. Their parameters are anonymous because the driver looks up
// numbered ones by name, for each value that it binds.
const (
	selectVersion = "select coalesce(max(version), 0) from schema_migrations"
	advanceSerial = "update partitions set serial = serial + 1 where id = ? and epoch = ? and holder = ? and holder <> '' and deleted_at is null"

	deleteRow     = "delete from nodes where partition_id = ? and id = ?"
	deletePending = "delete from pending_destroys where partition_id = ? and node_id = ?"
	deleteOutput  = "delete from outputs where partition_id = ? and key = ?"
	putPending    = "insert or replace into pending_destroys (partition_id, node_id, row, mode) values (?, ?, ?, ?)"
	putOutput     = "insert or replace into outputs (partition_id, key, value, sensitive, source_nodes) values (?, ?, ?, ?, ?)"

	// Every node is written twice. Unlike "or replace", an upsert leaves the index alone the
	// second time.
	putRow = `insert into nodes (partition_id, id, ` + rowColumns + `)
		values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
		on conflict do update set (` + rowColumns + `) = (excluded.type, excluded.kind, excluded.environment,
		excluded.provider, excluded.provider_version, excluded.input_hash, excluded.outputs, excluded.properties,
		excluded.dependencies, excluded.depends_on, excluded.prevent_destroy, excluded.create_before_destroy, excluded.status,
		excluded.secret_digests, excluded.ref_digests, excluded.refreshed_outputs, excluded.row_uid, excluded.attempt,
		excluded.account, excluded.region, excluded.was_confirmed, excluded.updated_at, excluded.epoch)`
	rowColumns = `type, kind, environment, provider, provider_version, input_hash, outputs, properties, dependencies, depends_on,
		prevent_destroy, create_before_destroy, status, secret_digests, ref_digests, refreshed_outputs, row_uid, attempt,
		account, region, was_confirmed, updated_at, epoch`
)

// statements maps the queries of a commit to their prepared statements, which are closed with the database or
// transaction that prepared them.
type statements map[string]*sql.Stmt

// preparer is a database or a transaction.
type preparer interface {
	PrepareContext(ctx context.Context, query string) (*sql.Stmt, error)
}

func prepare(ctx context.Context, p preparer) (_ statements, err error) {
	prepared := statements{}
	for _, query := range []string{selectVersion, advanceSerial, deleteRow, deletePending, deleteOutput, putPending, putOutput, putRow} {
		if prepared[query], err = p.PrepareContext(ctx, query); err != nil { //nolint:sqlclosecheck // closed with p
			return nil, err
		}
	}
	return prepared, nil
}

// statements returns the commit statements, prepared once per open file. They need current tables, so it migrates the
// file first. A legacy file yields errLegacySchema.
func (s *Store) statements(ctx context.Context, db *sql.DB) (statements, error) {
	s.mu.Lock()
	prepared := s.prepared
	s.mu.Unlock()
	if prepared != nil {
		return prepared, nil
	}
	if err := s.transact(ctx, db, nil, func(tx *sql.Tx) error { return s.upgrade(ctx, tx) }); err != nil {
		return nil, err
	}
	prepared, err := prepare(ctx, db)
	s.mu.Lock()
	s.prepared = prepared
	s.mu.Unlock()
	return prepared, err
}

// execution runs statements in one transaction and keeps the first error.
type execution struct {
	tx       *sql.Tx
	prepared statements
	bound    statements // those that tx has used
	err      error
}

func (s statements) in(tx *sql.Tx) *execution {
	return &execution{tx: tx, prepared: s, bound: statements{}}
}

func (e *execution) statement(ctx context.Context, query string) *sql.Stmt {
	if e.bound[query] == nil {
		e.bound[query] = e.tx.StmtContext(ctx, e.prepared[query])
	}
	return e.bound[query]
}

// exec writes one record. The driver would start a goroutine to watch ctx for each of them,
// which is not needed: the transaction ends with ctx, and its next statement fails.
func (e *execution) exec(ctx context.Context, query string, args ...any) {
	if e.err != nil {
		return
	}
	if _, err := e.statement(ctx, query).ExecContext(context.WithoutCancel(ctx), args...); err != nil { //nolint:sqlclosecheck // closed with the transaction
		e.err = cmp.Or(ctx.Err(), err)
	}
}

// text converts an encoder's result to a string and records its error.
func (e *execution) text(data []byte, err error) string {
	e.err = cmp.Or(e.err, err)
	return string(data)
}
