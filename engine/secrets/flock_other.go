//go:build !(darwin || dragonfly || freebsd || linux || netbsd || openbsd)

package secrets

import (
	"context"
	"errors"
)

// openNonblock is zero on systems where opening a file never blocks.
const openNonblock = 0

// lockFile always fails on these systems. Without a lock that is released when its process dies, two writers could
// overwrite each other's secrets.
func lockFile(_ context.Context, what, path string) (release func(), err error) {
	return nil, fileError("lock", what+" with", path, errors.ErrUnsupported)
}
