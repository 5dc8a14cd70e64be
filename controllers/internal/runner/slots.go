package runner

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// slots decides who runs next. A job cannot be preempted and may take hours, so a namespace gets
// another slot only while it holds fewer than are free: one busy namespace takes half of the
// slots, a second half of the rest, and some remain for whoever comes later.
//
// A job also keeps its memory until it ends, so memory is shared by the same rule. A namespace's
// first job is exempt, or a large job could never run.
type slots struct {
	free      int
	freeBytes int64 // negative if first jobs, or jobs that grew, hold more than there is to share
	turn      uint64
	tenants   map[string]*tenant // by namespace, while it holds or waits for a slot
}

type tenant struct {
	places   map[string]*place // by object name, granted or not
	line     []*place          // those that are not granted, oldest first
	turn     uint64            // when it came or last got a slot
	bytes    int64             // of the granted places
	admitted time.Time         // when it last got a slot
}

func (t *tenant) held() int { return len(t.places) - len(t.line) }

// place is the claim of one object.
type place struct {
	key     types.NamespacedName
	bytes   int64 // memory that the job holds
	granted bool
	paused  bool // the object cannot use a slot now; its namespace's line waits for it
	absent  bool // no worker waits for it, so the object must be queued when it is granted
}

// join returns the place of an object, which is at the end of the line if it is new.
func (s *slots) join(key types.NamespacedName) (*tenant, *place) {
	t := s.tenants[key.Namespace]
	if t == nil {
		s.turn++
		t = &tenant{places: map[string]*place{}, turn: s.turn}
		s.tenants[key.Namespace] = t
	}
	p := t.places[key.Name]
	if p == nil {
		p = &place{key: key}
		t.places[key.Name], t.line = p, append(t.line, p)
	}
	return t, p
}

// grant gives one slot to the waiting namespace that holds the fewest; equals take turns. It
// returns nil if nobody may have one.
func (s *slots) grant(now time.Time) *place {
	var next *tenant
	for _, t := range s.tenants {
		if !s.eligible(t) {
			continue
		}
		if next == nil || cmp.Or(cmp.Compare(t.held(), next.held()), cmp.Compare(t.turn, next.turn)) < 0 {
			next = t
		}
	}
	if next == nil {
		return nil
	}
	s.free--
	s.turn++
	p := next.line[0]
	p.granted = true
	s.charge(next, p.bytes)
	next.line, next.turn, next.admitted = next.line[1:], s.turn, now
	return p
}

// eligible reports whether the first in a namespace's line may have a slot.
func (s *slots) eligible(t *tenant) bool {
	if len(t.line) == 0 || t.line[0].paused || t.held() >= s.free {
		return false
	}
	more := t.line[0].bytes
	return t.held() == 0 || t.bytes+more <= s.freeBytes-more
}

func (s *slots) charge(t *tenant, bytes int64) {
	t.bytes += bytes
	s.freeBytes -= bytes
}

// resize sets the memory of a place.
func (s *slots) resize(t *tenant, p *place, bytes int64) {
	if p.granted {
		s.charge(t, bytes-p.bytes)
	}
	p.bytes = bytes
}

// revoke takes back an unused slot, and puts its place first in line.
func (s *slots) revoke(t *tenant, p *place) {
	if p.granted {
		s.free++
		s.charge(t, -p.bytes)
		p.granted, t.line = false, slices.Insert(t.line, 0, p)
	}
}

// find returns the place of an object; nil if it has none.
func (s *slots) find(key types.NamespacedName) (*tenant, *place) {
	if t := s.tenants[key.Namespace]; t != nil {
		return t, t.places[key.Name]
	}
	return nil, nil
}

// leave removes the place of an object and reports whether it had one.
func (s *slots) leave(key types.NamespacedName) bool {
	t, p := s.find(key)
	if p == nil {
		return false
	}
	delete(t.places, key.Name)
	if len(t.places) == 0 {
		delete(s.tenants, key.Namespace)
	}
	if p.granted {
		s.free++
		s.charge(t, -p.bytes)
	} else {
		t.line = slices.DeleteFunc(t.line, func(other *place) bool { return other == p })
	}
	return true
}
