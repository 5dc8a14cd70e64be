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
	io.Closer
	// Label names the store without its credentials (RF-28).
	Label() string
	// Checks reports on the health of the store, and writes nothing (RF-27).
	Checks(ctx context.Context) []Check
}

// OperatorStore is the contract of a store for the operator; its suite is statetest.RunOperator.
// It is one interface because its parts must be atomic with each other: approvals hold only if
// fence and plan record are checked in the very step that writes. A store is opened for one
// installation, and its Load obeys LimitLoad.
type OperatorStore interface { //nolint:interfacebloat // the whole contract
	Store
	Marks
	Epochs
	Partitions
	Owners
	StackLister
	Runs
	SealingKeys
	io.Closer
	// Plans are the plan records of the store's partitions.
	Plans() Plans
	// UnderPlan is the store for a run of a recorded plan. Its CheckFence, and its Commit of a
	// batch that is Ahead, succeed only while that plan is the partition's current one, is Applying
	// under the fence's epoch and has this hash (AP-25, LS-15). Otherwise they write nothing and
	// return a PlanDriftError. Other batches need the fence only: results are always recorded.
	UnderPlan(planID, hash string) Store
	// Check reports whether the store can be used. ErrNewerSchema makes an operator not ready;
	// any other error is a passing outage.
	Check(ctx context.Context) error
}

// StackLister lets the command line find the state of operators.
type StackLister interface {
	// StackPartitions lists what operators of any installation keep in the store: live partitions,
	// then orphans, each by namespace and name. selector is "namespace/name", an id, or "" for all.
	// It writes nothing. OwnerUID and EndedAt are not set.
	StackPartitions(ctx context.Context, selector string, limit int) ([]Partition, error)
}

// Epochs fence the writers of a partition whose lock is kept outside the store.
type Epochs interface {
	// Mint makes a new epoch, larger than any before it; it is worth nothing until it is
	// claimed (LS-7).
	Mint(ctx context.Context, partition string) (epoch int64, err error)
	// Claim makes the fence the partition's: from its return on, no write of an earlier
	// epoch commits (LS-16). It refuses, with a LockError, an epoch that is not newer than
	// the claimed one and an acquisition of the same lease object that is not later
	// (LS-7). Claiming the same fence again succeeds: a lost answer may be asked for again.
	// A lock that the command line took through Locks is a LockError too, until it ends.
	Claim(ctx context.Context, partition string, fence model.Fence, leaseUID string, transitions int32) error
	// ClearHolder ends the fence without starting another; one that is not the
	// partition's any more is left alone (LS-10).
	ClearHolder(ctx context.Context, partition string, fence model.Fence) error
}

// SealingKeys records which key an installation seals with (SC-22).
type SealingKeys interface {
	// SealingKey is the id of the key that the installation seals with, as it was recorded;
	// "" before the first.
	SealingKey(ctx context.Context) (id string, err error)
	// RecordSealingKey records the id of the key that the installation seals with from now on,
	// if what is recorded is still was; "" is none. It reports whether it did.
	RecordSealingKey(ctx context.Context, was, id string) (recorded bool, err error)
	// HoldsKeyed reports whether anything that the installation recorded needs its sealing key:
	// a sealed value, or the digest of a secret. It reads everything.
	HoldsKeyed(ctx context.Context) (holds bool, err error)
}
