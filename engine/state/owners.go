package state

import (
	"context"
	"fmt"
	"time"
)

// Owners binds Stacks to partitions (operator.md 1.16). A Stack's UID owns at most one, and within
// one store a namespace and name has at most one owner that was bound here and is not ended.
type Owners interface {
	// PartitionOf is the partition that a UID owns, ended or not; nil if it owns none. One that
	// it owns in another installation is an ErrForeignInstallation.
	PartitionOf(ctx context.Context, uid string) (*Partition, error)
	// Bind is PartitionOf, except that an owner without a partition is given one. Atomically it
	//   - fails with an ElsewhereError if a partition of this namespace and name lives, or records
	//     resources and has vanished or was orphaned in another installation,
	//   - else adopts the one that was orphaned last, which moves its serial,
	//   - else makes one: with the id preferred if that is an unused UUID, else with a random id.
	Bind(ctx context.Context, owner Owner, preferred string) (p *Partition, readopted bool, err error)
	// Heartbeat records that the installation is running, and is silent after validFor without
	// another. Settings.Observe is not told of it, so that the writes of an idle operator count as zero.
	Heartbeat(ctx context.Context, validFor time.Duration) error
}

// Owner is a Stack.
type Owner struct{ Namespace, Name, UID string }

// ElsewhereError is the cause of a refusal to bind: a new partition would make a second time what
// these ones record (operator.md 1.14).
type ElsewhereError struct {
	Own     []Partition // of this installation
	Foreign []ForeignPartition
}

func (e *ElsewhereError) Error() string {
	return fmt.Sprintf("the state of this namespace and name is in %d other partition(s)", len(e.Own)+len(e.Foreign))
}

// ForeignPartition is a partition of another installation.
type ForeignPartition struct {
	Partition
	Silent bool // that installation has no recent heartbeat
}
