package engine_test

import (
	"context"
	"slices"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/providertest"
)

// ownerSpy notes the installation of every create and read.
type ownerSpy struct {
	providertest.Provider
	seen func(installation string)
}

func (s ownerSpy) Create(ctx context.Context, r *model.Request) (model.Outputs, error) {
	s.seen(r.Owner.Installation)
	return s.Provider.Create(ctx, r)
}

func (s ownerSpy) Read(ctx context.Context, r *model.Request) (model.Observed, bool, error) {
	s.seen(r.Owner.Installation)
	return s.Provider.Read(ctx, r)
}

func TestProvidersGetTheRecordedInstallationID(t *testing.T) {
	d := newDesk(t)
	var ids []string
	d.policy = ownerSpy{d.policy, func(id string) {
		if s, err := d.place().Load(t.Context()); err != nil || s.InstallationID != id {
			t.Errorf("a call for the installation %q, which is not recorded: %v", id, err)
		}
		ids = append(ids, id)
	}}
	d.build()
	for _, body := range []string{"Null('a')", "Null('b')"} {
		request := d.request(body)
		request.Identities = d.store
		if _, err := d.engine.Apply(t.Context(), request); err != nil {
			t.Fatal(err)
		}
	}
	snapshot, err := d.place().Load(t.Context())
	if err == nil {
		_, err = d.engine.Refresh(t.Context(), engine.RefreshRequest{Place: d.place(), Snapshot: snapshot, Owner: owner})
	}
	if err != nil || len(ids) != 3 || len(slices.Compact(ids)) != 1 {
		t.Errorf("two runs and a refresh were for %q, %v", ids, err)
	}
}
