package local

import (
	"cmp"
	"context"
	"path"
	"sync"
)

// flusher makes renames durable with one fsync of a folder for all files that were written there
// in the meantime. The content of a file is flushed before its rename.
type flusher struct {
	mu       sync.Mutex
	dirty    map[string]*location // one file for each directory that needs an fsync
	renames  int
	flushing chan struct{} // closed when the flush under way ends; nil without one
	flushed  int           // how many of the renames are durable
	err      error         // sticky: after a failed fsync, a later success proves nothing
}

func (f *flusher) renamed(at *location) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.dirty == nil {
		f.dirty = map[string]*location{}
	}
	f.dirty[at.root+"/"+path.Dir(at.path)] = at
	f.renames++
}

// flush returns once every rename recorded before the call is durable. Callers that wait for the same fsync resume
// together, so their state writes share a commit.
func (f *flusher) flush(context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for wanted := f.renames; f.flushed < wanted; {
		if ended := f.flushing; ended != nil {
			f.mu.Unlock()
			<-ended
			f.mu.Lock()
		} else {
			f.flushDirty()
		}
	}
	return f.err
}

// flushDirty is called with mu held, and releases it while it waits for the disk.
func (f *flusher) flushDirty() {
	dirty, renames, err := f.dirty, f.renames, f.err
	f.dirty, f.flushing = nil, make(chan struct{})
	f.mu.Unlock()
	for _, at := range dirty {
		err = cmp.Or(err, withoutHostPath(at.flushFolder()))
	}
	f.mu.Lock()
	close(f.flushing)
	f.flushed, f.err, f.flushing = renames, err, nil
}

func (p *location) flushFolder() error {
	dir, err := p.folder()
	if err != nil {
		return ignoreMissing(err)
	}
	defer dir.Close()
	return syncFolder(dir)
}
