package state

import (
	"context"
	"fmt"
	"time"
)

// Owners binds Stacks to partitions (operator.md 1.16). A Stack's UID owns at most one partition. Within a store, Bind
// allows at most one live partition per namespace and name.
type Owners interface {
	// PartitionOf returns the live or ended partition that uid owns, or nil. It fails with ErrForeignInstallation if
	// that partition belongs to another installation.
	PartitionOf(ctx context.Context, uid string) (*Partition, error)
	// Bind is like PartitionOf, but assigns a partition to an owner that has none. Atomically, it
	//   - fails with a DuplicatePartitionError if a partition with this namespace and name is live, or still has resources and
	//     either vanished or was orphaned in another installation;
	//   - otherwise adopts the most recently orphaned partition, which increments its serial;
	//   - otherwise creates one, with the id preferred if that is an unused UUID and a random id if not.
	Bind(ctx context.Context, owner Owner, preferred string) (p *Partition, readopted bool, err error)
	// Heartbeat records that the installation is running. It counts as silent once validFor passes without another
	// heartbeat. The write is not reported to Settings.Observe, so that an idle operator shows zero writes.
	Heartbeat(ctx context.Context, validFor time.Duration) error
}

// Owner identifies a Stack.
type Owner struct{ Namespace, Name, UID string }

// DuplicatePartitionError is the cause of a failed Bind: a new partition would duplicate the resources recorded in the listed
// ones (operator.md 1.14).
type DuplicatePartitionError struct {
	Own     []Partition // of this installation
	Foreign []ForeignPartition
}

func (e *DuplicatePartitionError) Error() string {
	return fmt.Sprintf("the state of this namespace and name is in %d other partition(s)", len(e.Own)+len(e.Foreign))
}

// ForeignPartition is a partition of another installation.
type ForeignPartition struct {
	Partition
	Silent bool // that installation has no recent heartbeat
}
