package sqlite

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Driver returns the store's entry for a state.Registry. The address is the path of the file.
func Driver() state.Driver {
	return state.Driver{
		Schemes: []string{"local"},
		Open: func(_ context.Context, s state.Settings) (state.Backend, error) {
			return New(Options{Path: s.Address, Installation: s.Installation, Backup: s.Backup, Imported: s.Imported}), nil
		},
	}
}
