package postgres

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

// N-24: a writer that waits for the partition's row while a claim commits is
// evaluated again and writes nothing.
func TestStaleWriterBlockedOnTheRow(t *testing.T) {
	g := NewWithT(t)
	s := open(t, devenv.Database(t))
	partition := statetest.NewPartition(t, s)
	stale := statetest.TakeEpoch(t, s, partition, "paused")

	// The claim of the successor, not committed yet.
	tx, err := s.pool.Begin(t.Context())
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = tx.Rollback(context.Background()) }()
	_, err = tx.Exec(t.Context(), "update partitions set epoch_minted = epoch_minted + 1, epoch = epoch_minted + 1, holder = 'successor' where id = $1", partition)
	g.Expect(err).NotTo(HaveOccurred())

	result := make(chan error, 1)
	go func() {
		result <- s.Commit(context.Background(), partition, stale, state.Batch{PutRows: []*state.Row{{ID: "s:t:a"}}})
	}()
	awaitBlocked(g, s)
	g.Expect(tx.Commit(t.Context())).To(Succeed())

	err = <-result
	g.Expect(model.IsKind(err, model.FencedWriteError)).To(BeTrue(), "%v", err)
	g.Expect(err.Error()).To(ContainSubstring("successor"))
	snapshot, err := s.Load(t.Context(), partition)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(snapshot.Rows).To(BeEmpty())
	g.Expect(snapshot.Serial).To(BeZero())
}

// awaitBlocked returns when one statement of the store's database waits for a lock.
func awaitBlocked(g *WithT, s *Store) {
	g.Eventually(func(g Gomega) {
		var waiting int
		g.Expect(s.pool.QueryRow(context.Background(), "select count(*) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'").Scan(&waiting)).To(Succeed())
		g.Expect(waiting).To(Equal(1))
	}, 30*time.Second, 10*time.Millisecond).Should(Succeed())
}

// A claim waits for a writer that is inside its statement, and both happen.
func TestClaimWaitsForAnOpenWrite(t *testing.T) {
	g := NewWithT(t)
	s := open(t, devenv.Database(t))
	partition := statetest.NewPartition(t, s)
	statetest.TakeEpoch(t, s, partition, "writer")

	tx, err := s.pool.Begin(t.Context())
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = tx.Rollback(context.Background()) }()
	_, err = tx.Exec(t.Context(), "update partitions set serial = serial + 1 where id = $1", partition)
	g.Expect(err).NotTo(HaveOccurred())
	minted := make(chan error, 1)
	go func() {
		_, err := s.Mint(context.Background(), partition)
		minted <- err
	}()
	awaitBlocked(g, s)
	g.Expect(minted).NotTo(Receive())
	g.Expect(tx.Commit(t.Context())).To(Succeed())
	g.Expect(<-minted).To(Succeed())
}

// N-30, LS-14: the server cuts off a writer that stalls inside a transaction.
func TestSessionLimits(t *testing.T) {
	s := open(t, devenv.Database(t))
	if err := s.Check(t.Context()); err != nil {
		t.Fatal(err)
	}
	for setting, want := range map[string]string{"idle_in_transaction_session_timeout": "10s", "lock_timeout": "10s", "statement_timeout": "20s",
		"search_path": "\"atlantide\"", "application_name": "atlantide", "TimeZone": "UTC"} {
		if got := query[string](t, s, "select current_setting($1)", setting); got[0] != want {
			t.Errorf("%s is %q, want %s", setting, got[0], want)
		}
	}
}

func TestOperatorAndCommandLineExcludeEachOther(t *testing.T) {
	g := NewWithT(t)
	s := open(t, devenv.Database(t))
	partition := statetest.NewPartition(t, s)
	run := statetest.TakeEpoch(t, s, partition, "run")
	_, err := s.TakeLock(t.Context(), partition, "import", time.Hour)
	g.Expect(model.KindOf(err)).To(Equal(model.LockError))
	g.Expect(s.ClearHolder(t.Context(), partition, run)).To(Succeed())

	imports, err := s.TakeLock(t.Context(), partition, "import", time.Hour)
	g.Expect(err).NotTo(HaveOccurred())
	run.Epoch, err = s.Mint(t.Context(), partition)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(model.KindOf(s.Claim(t.Context(), partition, run, "lease", 1))).To(Equal(model.LockError))
	g.Expect(s.CheckFence(t.Context(), partition, imports)).To(Succeed())

	exec(t, s, "update partitions set lock_ends = now() - interval '1 second'") // the command was killed
	g.Expect(s.Claim(t.Context(), partition, run, "lease", 1)).To(Succeed())
	g.Expect(model.KindOf(s.CheckFence(t.Context(), partition, imports))).To(Equal(model.FencedWriteError))
}
