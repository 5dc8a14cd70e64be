package model

import "context"

// Provider is all that the engine asks of a provider beside its schema. One instance serves
// every run of a process, so it holds no tenant's settings or credentials: a Session does.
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
	// Occupied is for a provider whose Delete cannot tell what an attempt made. It reports,
	// cheaply, whether something may lie where a create would write. The row of such a node is not
	// written long before its call: after a crash it would claim what was never touched. May be nil.
	Occupied func(r *Request) bool
	// Flush makes durable what creates and updates have done that succeeded so far; nil = it is
	// durable when they return, as a delete always is. It is called, concurrently, before their
	// rows are confirmed.
	Flush func(ctx context.Context) error
	// Close is called once, when the run ends; may be nil. It must not wait for calls: one that
	// the run gave up on may still be there (EX-33).
	Close func()
}

// Account is an account of a cloud, and the region of resources that name none.
type Account struct{ ID, Region string }

// The inputs by which a resource says where it lives (providers.md 1.10).
const (
	AliasField  = "provider_alias"
	RegionField = "region"
)

// Settings are a provider's table of the project file or of the Stack, as JSON values. They
// hold no secret. nil = the provider's defaults.
type Settings map[string]any

// Credentials are how a run proves who it is. The zero value grants nothing.
type Credentials struct {
	// Ambient allows the identity of the process: its environment, files and metadata service.
	Ambient bool
	// Retrieve gives the secret values for an alias, under names that the provider defines; nil =
	// there are none. It may be called again when they expire. The engine takes every value
	// that it gave out of the run's errors and events.
	Retrieve func(ctx context.Context, alias string) (map[string]string, error)
}

// Owner is who resources belong to (providers.md 1.7).
type Owner struct {
	Installation string // the id of an operator, or of a state of the command line
	Namespace    string // the tenant; "" on the command line
	Partition    string
}

// String is "{installation}/{namespace}/{partition}", the value of an ownership tag.
func (o Owner) String() string { return o.Installation + "/" + o.Namespace + "/" + o.Partition }
