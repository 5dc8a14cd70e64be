package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Commit implements state.Writer. Concurrent writes of one run share a transaction and increment the serial once.
func (s *Store) Commit(ctx context.Context, partition string, fence model.Fence, batch state.Batch) error {
	return s.group.Commit(ctx, partition, fence, batch)
}

// commit writes the batch in one transaction, which checks the fence first (LS-13).
func (s *Store) commit(ctx context.Context, partition string, fence model.Fence, batch state.Batch) error {
	write := func(ctx context.Context) error {
		db, err := s.openWritable()
		if err != nil {
			return err
		}
		prepared, err := s.statements(ctx, db)
		if err != nil {
			return err
		}
		return s.writeTx(ctx, db, func(tx *sql.Tx) error {
			e := prepared.in(tx)
			if err := s.advance(ctx, e, partition, fence); err != nil {
				return err
			}
			return s.put(ctx, e, partition, fence.Epoch, batch)
		})
	}
	return s.do(ctx, "write partition "+partition, write, func(ctx context.Context) error { return s.convert(ctx, partition, fence) })
}

// advance moves the serial, unless the fence is stale or a newer release has migrated the file
// since the last commit (ST-16).
func (s *Store) advance(ctx context.Context, e *execution, partition string, fence model.Fence) error {
	var version int64
	if err := e.statement(ctx, selectVersion).QueryRowContext(ctx).Scan(&version); err != nil { //nolint:sqlclosecheck // closed with the transaction
		return err
	}
	if err := migrate(ctx, e.tx, version, s.options.Now()); err != nil {
		return err
	}
	done, err := changed(e.statement(ctx, advanceSerial).ExecContext(ctx, partition, fence.Epoch, fence.Holder)) //nolint:sqlclosecheck // closed with the transaction
	if err == nil && !done {
		err = s.refusal(ctx, e.tx, partition, fence)
	}
	return err
}

// CheckFence implements state.Writer.
func (s *Store) CheckFence(ctx context.Context, partition string, fence model.Fence) error {
	err := fenced(partition, "it does not exist")
	check := func(ctx context.Context) error {
		return s.read(ctx, func(ctx context.Context, tx *sql.Tx) error {
			err = s.refusal(ctx, tx, partition, fence)
			return nil
		})
	}
	failed := s.do(ctx, "check the lock of partition "+partition, check, func(ctx context.Context) error {
		return s.readLegacy(ctx, func(ctx context.Context, c conn) error {
			held, failed := s.legacy.Holds(ctx, c, fence)
			if err = nil; !held {
				err = fenced(partition, "the run's lock is not the current one")
			}
			return failed
		})
	})
	if failed != nil {
		return failed
	}
	return err
}

// refusal returns nil if fence is current, and otherwise the error that explains why not.
func (s *Store) refusal(ctx context.Context, tx *sql.Tx, partition string, fence model.Fence) error {
	var current model.Fence
	err := tx.QueryRowContext(ctx, "select epoch, holder from partitions where id = $1 and deleted_at is null", partition).Scan(&current.Epoch, &current.Holder)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return fenced(partition, "it does not exist")
	case err != nil:
		return err
	case current == fence && fence.Holder != "":
		return nil
	default:
		return superseded(partition, fence, current)
	}
}

func changed(result sql.Result, err error) (bool, error) {
	if err != nil {
		return false, err
	}
	n, err := result.RowsAffected()
	return n > 0, err
}

// put applies the batch. A key that is both removed and put is put.
func (s *Store) put(ctx context.Context, e *execution, partition string, epoch int64, b state.Batch) error {
	if b.InstallationID != "" {
		if err := writeInstallationID(ctx, e.tx, partition, b.InstallationID); err != nil {
			return err
		}
	}
	for _, id := range b.DeleteRows {
		e.exec(ctx, deleteRow, partition, id)
	}
	var c state.Columns
	for _, r := range b.PutRows {
		if err := c.Encode(r); err != nil {
			return err
		}
		e.exec(ctx, putRow, partition, r.ID, r.Type, r.Kind, r.Environment, r.Provider, r.ProviderVersion, r.InputHash,
			string(c.Outputs), string(c.Properties), string(c.Dependencies), string(c.DependsOn), r.PreventDestroy, r.CreateBeforeDestroy, r.Status,
			string(c.SecretDigests), string(c.RefDigests), string(c.RefreshedOutputs), r.RowUID, r.Attempt,
			r.Account, r.Region, r.WasConfirmed, s.updatedAt(r), epoch)
	}
	for _, id := range b.DeletePending {
		e.exec(ctx, deletePending, partition, id)
	}
	for _, p := range b.PutPending {
		e.exec(ctx, putPending, partition, p.NodeID, e.text(p.Row.AppendJSON(nil)), p.Mode)
	}
	for _, key := range b.RemoveOutputs {
		e.exec(ctx, deleteOutput, partition, key)
	}
	for _, key := range slices.Sorted(maps.Keys(b.SetOutputs)) {
		o := b.SetOutputs[key]
		sources, err := model.NormalizeJSON(o.SourceNodes)
		if err != nil {
			return err
		}
		e.exec(ctx, putOutput, partition, key, e.text(model.EncodeJSON(o.Value)), o.Sensitive, e.text(model.EncodeJSON(sources)))
	}
	return e.err
}

// updatedAt returns the row's timestamp rounded to microseconds, the precision of the Postgres store.
func (s *Store) updatedAt(r *state.Row) string {
	at := r.UpdatedAt
	if at.IsZero() {
		at = s.options.Now()
	}
	return timeText(at.Round(time.Microsecond))
}
