package local

import (
	"errors"
	"io/fs"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Space is the capacity and free space of a volume. If Bytes or Entries is 0, that limit is absent or unknown.
type Space struct {
	Bytes, FreeBytes     int64
	Entries, FreeEntries int64
}

// By default 1/floorPart of a volume, at most maxFloor bytes, is kept free. Shrinking or deleting files needs some
// space, and so do other users of the volume.
const (
	floorPart = 20
	maxFloor  = 64 << 20
)

// floorOf returns the space to keep free on a volume.
func floorOf(s Space, given int64) usage {
	bytes := given
	if bytes == 0 {
		bytes = min(s.Bytes/floorPart, maxFloor)
	}
	return usage{bytes: bytes, entries: s.Entries / (5 * floorPart)}
}

// aboveFloor rejects growth that would leave less free space than the floor. ahead is the number of bytes reserved by
// other writes.
func (t tenants) aboveFloor(p *location, growth usage, ahead int64) error {
	s, err := t.space(t.dataRoot)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the data root does not exist yet
	}
	if err != nil {
		return err
	}
	floor := floorOf(s, t.quota.FreeFloor)
	bytes, entries := s.FreeBytes-ahead-growth.bytes, s.FreeEntries-growth.entries
	switch {
	case s.Bytes > 0 && growth.bytes > 0 && bytes < floor.bytes:
		return model.Errorf(model.ProviderError, model.ClassTransient,
			"'%s' is not written: the volume of all namespaces has %s free, and %s of it are kept free (--local-free-floor); "+
				"what deletes or shrinks files goes on; ask the platform team to enlarge the volume or to purge orphans",
			shown(p.shown), sizeText(max(s.FreeBytes-ahead, 0)), sizeText(floor.bytes))
	case s.Entries > 0 && growth.entries > 0 && entries < floor.entries:
		return model.Errorf(model.ProviderError, model.ClassTransient,
			"'%s' is not written: the volume of all namespaces has room for %d more files and folders, and for %d it is kept; "+
				"what deletes files goes on; ask the platform team to enlarge the volume or to purge orphans",
			shown(p.shown), s.FreeEntries, floor.entries)
	}
	return nil
}
