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
type slots struct {
	free    int
	turn    uint64
	tenants map[string]*tenant // by namespace, while it holds or waits for a slot
}

type tenant struct {
	places   map[string]*place // by object name, granted or not
	line     []*place          // those that are not granted, oldest first
	turn     uint64            // when it came or last got a slot
	admitted time.Time         // when it last got a slot
}

func (t *tenant) held() int { return len(t.places) - len(t.line) }

// place is the claim of one object.
type place struct {
	key     types.NamespacedName
	granted bool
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
		if len(t.line) == 0 || t.held() >= s.free {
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
	next.line, next.turn, next.admitted = next.line[1:], s.turn, now
	return p
}

// leave removes the place of an object and reports whether that freed a slot.
func (s *slots) leave(key types.NamespacedName) bool {
	t := s.tenants[key.Namespace]
	if t == nil || t.places[key.Name] == nil {
		return false
	}
	p := t.places[key.Name]
	delete(t.places, key.Name)
	if len(t.places) == 0 {
		delete(s.tenants, key.Namespace)
	}
	if p.granted {
		s.free++
	} else {
		t.line = slices.DeleteFunc(t.line, func(other *place) bool { return other == p })
	}
	return p.granted
}
