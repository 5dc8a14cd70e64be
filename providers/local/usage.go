package local

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// usage is an amount of space on the volume.
type usage struct {
	bytes   int64 // contents in whole blocks, and a block for every folder
	entries int64 // files and folders
}

func (u usage) plus(v usage) usage  { return usage{u.bytes + v.bytes, u.entries + v.entries} }
func (u usage) minus(v usage) usage { return usage{u.bytes - v.bytes, u.entries - v.entries} }

// grows reports whether the change adds bytes or entries.
func (u usage) grows() bool { return u.bytes > 0 || u.entries > 0 }

// block is the allocation unit, and the size of an empty directory. Counting only contents would let a namespace fill
// the volume with directories and tiny files.
const block = 4 << 10

func fileUsage(size int64) usage {
	return usage{bytes: (size + block - 1) / block * block, entries: 1}
}

var folderUsage = usage{bytes: block, entries: 1}

// accounts tracks the disk usage of each namespace below the data root, including deleted owners. A namespace is
// scanned on its first write; after that, each write or delete updates its owner's entry. Writes of other processes are
// picked up by a new scan, which runs before any refusal and once the last scan is older than rescanInterval.
type accounts struct {
	now func() time.Time

	mu         sync.Mutex
	namespaces map[string]*account
	ahead      int64 // bytes that were admitted and are not written yet, of all namespaces
}

// rescanInterval is how long an account is trusted without a new scan.
const rescanInterval = 10 * time.Minute

// account is the usage of one namespace. token is a cancellable lock on the other fields.
type account struct {
	token  chan struct{}
	walked time.Time // zero = never
	owners map[string]usage
	total  usage
	admits map[string]usage // by owner: upper bound of usage during a write in progress
}

// open locks and returns the account of a namespace. It stops waiting when ctx is done.
func (a *accounts) open(ctx context.Context, namespace string) (acc *account, closed func(), err error) {
	a.mu.Lock()
	if acc = a.namespaces[namespace]; acc == nil {
		acc = &account{token: make(chan struct{}, 1), owners: map[string]usage{}, admits: map[string]usage{}}
		if a.namespaces == nil {
			a.namespaces = map[string]*account{}
		}
		a.namespaces[namespace] = acc
	}
	a.mu.Unlock()
	select {
	case acc.token <- struct{}{}:
		return acc, func() { <-acc.token }, nil
	case <-ctx.Done():
		return nil, nil, model.Errorf(model.ProviderError, model.ClassTransient,
			"waiting for the files of the namespace to be counted ended: %w", context.Cause(ctx))
	}
}

// addReserved adjusts the number of bytes that are admitted but not yet written, and returns the previous number.
func (a *accounts) addReserved(bytes int64) (before int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	before = a.ahead
	a.ahead += bytes
	return before
}

// set replaces the usage of an owner.
func (acc *account) set(owner string, u usage) {
	acc.total = acc.total.plus(u.minus(acc.owners[owner]))
	if acc.owners[owner] = u; u == (usage{}) {
		delete(acc.owners, owner)
	}
}

// count rebuilds the account by scanning root. Writes in progress count as complete.
func (acc *account) count(root string, now time.Time) error {
	found := map[string]usage{}
	entries, err := os.ReadDir(root)
	if err := ignoreMissing(err); err != nil {
		return err
	}
	for _, e := range entries {
		u, err := measure(filepath.Join(root, e.Name()))
		if err != nil {
			return err
		}
		found[e.Name()] = u
	}
	acc.owners, acc.total, acc.walked = map[string]usage{}, usage{}, now
	for owner, u := range found {
		acc.set(owner, u)
	}
	for owner, most := range acc.admits {
		acc.set(owner, larger(acc.owners[owner], most))
	}
	return nil
}

func larger(u, v usage) usage {
	return usage{max(u.bytes, v.bytes), max(u.entries, v.entries)}
}

// measure returns the usage of a directory tree. It skips files that vanish during the scan, and temporary files, which
// the next write of their target removes.
func measure(root string) (usage, error) {
	var u usage
	err := filepath.WalkDir(root, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil
		case err != nil:
			return err
		case entry.IsDir():
			u = u.plus(folderUsage)
			return nil
		case temporary(filepath.Base(name)):
			return nil
		}
		info, err := entry.Info()
		if err != nil {
			return ignoreMissing(err)
		}
		u = u.plus(fileUsage(info.Size()))
		return nil
	})
	return u, err
}
