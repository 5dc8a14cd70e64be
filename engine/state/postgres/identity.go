package postgres

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// EnsureInstallationID implements state.Identities.
func (s *Store) EnsureInstallationID(ctx context.Context, partition string, fence model.Fence, candidate string) (recorded string, err error) {
	id, err := parsePartition(partition)
	if err != nil {
		return "", err
	}
	what := "record the installation id of partition " + partition
	err = s.doOrLegacy(ctx, what, retryOnce(func(ctx context.Context) error {
		err := s.pool.QueryRow(asWrite(ctx), `update partitions set installation_id = coalesce(nullif(installation_id, ''), $4)
			where id = $1 and epoch = $2 and holder = $3 and holder <> '' and deleted_at is null
			  and not exists (select from schema_migrations where version > $5)
			returning installation_id`, id, fence.Epoch, fence.Holder, candidate, supportedVersion).Scan(&recorded)
		if errors.Is(err, pgx.ErrNoRows) {
			return s.refusal(ctx, what, id, fence)
		}
		return err
	}), func(ctx context.Context) error { return s.convert(ctx, what, partition, fence) })
	return recorded, err
}
