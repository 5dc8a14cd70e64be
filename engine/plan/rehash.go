package plan

import (
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// rehashRecorded renews the Merkle hashes of the selected rows without a config (DF-22). A row
// gets a new hash only if its old one can be reproduced from what is recorded, so a row that was
// out of date stays so, and an empty hash stays empty (DF-24). It returns the sorted ids of the
// rows that needed a new hash and did not get one.
func (m *migration) rehashRecorded(selected func(id string) bool) (stale []string) {
	r := rehasher{migration: m, selected: selected, was: map[string]string{}, now: map[string]string{}}
	for _, id := range slices.Sorted(maps.Keys(m.after.Rows)) {
		r.visit(id)
	}
	slices.Sort(r.stale)
	return r.stale
}

type rehasher struct {
	*migration
	selected func(id string) bool
	was, now map[string]string // hashes of the visited rows, by old and by new id
	stale    []string
}

// visit rehashes a row after its dependencies. Rows written by different runs may form a cycle. The
// recursion then stops at a visited row, and no hash in the cycle can be reproduced.
func (r *rehasher) visit(id string) {
	row := r.after.Rows[id]
	if _, seen := r.now[id]; seen || row == nil {
		return
	}
	old := r.before.Rows[renamed(id, r.back)]
	r.was[old.ID], r.now[id] = old.InputHash, row.InputHash
	if !r.selected(id) {
		return
	}
	affected := false
	for _, up := range row.Dependencies {
		r.visit(up)
		affected = affected || r.back[up] != "" || r.was[up] != r.now[up]
	}
	if old.InputHash == "" {
		// Dependents were hashed with the hash that the row had before it was poisoned.
		r.was[old.ID], r.now[id] = rowHash(old, nil, r.was), rowHash(row, nil, r.now)
		return
	}
	if !affected {
		return
	}
	ignored, ok := ignoredFields(old, r.was)
	if !ok {
		r.stale = append(r.stale, id)
		return
	}
	r.now[id] = rowHash(row, ignored, r.now)
	r.mutableRow(id).InputHash = r.now[id]
}

// maxIgnoredSets bounds the search of ignoredFields. It covers every subset of 10 fields, any
// three of 18, and any two of 44.
const maxIgnoredSets = 1024

// ignoredFields recovers the ignore_changes that a row was hashed with, which is not recorded:
// it tries sets of fields, smallest first, until leaving one out gives the recorded hash.
func ignoredFields(row *state.Row, hashes map[string]string) (ignored []string, ok bool) {
	fields := slices.Sorted(maps.Keys(row.Properties))
	sets := [][]string{nil}
	for i := 0; i < len(sets); i++ {
		set := sets[i]
		if rowHash(row, set, hashes) == row.InputHash {
			return set, true
		}
		for _, field := range fields {
			if len(sets) < maxIgnoredSets && (len(set) == 0 || field > set[len(set)-1]) {
				sets = append(sets, append(slices.Clip(set), field))
			}
		}
	}
	return nil, false
}

// rowHash computes the Merkle hash of a row, ignoring dependencies that have no hash. If the
// properties have no canonical form it returns "", which matches no hash.
func rowHash(row *state.Row, ignored []string, hashes map[string]string) string {
	n := &ir.Node{ID: row.ID, Type: row.Type, Properties: row.Properties, IgnoreChanges: ignored}
	for _, up := range row.Dependencies {
		if _, ok := hashes[up]; ok {
			n.Dependencies = append(n.Dependencies, up)
		}
	}
	slices.Sort(n.Dependencies)
	hash, err := ir.NodeHash(n, hashes)
	if err != nil {
		return ""
	}
	return hash
}
