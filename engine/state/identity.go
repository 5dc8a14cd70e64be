package state

import (
	"context"

	"github.com/google/uuid"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Identities keeps the installation id of a command-line state: a random UUID that tells its
// resources from those of every other state (providers.md 1.7). Load returns it in the Snapshot.
type Identities interface {
	// EnsureInstallationID records candidate unless the partition has an id, and returns the id
	// that it has then, which is durable. It does not move the serial. Like a commit it converts
	// the state of an older release, and a stale fence is a FencedWriteError.
	EnsureInstallationID(ctx context.Context, partition string, fence model.Fence, candidate string) (string, error)
}

// CheckInstallationID returns a user's StateError unless id is empty or a UUID in canonical form.
// The id goes into ownership tags, and the file that it was read from may be anybody's.
func CheckInstallationID(id string) error {
	if parsed, err := uuid.Parse(id); id != "" && (err != nil || parsed.String() != id) {
		return model.Errorf(model.StateError, model.ClassUser, "the installation id %+.40q is not a lower-case UUID; restore the state from a backup", id)
	}
	return nil
}
