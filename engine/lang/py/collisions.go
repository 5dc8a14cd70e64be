package py

import (
	"math"

	"go.starlark.net/starlark"
)

// Starlark's hash tables chain colliding keys, and the hashes of numbers, tuples and short strings are predictable. A
// config could exploit that to make one step traverse an arbitrarily long chain. The meter therefore counts the keys of
// large tables by hash, and charges in advance for the chain that a key may hit (lang.md §7.3).

const (
	// chainFree is the size of a table up to which a chain costs nothing.
	chainFree = 64
	// shortText is the length below which the hash of a text has no seed.
	shortText = 12
)

// chargeChain charges for the collision chain that k may hit in a table of n entries. A nil meter charges nothing.
func (m *Meter) chargeChain(n int, k value) error {
	if m == nil || n <= chainFree || !canCollide(k) {
		return nil
	}
	h, err := k.Hash()
	if err != nil {
		return nil //nolint:nilerr // findKey says what is wrong
	}
	// Keys with the same hash are compared; keys that only share the bucket are skipped, which is cheaper.
	passed := int64(n) / 64
	if _, ok := k.(starlark.String); ok {
		passed = int64(n) / 1024
	}
	return m.Charge(passed + int64(min(m.hashes[h], n))/2)
}

// addEntry accounts for a new entry k of a table that has n.
func (m *Meter) addEntry(n int, k value) error {
	if n > chainFree && canCollide(k) {
		if h, err := k.Hash(); err == nil {
			if m.hashes == nil {
				m.hashes = map[uint32]int{}
			}
			m.hashes[h]++
		}
	}
	if n < freeEntries {
		return nil
	}
	return m.Reserve(entryBytes)
}

// canCollide reports whether a config can choose keys like k so that they collide, as with functions of the same name.
// There are too few small ints for that.
func canCollide(k value) bool {
	switch k := k.(type) {
	case starlark.String:
		return len(k) < shortText
	case starlark.Int:
		i, ok := k.Int64()
		return !ok || i >= 1<<20 || i <= -1<<20
	case starlark.Float:
		return float64(k) != math.Trunc(float64(k)) || math.Abs(float64(k)) >= 1<<20
	case starlark.NoneType, starlark.Bool:
		return false
	default:
		return true
	}
}

// collisionCost returns the extra cost that hash collisions add to comparing s with an equal set.
func collisionCost(s *starlark.Set) int64 {
	if s.Len() <= chainFree {
		return 0
	}
	counts := make(map[uint32]int64, s.Len())
	work := int64(0)
	for e := range s.Elements() {
		if h, err := e.Hash(); err == nil {
			work += counts[h] / 2
			counts[h]++
		}
	}
	return work
}
