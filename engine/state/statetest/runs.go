package statetest

import (
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func testRunLog(t testing.TB, fresh NewDatabase) {
	s, ctx, at := fresh(t)(installation), t.Context(), time.Unix(1e9, 0)
	id := NewPartition(t, s)
	start := state.RunStart{StartedAt: at, Operation: "Apply", PlanDigest: "p", ArtifactDigest: "a", Revision: "r", Cause: "Source", Summary: "+1"}
	end := state.RunEnd{FinishedAt: at.Add(time.Minute), Outcome: state.RunFailed, Error: "no", DroppedEvents: 3}
	events := []state.RunEvent{{Seq: 1, At: at, Phase: "node_fail", NodeID: "n", Action: "create", Detail: "d"}, {Seq: 2, At: at}, {Seq: state.MaxRunEvents + 1, At: at}}
	dead := TakeEpoch(t, s, id, "dead")
	wantKind(t, "the first run", s.BeginRun(ctx, id, dead, start), "")
	next := TakeEpoch(t, s, id, "next")
	wantKind(t, "a stale fence", s.BeginRun(ctx, id, dead, start), model.FencedWriteError)
	for range 2 {
		wantKind(t, "writes may be repeated", errors.Join(s.BeginRun(ctx, id, next, start), s.FinishRun(ctx, id, next.Epoch, end),
			s.AppendRunEvents(ctx, id, dead.Epoch, events), s.AppendRunEvents(ctx, id, 99, events)), "")
	}
	runs, err := s.LatestRuns(ctx, id, 9)
	if diff := cmp.Diff([]state.Run{
		{Epoch: next.Epoch, Holder: "next", RunStart: start, RunEnd: end},
		{Epoch: dead.Epoch, Holder: "dead", RunStart: start, RunEnd: state.RunEnd{Outcome: state.RunLost}},
	}, runs); diff != "" || err != nil {
		t.Errorf("%v\n%s", err, diff)
	}
	if got, err := s.RunEvents(ctx, id, dead.Epoch); err != nil || !cmp.Equal(events[:2], got) {
		t.Errorf("%+v, %v", got, err)
	}
	if serial := load(t, s, id).Serial; serial != 0 {
		t.Errorf("the log moved the serial to %d", serial)
	}
}

func testRunRetention(t testing.TB, fresh NewDatabase) {
	open, ctx, at := fresh(t), t.Context(), time.Unix(1e9, 0)
	s := open(installation)
	id := NewPartition(t, s)
	var last model.Fence
	for range state.MaxRuns + 2 {
		last = TakeEpoch(t, s, id, "run")
		wantKind(t, "a run", s.BeginRun(ctx, id, last, state.RunStart{StartedAt: at}), "")
	}
	wantKind(t, "an event", s.AppendRunEvents(ctx, id, last.Epoch, []state.RunEvent{{Seq: 1, At: at}}), "")
	for _, c := range []struct {
		reason string
		do     func() error
		left   int
	}{
		{"none is old, but there were too many", func() error { return s.PruneRuns(ctx, at) }, state.MaxRuns},
		{"another installation's retention", func() error { return open("other").PruneRuns(ctx, at.Add(time.Hour)) }, state.MaxRuns},
		{"all are old, and one holds the lock", func() error { return s.PruneRuns(ctx, at.Add(time.Hour)) }, 1},
		{"a purge", func() error {
			EndPartition(t, s, id, 0, state.EndedOrphaned)
			_, err := s.PurgePartition(ctx, id, "team-a")
			return err
		}, 0},
	} {
		wantKind(t, c.reason, c.do(), "")
		runs, err := s.LatestRuns(ctx, id, 2*state.MaxRuns)
		events, eventsErr := s.RunEvents(ctx, id, last.Epoch)
		if err != nil || eventsErr != nil || len(runs) != c.left || len(events) != min(c.left, 1) {
			t.Errorf("%s: %d runs, %d events, %v, %v", c.reason, len(runs), len(events), err, eventsErr)
		}
	}
}
