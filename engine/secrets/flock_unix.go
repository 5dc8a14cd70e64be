//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package secrets

import (
	"context"
	"errors"
	"os"
	"syscall"
	"time"
)

// openNonblock keeps open from blocking on a FIFO, so that it can be rejected.
const openNonblock = syscall.O_NONBLOCK

// Backoff bounds for polling a held lock.
const (
	firstWait   = time.Millisecond
	longestWait = 100 * time.Millisecond
)

// lockFile waits for an exclusive lock on the file at path, across goroutines and processes. what names the locked
// object in errors. The system releases the lock if the process dies. Removing the lock file can admit two holders, so
// the secret store never removes it.
func lockFile(ctx context.Context, what, path string) (release func(), err error) {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|syscall.O_NOFOLLOW|openNonblock, ownerOnly)
	if err != nil {
		return nil, fileError("lock", what+" with", path, err)
	}
	info, err := f.Stat()
	if err == nil {
		err = regular(info)
	}
	if err == nil {
		err = flock(ctx, f)
	}
	if err != nil {
		_ = f.Close()
		if ctx.Err() != nil {
			return nil, interrupted(ctx)
		}
		return nil, fileError("lock", what+" with", path, err)
	}
	return func() { _ = f.Close() }, nil
}

func flock(ctx context.Context, f *os.File) error {
	for wait := firstWait; ; wait = min(2*wait, longestWait) {
		err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if !errors.Is(err, syscall.EWOULDBLOCK) && !errors.Is(err, syscall.EINTR) {
			return err
		}
		timer := time.NewTimer(wait)
		select {
		case <-ctx.Done():
			timer.Stop()
			return context.Cause(ctx)
		case <-timer.C:
		}
	}
}
