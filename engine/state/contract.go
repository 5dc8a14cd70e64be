package state

import (
	"context"
	"io"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Backend is the contract of a store for the command line, which keeps its lock in the store.
// Its suites are statetest.Run and statetest.RunLocks.
type Backend interface {
	Store
	Locks
	Identities
	StackLister
	Superseder
	io.Closer
	// Label names the store without its credentials (RF-28).
	Label() string
	// Checks reports on the health of the store, and writes nothing (RF-27).
	Checks(ctx context.Context) []Check
}

// OperatorStore is the contract of a store for the operator, tested by statetest.RunOperator. It is a single interface
// because its parts must be atomic with each other: an approval is only enforced if the fence and the plan record are
// checked in the same step as the write. A store is opened for one installation, and its Load obeys LimitLoad.
type OperatorStore interface { //nolint:interfacebloat // the whole contract
	Store
	Marks
	Epochs
	Partitions
	Owners
	StackLister
	Superseder
	Runs
	Blobs
	SealingKeys
	io.Closer
	// Plans returns the plan records of the store's partitions.
	Plans() Plans
	// UnderPlan returns the store to use for applying a recorded plan. Its CheckFence, and its Commit of a WriteAhead
	// batch, succeed only while the plan is the partition's current one, is Applying under the fence's epoch and has
	// the given hash (AP-25, LS-15). Otherwise they write nothing and return a PlanDriftError. Other batches need only
	// the fence, so that results are always recorded.
	UnderPlan(planID, hash string) Store
	// Check returns nil if the store is usable. ErrNewerSchema makes the operator not ready; any other error is treated
	// as a temporary outage.
	Check(ctx context.Context) error
}

// StackLister lets the command line find the state of operators.
type StackLister interface {
	// StackPartitions lists the partitions of all operator installations in the store: live ones, then orphans, each
	// sorted by namespace and name. selector is "namespace/name", an id, or "" for all. It writes nothing and does not
	// set OwnerUID or EndedAt.
	StackPartitions(ctx context.Context, selector string, limit int) ([]Partition, error)
}

// Superseder lets an import take resources away from an orphaned partition.
type Superseder interface {
	// Supersede changes an orphaned or vanished partition of any installation to EndedSuperseded, atomically with
	// respect to Bind. Other ended partitions stay as they are. It returns false if the partition is live or unknown.
	Supersede(ctx context.Context, partition string) (bool, error)
}

// Epochs fence the writers of a partition whose lock is kept outside the store.
type Epochs interface {
	// Mint returns a new epoch, larger than all earlier ones. It has no effect until it is claimed (LS-7).
	Mint(ctx context.Context, partition string) (epoch int64, err error)
	// Claim makes fence the partition's current fence. After it returns, no write of an earlier epoch commits (LS-16).
	// It returns a LockError if the epoch is not newer than the current one, or if leaseUID is unchanged and
	// transitions has not increased (LS-7). Claiming the same fence again succeeds, so it is safe to retry.
	// A lock that the command line took through Locks is a LockError too, until it ends.
	Claim(ctx context.Context, partition string, fence model.Fence, leaseUID string, transitions int32) error
	// ClearHolder invalidates fence without installing another. It does nothing if fence is no longer current (LS-10).
	ClearHolder(ctx context.Context, partition string, fence model.Fence) error
}

// SealingKeys records which key an installation seals with (SC-22).
type SealingKeys interface {
	// SealingKey returns the recorded id of the installation's sealing key, or "" if there is none.
	SealingKey(ctx context.Context) (id string, err error)
	// RecordSealingKey is a compare-and-swap: it records id if the recorded id is still was ("" for none), and reports
	// whether it did.
	RecordSealingKey(ctx context.Context, was, id string) (recorded bool, err error)
	// NeedsSealingKey reports whether the installation's state contains anything that needs the sealing key: a sealed value
	// or a secret digest. It scans all of that state.
	NeedsSealingKey(ctx context.Context) (holds bool, err error)
}
