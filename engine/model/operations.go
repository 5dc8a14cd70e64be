package model

import (
	"context"
	"io/fs"
)

// Node is what a provider is told of the node it works for.
type Node struct {
	ID    string // "{stack}:{type}:{name}"
	Stack string
	Type  string // "local.File"
	Name  string // local name, component prefixes included
}

// NodeOf takes a node id apart.
func NodeOf(id string) Node {
	return Node{ID: id, Stack: StackOf(id), Type: TypeOf(id), Name: LocalName(id)}
}

// Request is the argument of every provider operation (providers.md 1.16).
type Request struct {
	Node Node
	// Owner is who the resource belongs to: the one that the session was opened for. Only in
	// Validate may it be empty.
	Owner Owner
	// Alias, Account and Region say where the resource lives: the alias that it names ("" for
	// the default account), the id of that account, and its own region or else the account's.
	// All are "" for a session without accounts.
	Alias, Account, Region string
	// Attempt identifies one try to create. It is stored on the write-ahead row
	// before the call and repeated when that row is created again, so that a
	// provider can find what an interrupted try left behind. The row keeps it, and
	// every later call carries it: where Prior.Outputs name something that is gone,
	// a try that died may have made it anew under the same attempt.
	Attempt string
	// Inputs are the fields of the type, defaults and nulls present. In a provider
	// call every handle is resolved; in Validate markers may be left.
	Inputs map[string]any
	// Prior is what was recorded at the last write, nil before the first. In Create it is nil on
	// the first try, the write-ahead row of the previous try after that, and the confirmed row
	// if a delete of it was interrupted.
	Prior *Prior
	// Source is the tree of files that came with the config; nil when there is none, as
	// in a destroy, which works from state alone.
	Source fs.FS
	// Guard is asked right before whatever changes the world; see Operations. Every create,
	// update and delete of a run has one, a read and Validate have none.
	Guard *Guard
	// Progress receives what Report is told; nil = nobody listens.
	Progress func(message string)
}

// Report tells whoever watches the run what a long call is waiting for, as in "waiting for the
// table to become active". It may be called from any goroutine until the call returns.
func (r *Request) Report(message string) {
	if r.Progress != nil {
		r.Progress(message)
	}
}

// Operations are what a provider does for the nodes of one resource type. One instance serves
// concurrent calls for independent nodes. The engine adds node, operation and type to an error;
// its class comes from the *Error or the *Fault in its chain, and is unknown without either.
//
// Create, Update and Delete change the world through r.Guard.Do alone, one effect at a time:
// a rename, a removal, a folder, each HTTP request and each try of it. Between the guard and
// the effect nothing waits. A wait, for a lock, a quota or another call, ends with ctx, and
// r.Guard.Check comes after it. The error of the guard is returned as it is, and nothing is
// tidied up after it: what lies there may be somebody else's by then. An operation that has
// no effect calls Check once, which says so. What a stop between the guard and the effect
// lets through all the same is named in the run's report.
type Operations interface {
	// Create makes the resource. Outputs beside an error are partial and are kept. It
	// is called again for whatever is not confirmed: with r.Prior set, an earlier try
	// or an interrupted delete recorded it, and the resource may be there already.
	// An object that is there and is not r.Owner's is left alone: a Fault of kind AlreadyExists.
	Create(ctx context.Context, r *Request) (Outputs, error)
	// Read looks the resource up; false = it does not exist. What cannot exist does not: an id
	// or a name that the other side refuses as impossible is no error, neither here nor in
	// Delete, or a create that failed for it could never be cleaned up.
	Read(ctx context.Context, r *Request) (Observed, bool, error)
	// Update changes the resource in place; the outputs are laid over the recorded ones,
	// also those beside an error.
	Update(ctx context.Context, r *Request) (Outputs, error)
	// Delete removes the resource; nil when it is already gone. With r.Prior.Unconfirmed the
	// create may have failed or never been called: only what r.Attempt made may go then.
	Delete(ctx context.Context, r *Request) error
}

// Prior is the recorded side of a node.
type Prior struct {
	Outputs map[string]any // plaintext
	Inputs  map[string]any // resolved as far as they can be
	// Unconfirmed marks a write-ahead row: its create may have failed or never been called, so
	// an object of that name may be somebody else's. It is false once a create or an import has
	// succeeded, also after an interrupted update or delete.
	Unconfirmed bool
}

// Outputs is what a create or update made, as far as it is JSON; unknown keys are
// stored too (providers.md 1.3).
type Outputs map[string]any

// Observed is what a read found: inputs and outputs in one flat map. A key that is
// missing was not checked.
type Observed map[string]any

// Keys of Observed by which a read reports the ownership marks of an object, if it carries any
// (providers.md 1.7). They are no fields: the engine neither compares nor records them.
const (
	ObservedOwner = "$owner" // an Owner as its String method writes it
	ObservedNode  = "$node"  // a node id
)
