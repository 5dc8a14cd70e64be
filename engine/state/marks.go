package state

import "context"

// Marks caches a conclusion about the whole content of a partition. A mark is valid for one serial, so any committed
// write invalidates it.
type Marks interface {
	// Mark stores a non-empty mark, replacing the previous one, if the partition is at the given serial. Otherwise it
	// does nothing. It needs no fence because the content at a serial never changes.
	Mark(ctx context.Context, partition string, serial int64, mark string) error
	// Marked reports whether the partition has this mark and, if so, returns its serial. It costs one indexed query.
	Marked(ctx context.Context, partition, mark string) (serial int64, marked bool, err error)
}
