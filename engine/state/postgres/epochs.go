package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Mint implements state.Epochs.
func (s *Store) Mint(ctx context.Context, partition string) (epoch int64, err error) {
	id, err := parsePartition(partition)
	if err != nil {
		return 0, err
	}
	what := "mint an epoch of partition " + partition
	err = s.do(ctx, what, func(ctx context.Context) error {
		err := s.pool.QueryRow(asWrite(ctx), `update partitions set epoch_minted = epoch_minted + 1
			where id = $1 and installation = $2 and deleted_at is null
			  and not exists (select from schema_migrations where version > $3)
			returning epoch_minted`, id, s.options.Installation, supportedVersion).Scan(&epoch)
		if errors.Is(err, pgx.ErrNoRows) {
			return s.claimError(ctx, what, id, model.Fence{})
		}
		return err
	})
	return epoch, err
}

// Claim implements state.Epochs.
func (s *Store) Claim(ctx context.Context, partition string, fence model.Fence, leaseUID string, transitions int32) error {
	id, err := parsePartition(partition)
	if err != nil {
		return err
	}
	what := "claim partition " + partition
	if fence.Holder == "" {
		return &model.Error{Kind: model.LockError, Class: model.ClassUnknown, Message: what + ": a claim needs a holder"}
	}
	return s.do(ctx, what, func(ctx context.Context) error {
		tag, err := s.pool.Exec(asWrite(ctx), `update partitions set epoch = $2, holder = $3, lease_uid = $4, lease_transitions = $5, lock_ends = null
			where id = $1 and installation = $6 and deleted_at is null and epoch < $2 and $2 <= epoch_minted
			  and not (lease_uid = $4 and lease_transitions >= $5) and (lock_ends is null or lock_ends < clock_timestamp())
			  and not exists (select from schema_migrations where version > $7)`,
			id, fence.Epoch, fence.Holder, leaseUID, transitions, s.options.Installation, supportedVersion)
		if err != nil || tag.RowsAffected() == 1 {
			return err
		}
		return s.claimError(ctx, what, id, fence)
	})
}

// ClearHolder implements state.Epochs.
func (s *Store) ClearHolder(ctx context.Context, partition string, fence model.Fence) error {
	id, err := parsePartition(partition)
	if err != nil {
		return err
	}
	return s.doOrLegacy(ctx, "release partition "+partition, func(ctx context.Context) error {
		tag, err := s.pool.Exec(asWrite(ctx), `update partitions set holder = '', lock_ends = null where id = $1 and epoch = $2 and holder = $3 and holder <> ''
			and not exists (select from schema_migrations where version > $4)`, id, fence.Epoch, fence.Holder, supportedVersion)
		if err != nil || tag.RowsAffected() == 1 {
			return err
		}
		return s.writable(ctx)
	}, func(ctx context.Context) error {
		return s.writeLegacy(ctx, func(c conn) error { return s.legacy.Release(ctx, c, fence) })
	})
}

// claimError returns the error that explains why Mint or Claim matched no row, or nil if fence was already claimed.
func (s *Store) claimError(ctx context.Context, what string, id uuid.UUID, fence model.Fence) error {
	var installation, holder string
	var epoch, version int64
	var deleted bool
	err := s.pool.QueryRow(asQuery(ctx), `select installation, epoch, holder, deleted_at is not null, (select coalesce(max(version), 0) from schema_migrations)
		from partitions where id = $1`, id).Scan(&installation, &epoch, &holder, &deleted, &version)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return stateError(model.ClassUnknown, nil, what+": the partition does not exist; it is made when its Stack is first reconciled")
	case err != nil:
		return err
	case version > supportedVersion:
		return supported(version)
	case installation != s.options.Installation:
		return foreign(id, installation)
	case deleted:
		return stateError(model.ClassUnknown, nil, what+": the partition was deleted")
	case fence.Holder != "" && epoch == fence.Epoch && holder == fence.Holder:
		return nil
	default:
		return &model.Error{Kind: model.LockError, Class: model.ClassTransient, Message: fmt.Sprintf(
			"%s: epoch %d lost to epoch %d of %s; try again", what, fence.Epoch, epoch, orNobody(holder))}
	}
}

func foreign(id uuid.UUID, installation string) error {
	return stateError(model.ClassUser, state.ErrForeignInstallation, fmt.Sprintf(
		"partition %s belongs to installation '%s': let that operator manage the Stack, or move the partition explicitly", id, clip(installation)))
}

// CheckFence implements state.Writer (EX-18). It costs one indexed query.
func (s *Store) CheckFence(ctx context.Context, partition string, fence model.Fence) error {
	id, err := parsePartition(partition)
	if err != nil {
		return err
	}
	what := "check the lock of partition " + partition
	return s.doOrLegacy(ctx, what, func(ctx context.Context) error {
		var current bool
		err := s.pool.QueryRow(asQuery(ctx), `select exists (select from partitions where id = $1 and epoch = $2 and holder = $3 and holder <> '' and deleted_at is null)
			and not exists (select from schema_migrations where version > $4)`, id, fence.Epoch, fence.Holder, supportedVersion).Scan(&current)
		if err == nil && !current {
			err = s.refusal(ctx, what, id, fence)
		}
		return err
	}, func(ctx context.Context) error {
		return s.readLegacy(ctx, func(c conn) error {
			held, err := s.legacy.Holds(ctx, c, fence)
			if err == nil && !held {
				err = fenced(what, partition, "the run's lock is not the current one")
			}
			return err
		})
	})
}
