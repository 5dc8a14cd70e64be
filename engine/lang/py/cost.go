package py

import (
	"unicode/utf8"

	"go.starlark.net/starlark"
)

// deep returns the number of nodes that a full traversal of v visits (lang.md §7.1). It stops once that exceeds the
// remaining fuel, and returns infinite for a cyclic or too deeply nested value.
func (m *Meter) deep(v value) int64 { return m.deepWithin(v, m.Left()) }

// deepWithin is like deep with an explicit limit. A result above the limit is a lower bound.
func (m *Meter) deepWithin(v value, limit int64) int64 {
	switch v := v.(type) {
	case starlark.String:
		return 1 + int64(utf8.RuneCountInString(string(v)))
	case Bytes:
		return 1 + int64(len(v))
	case starlark.Int, starlark.Bool, starlark.NoneType, starlark.Float:
		return 1 // fast path; same result as coster.child
	}
	c := coster{m: m, limit: limit}
	c.child(v, 0)
	return c.n
}

// chargeDeep charges for traversing v if it is a container.
func (m *Meter) chargeDeep(v value) error {
	if !isContainer(v) {
		return nil
	}
	return m.chargeWalk(v)
}

// chargeWalk charges for traversing v, whatever its type.
func (m *Meter) chargeWalk(v value) error {
	return m.Charge(m.deep(v))
}

func isContainer(v value) bool {
	switch v.(type) {
	case *starlark.List, starlark.Tuple, *starlark.Dict, *starlark.Set, *FrozenSet, *View:
		return true
	default:
		return false
	}
}

// keyCost returns the cost of hashing and comparing v as a key: its traversal plus the weight of any Weighted parts.
func (m *Meter) keyCost(v value) int64 {
	switch v := v.(type) {
	case starlark.String, Bytes, starlark.Int, starlark.Bool, starlark.NoneType, starlark.Float:
		return m.deepWithin(v, infinite)
	case Weighted:
		return satAdd(1, v.PyWeight())
	}
	c := coster{m: m, limit: m.Left(), weigh: true}
	c.child(v, 0)
	return c.n
}

// chargeBits charges for arithmetic on large ints. Small ones are free.
func (m *Meter) chargeBits(ints ...starlark.Int) error {
	total := int64(0)
	for _, i := range ints {
		total += bitLen(i) / 64
	}
	if total < int64(len(ints))*4 {
		return nil
	}
	return m.Charge(total)
}

type coster struct {
	m        *Meter
	n, limit int64
	weigh    bool // include the weight of Weighted values
}

func (c *coster) add(n int64) bool {
	c.n = satAdd(c.n, n)
	return c.n <= c.limit
}

// child adds the cost of a nested value. It returns false once counting can stop.
func (c *coster) child(v value, depth int) bool {
	if depth > maxDepth || c.m.tick() != nil { // Charge reports the reason
		c.n = infinite
		return false
	}
	switch v := v.(type) {
	case starlark.String:
		return c.add(1 + int64(len(v))/64)
	case Bytes:
		return c.add(1 + int64(len(v))/64)
	case *Range:
		return c.add(satAdd(1, v.n))
	case *starlark.List:
		if !c.add(1 + int64(v.Len())) {
			return false
		}
		for i := range v.Len() {
			if !c.child(v.Index(i), depth+1) {
				return false
			}
		}
		return true
	case starlark.Tuple:
		if !c.add(1 + int64(len(v))) {
			return false
		}
		for _, e := range v {
			if !c.child(e, depth+1) {
				return false
			}
		}
		return true
	case *starlark.Dict:
		return c.dict(v, depth, viewItems)
	case *View:
		return c.dict(v.d, depth, v.kind)
	case *starlark.Set:
		return c.set(v, depth)
	case *FrozenSet:
		return c.add(v.chains) && c.set(v.set, depth)
	default:
		if w, ok := v.(Weighted); ok && c.weigh {
			return c.add(satAdd(1, w.PyWeight()))
		}
		return c.add(1)
	}
}

func (c *coster) dict(d *starlark.Dict, depth int, kind viewKind) bool {
	if !c.add(1 + int64(d.Len())) {
		return false
	}
	for k, v := range d.Entries() {
		if kind != viewValues && !c.child(k, depth+1) {
			return false
		}
		if kind != viewKeys && !c.child(v, depth+1) {
			return false
		}
	}
	return true
}

func (c *coster) set(s *starlark.Set, depth int) bool {
	if !c.add(1 + int64(s.Len())) {
		return false
	}
	for e := range s.Elements() {
		if !c.child(e, depth+1) {
			return false
		}
	}
	return true
}

// smallerDeep returns the smaller of deep(x) and deep(y), without traversing much more of the larger container than of
// the smaller.
func (m *Meter) smallerDeep(x, y value) int64 {
	left := m.Left()
	for limit := int64(256); ; limit *= 4 {
		limit = min(limit, left)
		a, b := m.deepWithin(x, limit), m.deepWithin(y, limit)
		if n := min(a, b); n <= limit || n == infinite || limit == left {
			return n
		}
	}
}
