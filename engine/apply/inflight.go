package apply

import (
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// InFlight returns the sorted ids of the nodes that a crashed run may have been working on: those
// with a write-ahead row of a create or delete, with a row poisoned before an update, or with a
// pending destroy. Rows poisoned by a refresh are included, as they need the same check.
func InFlight(s *state.Snapshot) []string {
	ids := maps.Clone(s.Pending)
	for id, row := range s.Rows {
		if row.Status != state.StatusCreated || row.InputHash == "" {
			if ids == nil {
				ids = map[string]*state.PendingDestroy{}
			}
			ids[id] = nil
		}
	}
	return slices.Sorted(maps.Keys(ids))
}
