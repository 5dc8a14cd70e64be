package local

import (
	"errors"
	"io/fs"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Space is the size of a volume and what of it is free. Bytes or Entries of 0 mean that
// there is no such limit, or that it is not known.
type Space struct {
	Bytes, FreeBytes     int64
	Entries, FreeEntries int64
}

// Of a volume this part stays free, at most maxFloor bytes, where no floor is given: what
// shrinks or goes needs some room itself, and so does whatever else uses the volume.
const (
	floorPart = 20
	maxFloor  = 64 << 20
)

// floorOf is how much of a volume is not given out.
func floorOf(s Space, given int64) usage {
	bytes := given
	if bytes == 0 {
		bytes = min(s.Bytes/floorPart, maxFloor)
	}
	return usage{bytes: bytes, entries: s.Entries / (5 * floorPart)}
}

// aboveFloor refuses a change that takes more room where the volume would have less than
// its floor afterwards. ahead are bytes that others were promised.
func (t tenants) aboveFloor(p *place, growth usage, ahead int64) error {
	s, err := t.space(t.dataRoot)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the first file of all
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
