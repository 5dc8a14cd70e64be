package postgres

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Bind implements state.Owners.
func (s *Store) Bind(ctx context.Context, owner state.Owner, preferred string) (p *state.Partition, readopted bool, err error) {
	if p, err = s.PartitionOf(ctx, owner.UID); err != nil || p != nil {
		return p, false, err
	}
	err = s.do(ctx, "find a partition for Stack '"+clip(owner.Name)+"'", func(ctx context.Context) error {
		return s.inTx(ctx, pgx.TxOptions{}, func(tx pgx.Tx) (err error) {
			p, readopted, err = s.bind(ctx, tx, owner, preferred)
			return err
		})
	})
	return p, readopted, err
}

// bind runs under an advisory lock on the name, since there may be no row to lock yet.
func (s *Store) bind(ctx context.Context, tx pgx.Tx, owner state.Owner, preferred string) (p *state.Partition, readopted bool, err error) {
	var version int64
	if err := tx.QueryRow(asQuery(ctx), "select (select max(version) from schema_migrations) from pg_advisory_xact_lock(hashtextextended($1, 0))",
		"atlantide stack "+s.options.Schema+"/"+owner.Namespace+"/"+owner.Name).Scan(&version); err != nil {
		return nil, false, err
	}
	if err := supported(version); err != nil {
		return nil, false, err
	}
	if p, err = s.ownPartition(tx.QueryRow(asQuery(ctx), selectByOwner, owner.UID)); err != nil || p != nil {
		return p, false, err // another replica was faster
	}
	if err := s.refuseElsewhere(ctx, tx, owner); err != nil {
		return nil, false, err
	}
	if p, err = s.ownPartition(tx.QueryRow(asWrite(ctx), adoptOrphan, s.options.Installation, owner.Namespace, owner.Name, owner.UID)); err != nil || p != nil {
		return p, p != nil, err
	}
	random := uuid.New()
	id, err := uuid.Parse(preferred)
	if err != nil || id.String() == state.CommandLinePartition {
		id = random
	}
	p, err = s.ownPartition(tx.QueryRow(asWrite(ctx), insertOwned, s.options.Installation, owner.Namespace, owner.Name, owner.UID, id, random))
	return p, false, err
}

const (
	selectByOwner = "select " + partitionColumns + " from partitions p where p.owner_uid = $1"
	// The row lock serializes adoption and purge; the loser's condition no longer matches.
	adoptOrphan = `update partitions p set owner_uid = $4, deleted_at = null, ended_by = '', serial = serial + 1
		where id = (select id from partitions where installation = $1 and namespace = $2 and name = $3 and ended_by = 'orphaned'
		  order by deleted_at desc, id limit 1 for update)
		returning ` + partitionColumns
	insertOwned = `insert into partitions as p (installation, namespace, name, owner_uid, id)
		values ($1, $2, $3, $4, case when exists (select from partitions where id = $5::uuid) then $6::uuid else $5::uuid end)
		returning ` + partitionColumns
)

func (s *Store) refuseElsewhere(ctx context.Context, tx pgx.Tx, owner state.Owner) error {
	rows, err := tx.Query(asQuery(ctx), `select `+partitionColumns+`,
		  not exists (select from heartbeats h where h.installation = p.installation and h.seen_at > now() - h.valid_for)
		from partitions p where p.namespace = $2 and p.name = $3 and (p.deleted_at is null
		  or (p.ended_by = 'vanished' or p.ended_by = 'orphaned' and p.installation <> $1) and `+countResources+` > 0)
		order by p.created_at, p.id limit 100`, s.options.Installation, owner.Namespace, owner.Name)
	if err != nil {
		return err
	}
	found := &state.DuplicatePartitionError{}
	var p state.ForeignPartition
	tag, err := pgx.ForEachRow(rows, append(partitionFields(&p.Partition), &p.Silent), func() error {
		if p.Installation == s.options.Installation {
			found.Own = append(found.Own, p.Partition)
		} else {
			found.Foreign = append(found.Foreign, p)
		}
		return nil
	})
	if err != nil || tag.RowsAffected() == 0 {
		return err
	}
	return stateError(model.ClassUser, found, found.Error())
}

// PartitionOf implements state.Owners.
func (s *Store) PartitionOf(ctx context.Context, uid string) (p *state.Partition, err error) {
	err = s.read(ctx, "find the partition of a Stack", func(ctx context.Context) (err error) {
		p, err = s.ownPartition(s.pool.QueryRow(asQuery(ctx), selectByOwner, uid))
		return err
	})
	return p, err
}

// ownPartition scans a row of partitionColumns, and returns nil if there is none. A partition of another installation
// is an error.
func (s *Store) ownPartition(row pgx.Row) (*state.Partition, error) {
	p := &state.Partition{}
	switch err := row.Scan(partitionFields(p)...); {
	case errors.Is(err, pgx.ErrNoRows):
		return nil, nil
	case err != nil:
		return nil, err
	case p.Installation != s.options.Installation:
		return nil, foreign(uuid.MustParse(p.ID), p.Installation)
	}
	return p, nil
}

// Heartbeat implements state.Owners. Heartbeats are both written and compared using the server's clock.
func (s *Store) Heartbeat(ctx context.Context, validFor time.Duration) error {
	return s.do(ctx, "record the installation's heartbeat", retryOnce(func(ctx context.Context) error {
		tag, err := s.pool.Exec(ctx, `insert into heartbeats (installation, seen_at, valid_for)
			select $1, now(), make_interval(secs => $3) where not exists (select from schema_migrations where version > $2)
			on conflict (installation) do update set seen_at = excluded.seen_at, valid_for = excluded.valid_for`,
			s.options.Installation, supportedVersion, validFor.Seconds())
		if err != nil || tag.RowsAffected() == 1 {
			return err
		}
		return s.writable(ctx)
	}))
}
