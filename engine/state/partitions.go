package state

import (
	"context"
	"fmt"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Partitions is the life cycle of the partitions of one installation: made, ended, purged.
type Partitions interface {
	PartitionReader
	// EnsurePartition makes a partition that no Stack owns (see Owners for those), unless it
	// exists. It fails with ErrForeignInstallation or ErrPartitionDeleted.
	EnsurePartition(ctx context.Context, partition, namespace, name string) error
	// ClaimStackNames makes the partition the owner of exactly these in-config stack names
	// of its namespace, beside names that it has recorded rows under. A name that another
	// partition owns is a user error that changes nothing (ST-18).
	ClaimStackNames(ctx context.Context, partition, namespace string, names []string) error
	// DeletePartition ends a partition whose serial is still the one that its caller looked
	// at, and reports whether it is ended: a write that lands in between wins, and the
	// caller looks again. Ended, it is marked deleted under a new epoch, which fences
	// whoever still writes; its stack names, outputs and plans go. Rows and pending
	// destroys of orphaned resources stay as the record of what was left behind, and why it
	// ended is kept. Its serial moves by one.
	// A partition that does not exist, or was deleted before, is ended at any serial.
	DeletePartition(ctx context.Context, partition string, serial int64, why Ending) (ended bool, err error)
	// BeginPurge keeps an ended partition from being adopted, so that its files can be deleted. It
	// reports false, and does nothing, if the partition lives or is not at this serial any more.
	BeginPurge(ctx context.Context, partition string, serial int64) (begun bool, err error)
	// PurgePartition forgets all that an ended partition of the namespace records, except its id,
	// which is never reused. It may be repeated. A live partition is a user error and loses nothing.
	PurgePartition(ctx context.Context, partition, namespace string) (Purged, error)
}

// PartitionReader finds the partitions of one installation.
type PartitionReader interface {
	// Partition is one partition, nil if there is none of this id; one of another installation
	// is a ErrForeignInstallation.
	Partition(ctx context.Context, partition string) (*Partition, error)
	// PartitionsNamed are those of a namespace and name that live or whose Stack has vanished.
	// Those that were let go are left out: they grow in number with every Stack of the name, and
	// would take the place of the ones that matter.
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

// Ending is why a partition was ended.
type Ending string

// Endings; "" is a partition that lives.
const (
	// EndedOrphaned: it was let go, and what it records stays where it is.
	EndedOrphaned Ending = "orphaned"
	// EndedDestroyed: all that it recorded was destroyed.
	EndedDestroyed Ending = "destroyed"
	// EndedVanished: its owner went without letting it go.
	EndedVanished Ending = "vanished"
	// EndedPurging: a purge has begun, and part of what it records may be gone.
	EndedPurging Ending = "purging"
	// EndedPurged: what it recorded was forgotten by request or for its age.
	EndedPurged Ending = "purged"
)

// Partition is what a store tells of a partition beside its content.
type Partition struct {
	ID              string
	Installation    string
	Namespace, Name string // of the owner
	OwnerUID        string // the last one, once it is ended
	Ended           Ending
	EndedAt         time.Time // zero while it lives
	Serial          int64
	Resources       int // rows and pending destroys
}

// ResourceOwner is the owner that the resources of the partition are marked with.
func (p *Partition) ResourceOwner() model.Owner {
	return model.Owner{Installation: p.Installation, Namespace: p.Namespace, Partition: p.ID}
}

// Orphaned reports whether nobody owns the partition and its record is still there.
func (p *Partition) Orphaned() bool {
	return p.Ended == EndedOrphaned || p.Ended == EndedVanished || p.Ended == EndedPurging
}

// Purged is what was forgotten with a partition.
type Purged struct {
	Resources map[string]int // rows and pending destroys by provider
}

// NameTakenError is the ErrNameTaken of a name, with who has it.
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
