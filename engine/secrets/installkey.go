package secrets

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// Keys is a source of the install key.
type Keys interface {
	// Load reads the keys. If there are none, it returns a SecretsError that names the location and wraps
	// fs.ErrNotExist.
	Load() (*Keyring, error)
	// Make is like Load but creates a key if there is none. Only `secret set` and a locked run that needs the key for a
	// write may call it (SC-7).
	Make() (*Keyring, error)
}

// KeyFile is a file that holds the install key as 32 raw bytes, accessible only to its owner. It needs a file system
// with POSIX modes.
type KeyFile struct {
	Path string
	Rand io.Reader // nil = crypto/rand
}

// Load implements Keys. It rejects a file that has the wrong size or that group or others can access.
func (f KeyFile) Load() (*Keyring, error) {
	data, mode, err := readFile("the install key", f.Path, KeySize)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, userErrorf("there is no install key at %s; provide the one that wrote this state or store: %w", sourcetree.Shown(f.Path), fs.ErrNotExist)
	case errors.Is(err, errTooLong):
		return nil, userErrorf("%w; a key is %d raw bytes, and this is perhaps one as hex or base64, or with a line end behind it: decode it, or bring back the file as it was made",
			err, KeySize)
	case err != nil:
		return nil, err
	case mode.Perm()&0o077 != 0:
		return nil, userErrorf("the install key %s can be reached by group or others (mode %04o); take that from them, as chmod 600 does, and think of it as known",
			sourcetree.Shown(f.Path), mode.Perm())
	}
	key, err := NewKey(data)
	if err != nil {
		return nil, userErrorf("%s: %w", sourcetree.Shown(f.Path), err)
	}
	return NewKeyring("the key file "+sourcetree.Shown(f.Path), key), nil
}

// lockWait bounds how long Make waits for another process that makes the key.
const lockWait = 30 * time.Second

// Make implements Keys. The key file is created atomically, and the loser of a race uses the winner's key. It also
// removes temporary files of killed processes, since they contain raw keys.
func (f KeyFile) Make() (*Keyring, error) {
	ring, err := f.Load()
	if errors.Is(err, fs.ErrNotExist) {
		if err := f.create(); err != nil {
			return nil, err
		}
		ring, err = f.Load()
	}
	if err != nil {
		return nil, err
	}
	removeLeftovers(f.Path) // useless once the key exists
	return ring, nil
}

// create creates the key under a file lock, unless another process just did. The lock file can then be removed, because
// later callers find the key first.
func (f KeyFile) create() error {
	raw := make([]byte, KeySize)
	if _, err := io.ReadFull(randomOr(f.Rand), raw); err != nil {
		return userErrorf("there is no randomness to make an install key from: %w", err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), lockWait)
	defer cancel()
	lock := f.Path + ".lock"
	release, err := lockFile(ctx, "the install key", lock)
	if err != nil {
		return err
	}
	defer release()
	if _, err := f.Load(); errors.Is(err, fs.ErrNotExist) {
		removeLeftovers(f.Path)
		if err := writeFile("the install key", f.Path, raw, os.Link); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
	}
	_ = os.Remove(lock)
	return nil
}

func randomOr(r io.Reader) io.Reader {
	if r == nil {
		return rand.Reader
	}
	return r
}
