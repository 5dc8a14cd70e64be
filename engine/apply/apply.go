package apply

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Provider is the part of model.Provider that this package uses.
type Provider interface {
	Open(ctx context.Context, settings model.Settings, credentials model.Credentials, owner model.Owner) (*model.Session, error)
}

// Access returns the settings and credentials for opening a provider. It is called once for each
// provider that the run uses. A nil Access supplies neither.
type Access func(ctx context.Context, provider string) (model.Settings, model.Credentials, error)

// Phase is a part of a run that ends before the next begins (engine.md 4.2).
type Phase string

const (
	PhaseEarly   Phase = "0"  // destroys that a replace waits for
	PhaseChange  Phase = "1"  // creates, updates, replaces
	PhaseCleanup Phase = "1b" // old halves of create-first replaces
	PhaseDelete  Phase = "2"  // deletes
	PhaseOutputs Phase = "3"  // outputs
)

// Report describes what a run did. It is returned even if the run fails (EX-34). Lists are in
// completion order.
type Report struct {
	Created    []string          `json:"created"`
	Updated    []string          `json:"updated"`
	Replaced   []string          `json:"replaced"`
	Deleted    []string          `json:"deleted"`
	Noop       []string          `json:"noop"`
	StateOnly  []string          `json:"state_only"`
	Downgraded map[string]string `json:"downgraded"`
	// Postponed holds, by node id, the reason why a planned update was postponed. These nodes are also
	// in Noop, and the next plan shows the change that they need.
	Postponed        map[string]string `json:"put_off,omitempty"`
	RolledBack       []string          `json:"rolled_back"`
	RollbackFailed   map[string]string `json:"rollback_failed"`
	PoisonFailed     map[string]string `json:"poison_failed"`
	Orphaned         map[string]string `json:"orphaned"`
	RollbackSkipped  *string           `json:"rollback_skipped"`
	Outputs          map[string]any    `json:"outputs"`
	SensitiveOutputs []string          `json:"-"`
	Abandoned        []string          `json:"-"`
	// Late lists the nodes whose calls were in flight when the lock was lost. Those calls may have
	// overwritten another run's changes.
	Late []string `json:"late,omitempty"`
}

// NewReport returns an empty report whose lists and maps encode as empty, not as null.
func NewReport() *Report {
	return &Report{
		Created: []string{}, Updated: []string{}, Replaced: []string{}, Deleted: []string{}, Noop: []string{}, StateOnly: []string{},
		Downgraded: map[string]string{}, Postponed: map[string]string{}, RolledBack: []string{}, RollbackFailed: map[string]string{},
		PoisonFailed: map[string]string{}, Orphaned: map[string]string{}, Outputs: map[string]any{},
	}
}
