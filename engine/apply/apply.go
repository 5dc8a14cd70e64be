package apply

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Provider is what apply asks of a provider; see model.Provider.
type Provider interface {
	Open(ctx context.Context, settings model.Settings, credentials model.Credentials, owner model.Owner) (*model.Session, error)
}

// Access gives the settings and credentials with which a run opens a provider. It is asked
// once, and only for providers that the run calls. nil gives none of either.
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

// Report is what a run did; it is returned beside an error as well (EX-34). Lists are
// in completion order.
type Report struct {
	Created    []string          `json:"created"`
	Updated    []string          `json:"updated"`
	Replaced   []string          `json:"replaced"`
	Deleted    []string          `json:"deleted"`
	Noop       []string          `json:"noop"`
	StateOnly  []string          `json:"state_only"`
	Downgraded map[string]string `json:"downgraded"`
	// PutOff are nodes that stay as they are although an update was planned, and why: each is
	// among Noop, and the next plan shows what it needs.
	PutOff           map[string]string `json:"put_off,omitempty"`
	RolledBack       []string          `json:"rolled_back"`
	RollbackFailed   map[string]string `json:"rollback_failed"`
	PoisonFailed     map[string]string `json:"poison_failed"`
	Orphaned         map[string]string `json:"orphaned"`
	RollbackSkipped  *string           `json:"rollback_skipped"`
	Outputs          map[string]any    `json:"outputs"`
	SensitiveOutputs []string          `json:"-"`
	Abandoned        []string          `json:"-"`
	// Late are nodes that may have been changed after the lock was lost, over what another
	// run made: their calls were under way then.
	Late []string `json:"late,omitempty"`
}

// NewReport is a report of nothing, with no list and no map that is nil.
func NewReport() *Report {
	return &Report{
		Created: []string{}, Updated: []string{}, Replaced: []string{}, Deleted: []string{}, Noop: []string{}, StateOnly: []string{},
		Downgraded: map[string]string{}, PutOff: map[string]string{}, RolledBack: []string{}, RollbackFailed: map[string]string{},
		PoisonFailed: map[string]string{}, Orphaned: map[string]string{}, Outputs: map[string]any{},
	}
}
