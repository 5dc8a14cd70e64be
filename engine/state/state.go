package state

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Row statuses (ST-1).
const (
	StatusCreated  = "created"
	StatusCreating = "creating" // written ahead of the provider call
)

// Row is what is recorded of a node (ST-1, ST-6).
type Row struct {
	ID                  string
	Type                string
	Kind                string
	Environment         string // the environment that opened the node's stack, or "" (GR-25)
	Provider            string
	ProviderVersion     string
	InputHash           string // "" = poisoned: matches no hash
	Outputs             map[string]any
	Properties          map[string]any // symbolic
	Dependencies        []string
	DependsOn           []string // ordering edges as declared, sorted
	PreventDestroy      bool
	CreateBeforeDestroy bool
	Status              string
	SecretDigests       map[string]string
	RefDigests          map[string]string // ST-21
	RefreshedOutputs    []string
	RowUID              string // UUID, stable across renames and replaces of the record
	Attempt             string // token of the create that made, or may have made, the resource
	UpdatedAt           time.Time
	Epoch               int64 // last writer

	// Account is the cloud account that the object was made in; "" if its provider has none, or
	// the row is older than this column. Region is set only if it was the provider's default.
	Account, Region string
	// WasConfirmed marks a StatusCreating row that has been StatusCreated, as after an
	// interrupted delete. Its object, if it still exists, belongs to the node.
	WasConfirmed bool
}

// Unconfirmed reports whether the row was written ahead of a create that has never succeeded.
func (r *Row) Unconfirmed() bool {
	return r.Status == StatusCreating && !r.WasConfirmed
}

// Replacement modes, as recorded in a PendingDestroy (EX-13).
const (
	DestroyBeforeCreate = "destroy-before-create"
	CreateBeforeDestroy = "create-before-destroy"
)

// PendingDestroy is the old half of a replace whose deletion is not confirmed yet.
type PendingDestroy struct {
	NodeID string // the node that is being replaced
	Row    *Row   // the old half as it was recorded
	Mode   string
}

// Output is a committed stack output.
type Output struct {
	Value       any
	Sensitive   bool
	SourceNodes []string // ids the value was made from
}

// Snapshot is one consistent view of a partition. Callers must not change it.
type Snapshot struct {
	Serial  int64 // increases with every committed write
	Rows    map[string]*Row
	Pending map[string]*PendingDestroy // by NodeID
	Outputs map[string]Output          // by key "{stack}:{name}"
	// InstallationID is "" before the first run, and in an operator's partitions; see Identities.
	InstallationID string
}

// RowsAndPending returns all rows sorted by id, followed by the old rows of unfinished replacements.
func (s *Snapshot) RowsAndPending() []*Row {
	rows := make([]*Row, 0, len(s.Rows)+len(s.Pending))
	for _, id := range slices.Sorted(maps.Keys(s.Rows)) {
		rows = append(rows, s.Rows[id])
	}
	for _, id := range slices.Sorted(maps.Keys(s.Pending)) {
		rows = append(rows, s.Pending[id].Row)
	}
	return rows
}

// Batch is a set of changes that commit together or not at all.
type Batch struct {
	PutRows       []*Row
	DeleteRows    []string
	PutPending    []*PendingDestroy
	DeletePending []string
	SetOutputs    map[string]Output
	RemoveOutputs []string // removed before SetOutputs lands
	// InstallationID, if not empty, replaces the partition's, so that restored rows keep their owner.
	InstallationID string
	// WriteAhead marks a write-ahead batch, which precedes a provider's side effect. It commits only if CheckFence would
	// succeed, including any conditions beyond the fence (EX-18).
	WriteAhead bool
}

// Reader reads one partition. A partition that was never written reads as empty with
// serial 0. An unreachable store is a transient StateError, never an empty snapshot.
type Reader interface {
	Load(ctx context.Context, partition string) (*Snapshot, error)
	// Serial returns the partition's serial. It costs one indexed query.
	Serial(ctx context.Context, partition string) (int64, error)
}

// Writer is the only way to change rows, pending destroys and outputs.
//
// Commit is atomic, fenced and durable on return, and increments the serial. Concurrent commits with the same fence may
// share a transaction and one increment. Nothing is committed if the fence is stale, which is a FencedWriteError
// (LS-13), or if Batch.CheckStorable rejects the batch. It is safe to retry a batch after a lost response.
type Writer interface {
	Commit(ctx context.Context, partition string, fence model.Fence, batch Batch) error
	// CheckFence returns the error, or nil, that committing a WriteAhead batch with this fence would return. The engine
	// calls it before a side effect that has no write-ahead row (EX-18).
	CheckFence(ctx context.Context, partition string, fence model.Fence) error
}

// Store is what the engine needs of a store.
type Store interface {
	Reader
	Writer
}
