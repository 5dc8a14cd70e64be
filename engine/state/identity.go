package state

import (
	"context"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Identities keeps the installation id of a command-line state: a random UUID that tells its
// resources from those of every other state (providers.md 1.7). Load returns it in the Snapshot.
type Identities interface {
	// EnsureInstallationID records candidate if the partition has no id yet, and returns the durably recorded id. It
	// does not change the serial. Like Commit, it converts a legacy state and returns a FencedWriteError for a stale
	// fence.
	EnsureInstallationID(ctx context.Context, partition string, fence model.Fence, candidate string) (string, error)
}

// CheckInstallationID returns a StateError of ClassUser unless id is empty or a canonical UUID. The id ends up in
// ownership tags and may come from an untrusted file.
func CheckInstallationID(id string) error {
	if parsed, err := uuid.Parse(id); id != "" && (err != nil || parsed.String() != id) {
		return model.Errorf(model.StateError, model.ClassUser, "the installation id %+.40q is not a lower-case UUID; restore the state from a backup", id)
	}
	return nil
}
