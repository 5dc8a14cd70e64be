package state

import (
	"context"
	"fmt"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Partitions creates, ends and purges the partitions of one installation.
type Partitions interface {
	PartitionReader
	// EnsurePartition makes a partition that no Stack owns (see Owners for those), unless it
	// exists. It fails with ErrForeignInstallation or ErrPartitionDeleted.
	EnsurePartition(ctx context.Context, partition, namespace, name string) error
	// ClaimStackNames sets the in-config stack names that the partition owns in its namespace. The partition also keeps
	// any name under which it has rows. If another partition owns one of the names, it returns a user error and changes
	// nothing (ST-18).
	ClaimStackNames(ctx context.Context, partition, namespace string, names []string) error
	// DeletePartition ends the partition if it is still at serial, and reports whether it is now ended. If a write came
	// first, the caller must read the partition again. A missing or already ended partition counts as ended at any
	// serial.
	//
	// Ending records why, increments the serial, fences remaining writers with a new epoch, and removes the stack
	// names, outputs and plans. Rows and pending destroys remain as the record of orphaned resources.
	DeletePartition(ctx context.Context, partition string, serial int64, why EndReason) (ended bool, err error)
	// BeginPurge prevents an ended partition from being adopted, so that its files can be deleted. It does nothing and
	// returns false if the partition is live or no longer at serial.
	BeginPurge(ctx context.Context, partition string, serial int64) (begun bool, err error)
	// PurgePartition deletes the content of an ended partition in the namespace. Only its id remains, and is never
	// reused. It is idempotent. For a live partition it returns a user error and deletes nothing.
	PurgePartition(ctx context.Context, partition, namespace string) (Purged, error)
}

// PartitionReader finds the partitions of one installation.
type PartitionReader interface {
	// Partition returns the partition with the given id, or nil. It fails with ErrForeignInstallation if the partition
	// belongs to another installation.
	Partition(ctx context.Context, partition string) (*Partition, error)
	// PartitionsNamed returns the live and vanished partitions with the given namespace and name. It omits deliberately
	// ended ones, which accumulate as Stacks are recreated and would crowd out the others.
	PartitionsNamed(ctx context.Context, namespace, name string) ([]Partition, error)
	// LivePartitions pages through those that are not ended, by id; after is "" for the first page.
	LivePartitions(ctx context.Context, after string, limit int) ([]Partition, error)
	// Orphans lists the orphaned partitions of a namespace, the latest first.
	Orphans(ctx context.Context, namespace string, limit int) ([]Partition, error)
	// OrphansBefore lists those of all namespaces that were orphaned before a time, the oldest first.
	OrphansBefore(ctx context.Context, before time.Time, limit int) ([]Partition, error)
	// Unowned returns those of ids, malformed ones included, that name no live partition of the namespace.
	Unowned(ctx context.Context, namespace string, ids []string) (unowned []string, err error)
}

// EndReason is the reason why a partition was ended.
type EndReason string

// End reasons. A live partition has the empty EndReason.
const (
	// EndedOrphaned means that the owner released the partition and left its resources in place.
	EndedOrphaned EndReason = "orphaned"
	// EndedDestroyed means that all its resources were destroyed.
	EndedDestroyed EndReason = "destroyed"
	// EndedVanished means that the owner disappeared without releasing the partition.
	EndedVanished EndReason = "vanished"
	// EndedSuperseded means that another state has imported resources of this orphan, so it cannot be adopted.
	EndedSuperseded EndReason = "superseded"
	// EndedPurging means that a purge has begun, so the content may be incomplete.
	EndedPurging EndReason = "purging"
	// EndedPurged means that the content was deleted, on request or because of its age.
	EndedPurged EndReason = "purged"
)

// Partition is the metadata of a partition.
type Partition struct {
	ID              string
	Installation    string
	Namespace, Name string // of the owner
	OwnerUID        string // for an ended partition, its last owner
	Ended           EndReason
	EndedAt         time.Time // zero if the partition is live
	Serial          int64
	Resources       int // rows and pending destroys
}

// ResourceOwner is the owner that the resources of the partition are marked with.
func (p *Partition) ResourceOwner() model.Owner {
	return model.Owner{Installation: p.Installation, Namespace: p.Namespace, Partition: p.ID}
}

// Orphaned reports whether the partition has no owner but still has its content.
func (p *Partition) Orphaned() bool {
	return p.Ended == EndedOrphaned || p.Ended == EndedVanished || p.Ended == EndedSuperseded || p.Ended == EndedPurging
}

// Purged counts the records that a purge deleted.
type Purged struct {
	Resources map[string]int // rows and pending destroys by provider
}

// NameTakenError is an ErrNameTaken that identifies the name and its owner.
type NameTakenError struct {
	StackName string
	Partition string // that owns it
	Owner     string // name of that partition's owner
}

func (e *NameTakenError) Error() string {
	return fmt.Sprintf("%v: '%s' by partition %s", ErrNameTaken, e.StackName, e.Partition)
}

// Is makes every NameTakenError an ErrNameTaken.
func (e *NameTakenError) Is(target error) bool { return target == ErrNameTaken }
