package postgres

import (
	"context"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/lease/leasetest"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

func TestMain(m *testing.M) { os.Exit(devenv.Main(m, devenv.WithPostgres)) }

const installation = "test-installation"

// open is a store on a database of its own, or on dsn.
func open(t testing.TB, dsn string, change ...func(*Options)) *Store {
	t.Helper()
	o := Options{Installation: installation}
	for _, c := range change {
		c(&o)
	}
	s, err := Open(t.Context(), dsn, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func wantKind(t testing.TB, reason string, err error, kind model.Kind) {
	t.Helper()
	if !model.IsKind(err, kind) {
		t.Errorf("%s: %v, want a %s", reason, err, kind)
	}
}

// exec runs SQL as a person would, past the store.
func exec(t testing.TB, s *Store, sql string, args ...any) {
	t.Helper()
	if _, err := s.pool.Exec(t.Context(), sql, args...); err != nil {
		t.Fatal(err)
	}
}

// query reads one column, past the store.
func query[T any](t testing.TB, s *Store, sql string, args ...any) []T {
	t.Helper()
	rows, err := s.pool.Query(t.Context(), sql, args...)
	if err != nil {
		t.Fatal(err)
	}
	values, err := pgx.CollectRows(rows, pgx.RowTo[T])
	if err != nil {
		t.Fatal(err)
	}
	return values
}

// subject lets the suite of locks move time.
type subject struct{ *Store }

func TestContract(t *testing.T) {
	dsn := devenv.Database(t)
	statetest.RunOperator(t, func(t testing.TB) statetest.Database {
		// A schema for each: stores of one database do not see each other (T-165b),
		// and a hostile schema name is only a name (T-165e).
		schema := `a"; drop schema public; --` + uuid.NewString()
		return func(installation string) state.OperatorStore {
			return open(t, dsn, func(o *Options) { o.Schema, o.Installation = schema, installation })
		}
	})
}

// Lapse moves the end of every lock into the past, beyond the margin.
func (s subject) Lapse(ctx context.Context) error {
	_, err := s.pool.Exec(ctx, "update partitions set lock_ends = lock_ends - interval '1 day'")
	return err
}

func TestLocks(t *testing.T) {
	dsn := devenv.Database(t)
	statetest.RunLocks(t, func(t *testing.T) statetest.LockSubject {
		s := subject{open(t, dsn, func(o *Options) { o.Schema, o.LockSkewMargin = "locks_"+uuid.NewString(), DefaultLockSkewMargin })}
		if err := s.Check(t.Context()); err != nil {
			t.Fatal(err)
		}
		return s
	})
}

// The lock as runs of two processes see it.
func TestLease(t *testing.T) {
	dsn := devenv.Database(t)
	times, err := lease.TimesOf(nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	leasetest.Run(t, func(t *testing.T) leasetest.Subject {
		change := func(o *Options) { o.LockSkewMargin = DefaultLockSkewMargin }
		ours, theirs, partition := subject{open(t, dsn, change)}, open(t, dsn, change), uuid.NewString()
		return leasetest.Subject{
			Ours: &lease.StoreLocker{Records: ours, Partition: partition, Times: times}, Theirs: &lease.StoreLocker{Records: theirs, Partition: partition, Times: times},
			Write: func(ctx context.Context, fence model.Fence) error {
				return ours.Commit(ctx, partition, fence, state.Batch{PutRows: []*state.Row{{ID: "s:t:a"}}})
			},
			Lapse: ours.Lapse, Break: func(ctx context.Context) error {
				holds, err := theirs.Holds(ctx, partition)
				for _, h := range holds {
					_, broken := theirs.BreakLock(ctx, partition, h.Holder)
					err = errors.Join(err, broken)
				}
				return err
			},
		}
	})
}

// What an operation costs, counted where it leaves the process.
func TestCosts(t *testing.T) {
	var queries, writes atomic.Int64
	s := open(t, devenv.Database(t), func(o *Options) {
		o.Observe = func(kind string) {
			if kind == state.ObserveWrite {
				writes.Add(1)
			} else {
				queries.Add(1)
			}
		}
	})
	partition := statetest.NewPartition(t, s)
	fence := statetest.TakeEpoch(t, s, partition, "run")
	ctx := t.Context()
	for _, c := range []struct {
		reason         string
		do             func() error
		queries, write int64
	}{
		{"a steady look", func() error { _, err := s.Serial(ctx, partition); return err }, 1, 0},
		{"a partition that exists", func() error {
			return s.EnsurePartition(ctx, partition, "team-a", "web")
		}, 1, 0},
		{"a load, one round trip", func() error { _, err := s.Load(ctx, partition); return err }, 4, 0},
		{"a write is one statement", func() error {
			return s.Commit(ctx, partition, fence, state.Batch{PutRows: []*state.Row{{ID: "s:t:a"}}})
		}, 0, 1},
		{"the current plan", func() error { _, err := s.Plans().Current(ctx, partition); return err }, 1, 0},
		{"names claimed first", func() error { return s.ClaimStackNames(ctx, partition, "team-a", []string{"s"}) }, 2, 1},
		{"names claimed before", func() error { return s.ClaimStackNames(ctx, partition, "team-a", []string{"s"}) }, 1, 0},
	} {
		queries.Store(0)
		writes.Store(0)
		if err := c.do(); err != nil {
			t.Fatal(err)
		}
		if queries.Load() != c.queries || writes.Load() != c.write {
			t.Errorf("%s: %d queries and %d writes, want %d and %d", c.reason, queries.Load(), writes.Load(), c.queries, c.write)
		}
	}
}

func TestSerialUsesTheIndex(t *testing.T) {
	s := open(t, devenv.Database(t))
	statetest.NewPartition(t, s)
	tx, err := s.pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.Background()) }()
	if _, err := tx.Exec(t.Context(), "set local enable_seqscan = off"); err != nil {
		t.Fatal(err)
	}
	rows, err := tx.Query(t.Context(), "explain select serial from partitions where id = '"+uuid.NewString()+"'")
	if err != nil {
		t.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil || !strings.Contains(strings.Join(lines, "\n"), "partitions_pkey") {
		t.Errorf("%v, %v", lines, err)
	}
}

func TestPartitionIDs(t *testing.T) {
	s := open(t, devenv.Database(t))
	if _, err := s.Load(t.Context(), "not a uuid"); !model.IsKind(err, model.StateError) {
		t.Errorf("got %v", err)
	}
	if errors.Is(s.EnsurePartition(t.Context(), strings.Repeat("x", 5000), "n", "s"), state.ErrUnavailable) {
		t.Error("a malformed id passes for an outage")
	}
}
