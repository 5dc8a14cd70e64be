package statetest

import (
	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func installationID(l *locks) {
	first, restored := uuid.NewString(), uuid.NewString()
	stale := l.take("a")
	l.must("the lock lapses", l.Lapse(l.ctx))
	fence := l.take("b")
	ensure := func(fence model.Fence, candidate string) func() error {
		return func() error {
			id, err := l.EnsureInstallationID(l.ctx, partitionA, fence, candidate)
			if err == nil && id != first {
				l.Errorf("the id is %q, want %q", id, first)
			}
			return err
		}
	}
	commit := func(id string) func() error {
		return func() error { return l.Commit(l.ctx, partitionA, fence, state.Batch{InstallationID: id}) }
	}
	for _, step := range []struct {
		reason string
		do     func() error
		fails  model.Kind
		id     string
		serial int64
	}{
		{"a run that lost its lock records none", ensure(stale, uuid.NewString()), model.FencedWriteError, "", 0},
		{"the first candidate is taken, at the same serial", ensure(fence, first), "", first, 0},
		{"a later one is not", ensure(fence, uuid.NewString()), "", first, 0},
		{"an ordinary write keeps it", commit(""), "", first, 1},
		{"only a UUID is recorded", commit("a/b"), model.StateError, first, 1},
		{"a restore replaces it", commit(restored), "", restored, 2},
	} {
		wantKind(l, step.reason, step.do(), step.fails)
		if s := load(l, l, partitionA); s.InstallationID != step.id || s.Serial != step.serial {
			l.Errorf("%s: id %q at serial %d, want %q at %d", step.reason, s.InstallationID, s.Serial, step.id, step.serial)
		}
	}
}
