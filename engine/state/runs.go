package state

import (
	"context"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Runs is the history of runs on a partition (ST-19). It is informational: no plan or approval depends on it, and
// writing it does not change the serial. A run is identified by its epoch. All writes are idempotent.
type Runs interface {
	// BeginRun records a run under its fence; a stale one is a FencedWriteError. Earlier runs that
	// never finished become RunLost, and all but the latest MaxRuns are deleted.
	BeginRun(ctx context.Context, partition string, fence model.Fence, start RunStart) error
	// AppendRunEvents adds events in one write. It skips duplicates, events beyond MaxRunEvents and events of an
	// unknown run. It needs no fence, so that a run that lost its lock can still report what happened.
	AppendRunEvents(ctx context.Context, partition string, epoch int64, events []RunEvent) error
	// FinishRun records how a run ended. It needs no fence either.
	FinishRun(ctx context.Context, partition string, epoch int64, end RunEnd) error
	// LatestRuns lists the runs of a partition, the latest first.
	LatestRuns(ctx context.Context, partition string, limit int) ([]Run, error)
	// RunEvents lists the events of a run in order.
	RunEvents(ctx context.Context, partition string, epoch int64) ([]RunEvent, error)
	// PruneRuns deletes the installation's runs that started before a time and hold no lock, with
	// their events, a few in each transaction.
	PruneRuns(ctx context.Context, before time.Time) error
}

// Limits of the run history, so that no tenant can fill the store.
const (
	MaxRuns      = 50   // of a partition
	MaxRunEvents = 1000 // of a run
)

// Run is one execution of a plan.
type Run struct {
	Epoch  int64
	Holder string
	RunStart
	RunEnd // zero while it runs
}

// RunStart is what is known of a run when it starts.
type RunStart struct {
	StartedAt      time.Time
	Operation      string
	PlanDigest     string
	ArtifactDigest string
	Revision       string
	Cause          string
	Summary        string // of the plan, in one line
}

// RunEnd is how a run ended.
type RunEnd struct {
	FinishedAt    time.Time // zero for a RunLost
	Outcome       RunOutcome
	Error         string
	DroppedEvents int // events that did not fit
}

// RunOutcome is the result of a run.
type RunOutcome string

// Outcomes of a run.
const (
	RunSucceeded  RunOutcome = "Succeeded"
	RunFailed     RunOutcome = "Failed"
	RunCancelled  RunOutcome = "Cancelled"
	RunHandedOver RunOutcome = "HandedOver"
	RunLost       RunOutcome = "Lost" // its end was never recorded
)

// RunEvent is one event of a run (EX-39). The writer must scrub and truncate its strings.
type RunEvent struct {
	Seq    int // from 1
	At     time.Time
	Phase  string
	NodeID string
	Action string
	Detail string
}
