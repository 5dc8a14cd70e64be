package state

import (
	"context"
	"errors"
	"time"
)

// Blobs stores the files of artifacts by their SHA-256. Each installation and namespace has its own
// copy, so knowing a digest neither gives access to another tenant's bytes nor reveals that they exist.
type Blobs interface {
	// PutBlob stores data, or renews the age of a blob that is stored already. It returns ErrBlobQuota
	// if a new blob would bring its namespace above quota bytes.
	PutBlob(ctx context.Context, namespace string, data []byte, quota int64) (digest string, err error)
	// BlobSize returns the length of a blob without reading it, or ErrNoBlob.
	BlobSize(ctx context.Context, key BlobKey) (int64, error)
	// Blob returns a blob after checking it against its digest, or ErrNoBlob.
	Blob(ctx context.Context, key BlobKey) ([]byte, error)
	// CollectBlobs deletes the blobs that are not in keep and were last put more than minAge ago.
	CollectBlobs(ctx context.Context, keep map[BlobKey]bool, minAge time.Duration) (deleted int, err error)
}

// BlobKey identifies a blob. Digest is "sha256:" and 64 hex digits.
type BlobKey struct{ Namespace, Digest string }

// MinBlobCharge is the least that a blob counts towards a quota, in bytes. It bounds their number.
const MinBlobCharge = 16 << 10

// Errors of Blobs. Both are transient: a blob can be put again, and collection frees quota.
var (
	ErrNoBlob    = errors.New("is not in the state store")
	ErrBlobQuota = errors.New("the artifact quota is used up")
)
