package sqlite

import (
	"context"
	"database/sql"
	"errors"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// EnsureInstallationID implements state.Identities.
func (s *Store) EnsureInstallationID(ctx context.Context, partition string, fence model.Fence, candidate string) (id string, err error) {
	err = s.do(ctx, "record the installation id of partition "+partition, func(ctx context.Context) error {
		return s.write(ctx, func(ctx context.Context, tx *sql.Tx) (err error) {
			if err := s.refusal(ctx, tx, partition, fence); err != nil {
				return err
			}
			if id, err = readInstallationID(ctx, tx, partition); err != nil || id != "" {
				return err
			}
			id = candidate
			return writeInstallationID(ctx, tx, partition, id)
		})
	}, func(ctx context.Context) error { return s.convert(ctx, partition, fence) })
	return id, err
}

// installationIDVersion is the first schema that has the id.
const installationIDVersion = 3

func readInstallationID(ctx context.Context, tx *sql.Tx, partition string) (id string, err error) {
	if version, err := schemaVersion(ctx, tx); err != nil || version < installationIDVersion {
		return "", err
	}
	err = tx.QueryRowContext(ctx, "select installation_id from partitions where id = $1", partition).Scan(&id)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return "", err
	}
	return id, state.CheckInstallationID(id)
}

func writeInstallationID(ctx context.Context, tx *sql.Tx, partition, id string) error {
	_, err := tx.ExecContext(ctx, "update partitions set installation_id = $2 where id = $1", partition, id)
	return err
}
