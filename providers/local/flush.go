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
	mu      sync.Mutex
	dirty   map[string]*place // a file of each folder that is to be flushed
	renames int

	flushing sync.Mutex // guards all below
	flushed  int        // how many of the renames are durable
	err      error      // stays: after a failed fsync, one that succeeds proves nothing
}

func (f *flusher) renamed(at *place) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.dirty == nil {
		f.dirty = map[string]*place{}
	}
	f.dirty[at.root+"/"+path.Dir(at.path)] = at
	f.renames++
}

// flush returns when every rename that was noted before it is durable.
func (f *flusher) flush(context.Context) error {
	f.mu.Lock()
	wanted := f.renames
	f.mu.Unlock()

	f.flushing.Lock()
	defer f.flushing.Unlock()
	if f.flushed >= wanted {
		return f.err
	}
	f.mu.Lock()
	dirty := f.dirty
	f.dirty, f.flushed = nil, f.renames
	f.mu.Unlock()
	for _, at := range dirty {
		f.err = cmp.Or(f.err, bare(at.flushFolder()))
	}
	return f.err
}

func (p *place) flushFolder() error {
	dir, err := p.folder()
	if err != nil {
		return ignoreMissing(err)
	}
	defer dir.Close()
	return syncFolder(dir)
}
