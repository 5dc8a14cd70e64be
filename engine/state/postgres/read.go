package postgres

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Serial implements state.Reader with one indexed query. It returns 0 for a partition that was never written.
func (s *Store) Serial(ctx context.Context, partition string) (serial int64, err error) {
	id, err := parsePartition(partition)
	if err != nil {
		return 0, err
	}
	err = s.readOrLegacy(ctx, "read the serial of partition "+partition, retryOnce(func(ctx context.Context) error {
		err := s.pool.QueryRow(asQuery(ctx), "select serial from partitions where id = $1", id).Scan(&serial)
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		return err
	}), func(ctx context.Context) error {
		return s.readLegacy(ctx, func(c conn) (err error) {
			if partition == state.CommandLinePartition {
				serial, err = s.legacy.Serial(ctx, c)
			}
			return err
		})
	})
	return serial, err
}

// Load reads the partition in one read-only transaction, so that serial, rows, pending destroys and outputs are
// consistent.
func (s *Store) Load(ctx context.Context, partition string) (snapshot *state.Snapshot, err error) {
	id, err := parsePartition(partition)
	if err != nil {
		return nil, err
	}
	snapshot = state.NewSnapshot()
	err = s.readOrLegacy(ctx, "load partition "+partition, retryOnce(func(ctx context.Context) error {
		snapshot = state.NewSnapshot()
		meter := state.MeterLoad(ctx)
		batch := &pgx.Batch{}
		// The transaction is part of the batch, so that a load is one round trip. If a statement
		// fails, the pool discards the connection, and the open transaction with it.
		batch.Queue(beginSnapshot)
		batch.Queue(headerQuery, id).Query(func(rows pgx.Rows) error { return loadHeader(rows, snapshot) })
		batch.Queue(rowsQuery, id).Query(func(rows pgx.Rows) error { return loadRows(rows, snapshot, meter) })
		batch.Queue("select node_id, row::text, mode from pending_destroys where partition_id = $1", id).Query(func(rows pgx.Rows) error { return loadPending(rows, snapshot, meter) })
		batch.Queue("select key, value::text, sensitive, source_nodes from outputs where partition_id = $1", id).Query(func(rows pgx.Rows) error { return loadOutputs(rows, snapshot, meter) })
		batch.Queue(endSnapshot)
		return s.pool.SendBatch(asQuery(ctx), batch).Close()
	}), func(ctx context.Context) error {
		return s.readLegacy(ctx, func(c conn) (err error) {
			if snapshot = state.NewSnapshot(); partition == state.CommandLinePartition {
				snapshot, err = s.legacy.Load(ctx, c, partition)
			}
			return err
		})
	})
	if err != nil {
		return nil, err
	}
	return snapshot, nil
}

const (
	beginSnapshot = "begin isolation level repeatable read, read only"
	endSnapshot   = "commit"
)

// headerQuery reads the id through JSON, because a schema of readableVersion lacks the column.
const headerQuery = "select serial, coalesce(to_jsonb(p) ->> 'installation_id', '') from partitions p where id = $1"

func loadHeader(rows pgx.Rows, into *state.Snapshot) error {
	for rows.Next() {
		if err := rows.Scan(&into.Serial, &into.InstallationID); err != nil {
			return err
		}
		if err := state.CheckInstallationID(into.InstallationID); err != nil {
			return err
		}
	}
	return rows.Err()
}

// rowsQuery selects individual columns, because converting whole rows to JSON and back would dominate the load time.
//
// A schema of readableVersion lacks some columns. Their names then resolve to those of defaults.
//
//nolint:unqueryvet // the subquery names the columns
const rowsQuery = `select n.* from (select ''::text as account, ''::text as region, false as was_confirmed) defaults, lateral (
	select id, type, kind, environment, provider, provider_version, input_hash, status, row_uid, attempt, prevent_destroy, create_before_destroy,
	updated_at, epoch, account, region, was_confirmed,
	outputs::text, properties::text, dependencies::text, depends_on::text, secret_digests::text, ref_digests::text, refreshed_outputs::text
	from nodes where partition_id = $1) n`

func loadRows(rows pgx.Rows, into *state.Snapshot, meter *state.LoadMeter) error {
	var r state.Row
	var c state.Columns
	shared := internTable{}
	fields := []any{
		text{&r.ID, nil}, text{&r.Type, shared}, text{&r.Kind, shared}, text{&r.Environment, shared}, text{&r.Provider, shared}, text{&r.ProviderVersion, shared}, text{&r.InputHash, nil},
		text{&r.Status, shared}, text{&r.RowUID, nil}, text{&r.Attempt, nil}, &r.PreventDestroy, &r.CreateBeforeDestroy, &r.UpdatedAt, &r.Epoch,
		text{&r.Account, shared}, text{&r.Region, shared}, &r.WasConfirmed,
	}
	for _, column := range []*[]byte{&c.Outputs, &c.Properties, &c.Dependencies, &c.DependsOn, &c.SecretDigests, &c.RefDigests, &c.RefreshedOutputs} {
		fields = append(fields, document{column})
	}
	for rows.Next() {
		if err := rows.Scan(fields...); err != nil {
			return err
		}
		row := r
		row.UpdatedAt = row.UpdatedAt.UTC()
		if err := c.Decode(&row); err != nil {
			return err
		}
		if err := meter.Take(row.HeapSize()); err != nil {
			return err
		}
		into.Rows[row.ID] = &row
	}
	return rows.Err()
}

// text scans a column into a string, optionally interning it.
type text struct {
	into   *string
	shared internTable // nil = do not intern
}

// ScanBytes implements pgtype.BytesScanner.
func (t text) ScanBytes(v []byte) error {
	if t.shared == nil {
		*t.into = string(v)
		return nil
	}
	s, ok := t.shared[string(v)]
	if !ok {
		s = string(v)
		t.shared[s] = s
	}
	*t.into = s
	return nil
}

// internTable is a table of interned strings.
type internTable map[string]string

// document scans a column without copying. The bytes are valid until the next row is read.
type document struct{ into *[]byte }

// ScanBytes implements pgtype.BytesScanner.
func (d document) ScanBytes(v []byte) error {
	*d.into = v
	return nil
}

func loadPending(rows pgx.Rows, into *state.Snapshot, meter *state.LoadMeter) error {
	for rows.Next() {
		var doc []byte
		p := &state.PendingDestroy{}
		if err := rows.Scan(&p.NodeID, &doc, &p.Mode); err != nil {
			return err
		}
		row, err := decodeRow(doc)
		if err != nil {
			return err
		}
		p.Row = row
		if err := meter.Take(row.HeapSize()); err != nil {
			return err
		}
		into.Pending[p.NodeID] = p
	}
	return rows.Err()
}

func loadOutputs(rows pgx.Rows, into *state.Snapshot, meter *state.LoadMeter) error {
	for rows.Next() {
		var key string
		var value []byte
		var o state.Output
		if err := rows.Scan(&key, &value, &o.Sensitive, &o.SourceNodes); err != nil {
			return err
		}
		decoded, err := model.DecodeJSON(value)
		if err != nil {
			return unreadable("output '"+clip(key)+"'", err)
		}
		if len(o.SourceNodes) == 0 {
			o.SourceNodes = nil
		}
		o.Value = decoded
		if err := meter.Take(model.HeapSize(decoded) + model.TextsSize(o.SourceNodes)); err != nil {
			return err
		}
		into.Outputs[key] = o
	}
	return rows.Err()
}

func decodeRow(doc []byte) (*state.Row, error) {
	value, err := model.DecodeJSON(doc)
	if err != nil {
		return nil, unreadable("a node", err)
	}
	fields, ok := value.(map[string]any)
	if !ok {
		return nil, unreadable("a node", errors.New("it is not an object"))
	}
	return state.RowFromDocument(fields)
}

func unreadable(what string, err error) error {
	return stateError(model.ClassUnknown, nil, "the record of "+what+" cannot be read ("+err.Error()+"): restore it from a backup")
}
