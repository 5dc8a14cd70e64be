package postgres

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

const beginRunStatement = `
with fenced as (
  select id from partitions where id = $1 and epoch = $2 and holder = $3 and holder <> '' and deleted_at is null
    and not exists (select from schema_migrations where version > $4)
  for share
), surplus as (
  select r.epoch from runs r join fenced f on r.partition_id = f.id where r.epoch < $2 order by r.epoch desc offset $5
), deleted as (
  delete from runs where partition_id = $1 and epoch in (table surplus)
), lost as (
  update runs r set outcome = 'Lost' from fenced f
  where r.partition_id = f.id and r.epoch < $2 and r.outcome = '' and r.epoch not in (table surplus)
), begun as (
  insert into runs (partition_id, epoch, holder, started_at, operation, plan_digest, artifact_digest, revision, cause, summary)
  select id, $2, $3, $6, $7, $8, $9, $10, $11, $12 from fenced on conflict do nothing
)
select true from fenced`

// BeginRun implements state.Runs.
func (s *Store) BeginRun(ctx context.Context, partition string, fence model.Fence, r state.RunStart) error {
	id, err := parsePartition(partition)
	if err != nil {
		return err
	}
	const what = "record the start of a run"
	return s.do(ctx, what, func(ctx context.Context) error {
		err := s.pool.QueryRow(asWrite(ctx), beginRunStatement, id, fence.Epoch, fence.Holder, supportedVersion, state.MaxRuns-1,
			r.StartedAt, r.Operation, r.PlanDigest, r.ArtifactDigest, r.Revision, r.Cause, r.Summary).Scan(nil)
		if errors.Is(err, pgx.ErrNoRows) {
			return s.refusal(ctx, what, id, fence)
		}
		return err
	})
}

// AppendRunEvents implements state.Runs.
func (s *Store) AppendRunEvents(ctx context.Context, partition string, epoch int64, events []state.RunEvent) error {
	_, err := s.writeUnfenced(ctx, "record the events of a run", `insert into run_events (partition_id, epoch, seq, at, phase, node_id, action, detail)
		select r.partition_id, r.epoch, e.*
		from runs r, jsonb_to_recordset($4) as e("Seq" integer, "At" timestamptz, "Phase" text, "NodeID" text, "Action" text, "Detail" text)
		where r.partition_id = $2 and r.epoch = $3 and e."Seq" between 1 and $5 and not exists (select from schema_migrations where version > $1)
		on conflict do nothing`, partition, epoch, events, state.MaxRunEvents)
	return err
}

// FinishRun implements state.Runs.
func (s *Store) FinishRun(ctx context.Context, partition string, epoch int64, end state.RunEnd) error {
	_, err := s.writeUnfenced(ctx, "record the end of a run", `update runs set finished_at = $4, outcome = $5, error = $6, dropped_events = $7
		where partition_id = $2 and epoch = $3 and not exists (select from schema_migrations where version > $1)`,
		partition, epoch, end.FinishedAt, end.Outcome, end.Error, end.DroppedEvents)
	return err
}

// pruneBatch is how many runs one statement deletes, each with up to state.MaxRunEvents events.
const pruneBatch = 20

// PruneRuns implements state.Runs.
func (s *Store) PruneRuns(ctx context.Context, before time.Time) error {
	for {
		deleted, err := s.writeUnfenced(ctx, "delete old runs", `delete from runs where (partition_id, epoch) in (
			  select r.partition_id, r.epoch from runs r join partitions p on p.id = r.partition_id
			  where p.installation = $2 and r.started_at < $3 and (p.epoch <> r.epoch or p.holder = '') order by r.started_at limit $4)
			and not exists (select from schema_migrations where version > $1)`, s.options.Installation, before, pruneBatch)
		if err != nil || deleted < pruneBatch {
			return err
		}
	}
}

// writeUnfenced runs a statement whose $1 is supportedVersion, and returns how many rows it changed.
func (s *Store) writeUnfenced(ctx context.Context, what, statement string, args ...any) (changed int64, err error) {
	err = s.do(ctx, what, func(ctx context.Context) error {
		tag, err := s.pool.Exec(asWrite(ctx), statement, append([]any{supportedVersion}, args...)...)
		if changed = tag.RowsAffected(); err != nil || changed > 0 {
			return err
		}
		return s.writable(ctx)
	})
	return changed, err
}

// LatestRuns implements state.Runs.
func (s *Store) LatestRuns(ctx context.Context, partition string, limit int) ([]state.Run, error) {
	return readStructs[state.Run](ctx, s, "read the runs of partition "+partition, `select epoch, holder, started_at, operation, plan_digest,
		  artifact_digest, revision, cause, summary, coalesce(finished_at, '0001-01-01') as finished_at, outcome, error, dropped_events
		from runs where partition_id = $1 order by epoch desc limit $2`, partition, limit)
}

// RunEvents implements state.Runs.
func (s *Store) RunEvents(ctx context.Context, partition string, epoch int64) ([]state.RunEvent, error) {
	return readStructs[state.RunEvent](ctx, s, "read the events of a run",
		"select seq, at, phase, node_id, action, detail from run_events where partition_id = $1 and epoch = $2 order by seq", partition, epoch)
}

// readStructs reads rows whose columns are named as the fields of T.
func readStructs[T any](ctx context.Context, s *Store, what, query string, args ...any) (found []T, err error) {
	err = s.read(ctx, what, func(ctx context.Context) error {
		rows, err := s.pool.Query(asQuery(ctx), query, args...)
		if err == nil {
			found, err = pgx.CollectRows(rows, pgx.RowToStructByName[T])
		}
		return err
	})
	return found, err
}
