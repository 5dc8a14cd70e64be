package postgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// countResources counts what the partition p records.
const countResources = `(select count(*) from nodes where partition_id = p.id) + (select count(*) from pending_destroys where partition_id = p.id)`

// partitionColumns are those of the partition p, in the order of partitionFields.
const partitionColumns = `p.id::text, p.installation, p.namespace, p.name, coalesce(p.owner_uid, ''), p.ended_by,
	coalesce(p.deleted_at, '0001-01-01'), p.serial, ` + countResources

func partitionFields(p *state.Partition) []any {
	return []any{&p.ID, &p.Installation, &p.Namespace, &p.Name, &p.OwnerUID, &p.Ended, &p.EndedAt, &p.Serial, &p.Resources}
}

// selectPartitions reads partitions of the installation $1; a condition follows.
const selectPartitions = "select " + partitionColumns + " from partitions p where p.installation = $1 "

func (s *Store) partitions(ctx context.Context, what, condition string, args ...any) (found []state.Partition, err error) {
	err = s.read(ctx, what, func(ctx context.Context) error {
		rows, err := s.pool.Query(asQuery(ctx), selectPartitions+condition, append([]any{s.options.Installation}, args...)...)
		if err != nil {
			return err
		}
		found, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (state.Partition, error) {
			var p state.Partition
			err := row.Scan(partitionFields(&p)...)
			return p, err
		})
		return err
	})
	return found, err
}

// Partition implements state.PartitionReader.
func (s *Store) Partition(ctx context.Context, partition string) (*state.Partition, error) {
	id, err := parsePartition(partition)
	if err != nil {
		return nil, err
	}
	what := "read partition " + partition
	found, err := s.partitions(ctx, what, "and p.id = $2", id)
	if err != nil {
		return nil, err
	}
	if len(found) == 1 {
		return &found[0], nil
	}
	return nil, s.read(ctx, what, func(ctx context.Context) error {
		if _, err := s.checkPartition(ctx, id); !errors.Is(err, state.ErrPartitionDeleted) {
			return err
		}
		return nil
	})
}

// PartitionsNamed implements state.PartitionReader.
func (s *Store) PartitionsNamed(ctx context.Context, namespace, name string) ([]state.Partition, error) {
	return s.partitions(ctx, "read the partitions of a name", `and p.namespace = $2 and p.name = $3
		and (p.deleted_at is null or p.ended_by = 'vanished') order by p.created_at, p.id limit 100`, namespace, name)
}

// LivePartitions implements state.PartitionReader.
func (s *Store) LivePartitions(ctx context.Context, after string, limit int) ([]state.Partition, error) {
	from := uuid.UUID{}
	if after != "" {
		var err error
		if from, err = parsePartition(after); err != nil {
			return nil, err
		}
	}
	return s.partitions(ctx, "read the partitions that live", "and p.deleted_at is null and p.id > $2 order by p.id limit $3", from, limit)
}

// Orphans implements state.PartitionReader.
func (s *Store) Orphans(ctx context.Context, namespace string, limit int) ([]state.Partition, error) {
	return s.partitions(ctx, "read the orphans of a namespace", `and p.namespace = $2 and p.ended_by in ('orphaned', 'vanished', 'superseded', 'purging')
		order by p.deleted_at desc, p.id limit $3`, namespace, limit)
}

// OrphansBefore implements state.PartitionReader.
func (s *Store) OrphansBefore(ctx context.Context, before time.Time, limit int) ([]state.Partition, error) {
	return s.partitions(ctx, "read old orphans", `and p.ended_by in ('orphaned', 'vanished', 'superseded', 'purging') and p.deleted_at < $2
		order by p.deleted_at, p.id limit $3`, before, limit)
}

// StackPartitions implements state.StackLister. It reads only columns that readableVersion has.
func (s *Store) StackPartitions(ctx context.Context, selector string, limit int) (found []state.Partition, err error) {
	err = s.readOrLegacy(ctx, "look for the Stacks of an operator", retryOnce(func(ctx context.Context) error {
		rows, err := s.pool.Query(asQuery(ctx), `select id::text, installation, namespace, name, ended_by, serial, `+countResources+`
			from partitions p where name <> '' and ended_by in ('', 'orphaned', 'vanished', 'superseded') and $1 in ('', namespace || '/' || name, id::text)
			order by ended_by <> '', namespace, name, created_at limit $2`, selector, limit)
		if err != nil {
			return err
		}
		found, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (p state.Partition, err error) {
			err = row.Scan(&p.ID, &p.Installation, &p.Namespace, &p.Name, &p.Ended, &p.Serial, &p.Resources)
			return p, err
		})
		return err
	}), func(context.Context) error { return nil })
	return found, err
}

// Unowned implements state.PartitionReader.
func (s *Store) Unowned(ctx context.Context, namespace string, ids []string) (unowned []string, err error) {
	err = s.read(ctx, "look for orphans", func(ctx context.Context) error {
		rows, err := s.pool.Query(asQuery(ctx), `select t.id from unnest($3::text[]) as t(id) where not exists (
			select from partitions p where p.installation = $1 and p.namespace = $2 and p.deleted_at is null and p.id::text = t.id) order by 1`,
			s.options.Installation, namespace, ids)
		if err == nil {
			unowned, err = pgx.CollectRows(rows, pgx.RowTo[string])
		}
		return err
	})
	return unowned, err
}

// Supersede implements state.Superseder. The row lock serializes it with an adoption.
func (s *Store) Supersede(ctx context.Context, partition string) (ended bool, err error) {
	id, err := parsePartition(partition)
	if err != nil {
		return false, err
	}
	err = s.do(ctx, "supersede partition "+partition, func(ctx context.Context) error {
		tag, err := s.pool.Exec(asWrite(ctx), `update partitions
			set ended_by = case when ended_by in ('orphaned', 'vanished') then 'superseded' else ended_by end
			where id = $1 and deleted_at is not null and not exists (select from schema_migrations where version > $2)`, id, supportedVersion)
		if ended = tag.RowsAffected() == 1; err != nil || ended {
			return err
		}
		return s.writable(ctx)
	})
	return ended, err
}

// BeginPurge implements state.Partitions.
func (s *Store) BeginPurge(ctx context.Context, partition string, serial int64) (begun bool, err error) {
	id, err := parsePartition(partition)
	if err != nil {
		return false, err
	}
	err = s.do(ctx, "begin to purge partition "+partition, func(ctx context.Context) error {
		tag, err := s.pool.Exec(asWrite(ctx), `update partitions set ended_by = 'purging'
			where id = $1 and installation = $2 and serial = $3 and deleted_at is not null
			  and not exists (select from schema_migrations where version > $4)`, id, s.options.Installation, serial, supportedVersion)
		if begun = tag.RowsAffected() == 1; err != nil || begun {
			return err
		}
		return s.writable(ctx)
	})
	return begun, err
}

// purgeBatch limits the rows deleted per statement, so that locks are held only briefly.
const purgeBatch = 1000

// PurgePartition implements state.Partitions. Every statement locks the partition's row, checks again that it is ended,
// and marks it as purging, so that a partly deleted partition cannot be adopted.
func (s *Store) PurgePartition(ctx context.Context, partition, namespace string) (state.Purged, error) {
	purged := state.Purged{Resources: map[string]int{}}
	id, err := parsePartition(partition)
	if err != nil {
		return purged, err
	}
	what := "purge partition " + partition
	for _, table := range []struct{ name, provider string }{{"nodes", "t.provider"}, {"pending_destroys", "coalesce(t.row ->> 'provider', '')"}} {
		statement := fmt.Sprintf(`with ended as (`+endedPartition+`),
			marked as (update partitions p set ended_by = 'purging' from ended where p.id = ended.id), gone as (
			  delete from %s t using ended where t.partition_id = ended.id and t.ctid = any(array(select ctid from %s where partition_id = $1 limit $5))
			  returning %s as provider
			) select provider, count(*) from gone group by provider`, table.name, table.name, table.provider)
		for more := true; more; {
			more = false
			err := s.do(ctx, what, func(ctx context.Context) error {
				rows, err := s.pool.Query(asWrite(ctx), statement, id, s.options.Installation, namespace, supportedVersion, purgeBatch)
				if err != nil {
					return err
				}
				var provider string
				var n int
				_, err = pgx.ForEachRow(rows, []any{&provider, &n}, func() error {
					purged.Resources[provider] += n
					more = true
					return nil
				})
				return err
			})
			if err != nil {
				return purged, err
			}
		}
	}
	err = s.do(ctx, what, func(ctx context.Context) error {
		tag, err := s.pool.Exec(asWrite(ctx), `with ended as (`+endedPartition+`), published as (delete from outputs t using ended where t.partition_id = ended.id),
			names as (delete from stack_names t using ended where t.partition_id = ended.id),
			ran as (delete from runs t using ended where t.partition_id = ended.id),
			planned as (delete from plans t using ended where t.partition_id = ended.id)
			update partitions p set ended_by = 'purged', mark = '', mark_serial = 0 from ended where p.id = ended.id`,
			id, s.options.Installation, namespace, supportedVersion)
		if err != nil || tag.RowsAffected() == 1 {
			return err
		}
		return s.purgeError(ctx, what, id)
	})
	return purged, err
}

// endedPartition finds the partition $1 of installation $2 and namespace $3 if it is ended,
// and locks its row.
const endedPartition = `select id from partitions where id = $1 and installation = $2 and namespace = $3 and deleted_at is not null and holder = ''
	and not exists (select from schema_migrations where version > $4) for update`

// purgeError returns the error that explains why nothing was purged.
func (s *Store) purgeError(ctx context.Context, what string, id uuid.UUID) error {
	found, err := s.checkPartition(ctx, id)
	if err != nil && !errors.Is(err, state.ErrPartitionDeleted) {
		return err
	}
	if !found {
		return s.writable(ctx)
	}
	return stateError(model.ClassUser, nil, what+": it is no ended partition of this namespace; a Stack that exists loses nothing")
}
