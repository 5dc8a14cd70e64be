// Package runlog writes the events of a run to the state store: scrubbed, bounded, in batches, and
// without ever making the run wait. It must never know Kubernetes, nor decide anything about a run.
package runlog

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/atlantide-org/atlantide-operator/controllers/internal/clip"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Log is the log of one run. Add is safe for concurrent use; Start and then Finish are called once.
type Log struct {
	Store     state.Runs
	Partition string
	Scrub     func(text string) string // takes the run's secrets out

	fence   model.Fence
	start   state.RunStart
	stop    chan struct{}
	writer  sync.WaitGroup
	begun   bool // the store has the run
	written int  // events that the store has

	mu      sync.Mutex
	events  []state.RunEvent
	dropped int
}

const (
	flushPeriod = 2 * time.Second
	maxText     = 512 // bytes of a node id, a detail or an error
	// maxRoutine leaves room for the failure and the end of a large run.
	maxRoutine = state.MaxRunEvents - 200
)

// Add takes an event, also before Start.
func (l *Log) Add(e apply.Event) {
	limit := state.MaxRunEvents
	if _, failed := e.Detail["error"]; !failed {
		switch {
		case e.Phase == lease.EventRenew:
			return
		case e.NodeID != "" && e.Phase != apply.EventLate:
			limit = maxRoutine
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.events) >= limit {
		l.dropped++
		return
	}
	var detail []string
	for _, key := range detailKeys(e.Detail) {
		detail = append(detail, fmt.Sprintf("%s=%v", key, secrets.Redact(e.Detail[key])))
	}
	l.events = append(l.events, state.RunEvent{
		Seq: len(l.events) + 1, At: e.At, Phase: e.Phase, Action: e.Action, NodeID: l.text(e.NodeID), Detail: l.text(strings.Join(detail, " ")),
	})
}

// detailKeys are sorted, with the error last: clipping a long one must not cut off the request id.
func detailKeys(detail map[string]any) []string {
	keys := slices.Sorted(maps.Keys(detail))
	if i := slices.Index(keys, "error"); i >= 0 {
		keys = append(slices.Delete(keys, i, i+1), "error")
	}
	return keys
}

// text scrubs first: a secret that was escaped or cut might not be recognised.
func (l *Log) text(s string) string { return clip.To(safetext.Line(l.Scrub(s)), maxText) }

// Start writes the run and its events in the background, until Stop, Finish or the end of ctx.
func (l *Log) Start(ctx context.Context, fence model.Fence, start state.RunStart) {
	l.fence, l.start, l.stop = fence, start, make(chan struct{})
	l.writer.Go(func() {
		// A short run writes all of its events in one statement, at its end.
		for write := l.begin; ; write = l.flush {
			// Finish waits for this write, which therefore must not take long.
			bounded, cancel := context.WithTimeout(ctx, flushPeriod)
			_ = write(bounded) // the next flush tries again, and Finish reports
			cancel()
			select {
			case <-time.After(flushPeriod):
			case <-l.stop:
				return
			case <-ctx.Done():
				return
			}
		}
	})
}

// Stop ends the background writes, if there are any. Without Finish the run will count as lost.
func (l *Log) Stop() {
	if l.stop != nil {
		close(l.stop)
		l.writer.Wait()
		l.stop = nil
	}
}

// Finish writes what is left and how the run ended. It is called before the lock is released.
func (l *Log) Finish(ctx context.Context, end state.RunEnd) error {
	l.Stop()
	flushErr := l.flush(ctx) // missing events must not make the run a lost one
	l.mu.Lock()
	end.Error, end.DroppedEvents = l.text(end.Error), l.dropped+len(l.events)-l.written
	l.mu.Unlock()
	return errors.Join(flushErr, l.Store.FinishRun(ctx, l.Partition, l.fence.Epoch, end))
}

func (l *Log) begin(ctx context.Context) (err error) {
	if !l.begun {
		err = l.Store.BeginRun(ctx, l.Partition, l.fence, l.start)
		l.begun = err == nil
	}
	return err
}

func (l *Log) flush(ctx context.Context) error {
	if err := l.begin(ctx); err != nil {
		return err
	}
	l.mu.Lock()
	batch := l.events[l.written:]
	l.mu.Unlock()
	if len(batch) == 0 {
		return nil
	}
	if err := l.Store.AppendRunEvents(ctx, l.Partition, l.fence.Epoch, batch); err != nil {
		return err
	}
	l.written += len(batch)
	return nil
}
