package model

import "context"

// Provider is the engine's interface to a provider, apart from its schema. One instance serves every run of a process,
// so a tenant's settings and credentials belong in a Session, never in the Provider.
type Provider interface {
	// Validate looks at all desired nodes of this provider at once, before anything
	// is locked or called; values may still hold markers. Pure. An error refuses the
	// plan.
	Validate(ctx context.Context, nodes []*Request) error
	// Open prepares the provider for one apply, destroy, refresh or import that needs it; a
	// plan opens nothing. It may ask who the credentials belong to, and changes nothing. ctx
	// bounds Open alone, not the session.
	Open(ctx context.Context, settings Settings, credentials Credentials, owner Owner) (*Session, error)
}

// Session is a provider as one run uses it.
type Session struct {
	// Types are the operations by type name ("local.File"). A type that can only be planned
	// has none.
	Types map[string]Operations
	// Accounts are those that the run may reach, by alias; "" is the default one. A resource
	// chooses by its AliasField. nil = the provider has no accounts.
	Accounts map[string]Account
	// Check refuses inputs that a create or update is bound to fail on. An apply calls it for all
	// of them before its first call, so nothing is destroyed for a replacement that cannot be made.
	// Pure; values may still hold markers. May be nil.
	Check func(r *Request) error
	// Occupied reports, cheaply, whether an object may already exist where a create would write. It is for providers
	// whose Delete cannot tell what an attempt created. The engine delays the write-ahead row of such a node until just
	// before its call; otherwise a crash would leave a row that claims an object it never touched. It may be nil.
	Occupied func(r *Request) bool
	// Flush makes all successful creates and updates so far durable. The engine calls it, possibly concurrently, before
	// it confirms their rows. It is nil if they are durable when they return, as a delete must always be.
	Flush func(ctx context.Context) error
	// Close is called once when the run ends, and may be nil. It must not wait for calls, because an abandoned call may
	// still be running (EX-33).
	Close func()
}

// Account is a cloud account and its default region.
type Account struct{ ID, Region string }

// The inputs by which a resource says where it lives (providers.md 1.10).
const (
	AliasField  = "provider_alias"
	RegionField = "region"
)

// Settings are a provider's table of the project file or of the Stack, as JSON values. They
// hold no secret. nil = the provider's defaults.
type Settings map[string]any

// Credentials authenticate a run to a provider. The zero value grants nothing.
type Credentials struct {
	// Ambient allows the identity of the process: its environment, files and metadata service.
	Ambient bool
	// Retrieve returns the secret values for an alias, under names that the provider defines. It is nil if there are
	// none, and may be called again when they expire. The engine scrubs every returned value from the run's errors and
	// events.
	Retrieve func(ctx context.Context, alias string) (map[string]string, error)
}

// Owner identifies the owner of resources (providers.md 1.7).
type Owner struct {
	Installation string // the id of an operator, or of a state of the command line
	Namespace    string // the tenant; "" on the command line
	Partition    string
}

// String returns "{installation}/{namespace}/{partition}", the value of an ownership tag.
func (o Owner) String() string { return o.Installation + "/" + o.Namespace + "/" + o.Partition }
