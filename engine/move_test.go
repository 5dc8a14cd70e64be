package engine_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func TestMoveStateRefused(t *testing.T) {
	d := newDesk(t)
	for _, c := range []struct {
		reason    string
		meanwhile *state.Batch
		keep      engine.BackupFunc
		says      string
	}{
		{reason: "the state was written after the preview", meanwhile: &state.Batch{DeleteRows: []string{dataID}}, says: "was written since"},
		{reason: "the backup fails", keep: func(context.Context, *state.Snapshot) error { return errors.New("disk full") }, says: "disk full"},
	} {
		p := localPlace(t)
		p.write(t, populated())
		request := engine.MoveRequest{Place: p.Place, From: webID, To: webID + "2", Preview: p.load(t), Keep: c.keep}
		if c.meanwhile != nil {
			p.write(t, *c.meanwhile)
		}
		before := p.load(t)
		if err := d.engine.MoveState(t.Context(), request); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want %q", c.reason, err, c.says)
		}
		sameState(t, c.reason, before, p.load(t))
		p.free(t)
	}
}
