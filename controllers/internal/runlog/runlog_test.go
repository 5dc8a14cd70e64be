package runlog

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// store fails the first writes of events, and passes the others on.
type store struct {
	state.Runs
	failures int
	batches  chan []state.RunEvent
	end      state.RunEnd
}

func (s *store) BeginRun(context.Context, string, model.Fence, state.RunStart) error { return nil }

func (s *store) AppendRunEvents(_ context.Context, _ string, _ int64, events []state.RunEvent) error {
	if s.failures--; s.failures >= 0 {
		return state.ErrUnavailable
	}
	s.batches <- events
	return nil
}

func (s *store) FinishRun(_ context.Context, _ string, _ int64, end state.RunEnd) error {
	s.end = end
	return nil
}

func TestLog(t *testing.T) {
	routine := apply.Event{Phase: "node_start", NodeID: "n"}
	failure := apply.Event{Phase: "node_fail", NodeID: "n", Detail: map[string]any{"error": "hunter\n2\x00" + strings.Repeat("x", 9999)}}
	for _, c := range []struct {
		reason                 string
		flood                  apply.Event // 2,000 times, before one failure
		outages, kept, dropped int
	}{
		{"renewals are not worth a row", apply.Event{Phase: lease.EventRenew}, 0, 1, 0},
		{"a large run keeps its failure", routine, 0, maxRoutine + 1, 2000 - maxRoutine},
		{"failures are bounded too", failure, 0, state.MaxRunEvents, 2001 - state.MaxRunEvents},
		{"an outage loses nothing", routine, 3, maxRoutine + 1, 2000 - maxRoutine},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &store{failures: c.outages, batches: make(chan []state.RunEvent, 2)}
			l := &Log{Store: s, Scrub: strings.NewReplacer("hunter\n2", "***").Replace}
			for range 2000 {
				l.Add(c.flood)
			}
			l.Add(failure)
			l.Start(t.Context(), model.Fence{}, state.RunStart{})
			batch := <-s.batches // while the run goes on
			err := l.Finish(t.Context(), state.RunEnd{FinishedAt: time.Now(), Error: "hunter\n2"})
			if err != nil || len(batch) != c.kept || len(s.batches) > 0 || s.end.DroppedEvents != c.dropped || s.end.Error != "***" {
				t.Errorf("%s: %d events, %+v, %v", c.reason, len(batch), s.end, err)
			}
			if last := batch[len(batch)-1].Detail; !strings.HasPrefix(last, "error=***") || len(last) > maxText || state.CheckStorable(last) != nil {
				t.Errorf("%s: the failure is %q", c.reason, last)
			}
		})
	}
}

func TestEndIsRecordedWithoutTheEvents(t *testing.T) {
	s := &store{failures: 100}
	l := &Log{Store: s, Scrub: strings.Clone}
	l.Add(apply.Event{Phase: "node_start", NodeID: "n"})
	l.Start(t.Context(), model.Fence{}, state.RunStart{})
	err := l.Finish(t.Context(), state.RunEnd{Outcome: state.RunSucceeded})
	if err == nil || s.end.Outcome != state.RunSucceeded || s.end.DroppedEvents != 1 {
		t.Errorf("%+v, %v", s.end, err)
	}
}
