package plan

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// migration gives recorded nodes new ids in a copy of a snapshot, for aliases and for Move.
// A row is shared with the original until something in it changes.
type migration struct {
	before, after *state.Snapshot
	to            map[string]string // old id → new id
	back          map[string]string // new id → old id
	own           map[string]bool   // new ids of rows that are copies
}

// newMigration renames the ids. Hashes and digests are still those of the old ids.
func newMigration(before *state.Snapshot, moves *Moves) *migration {
	m := &migration{before: before, after: state.NewSnapshot(), to: moves.From, back: moves.former(), own: map[string]bool{}}
	m.after.Serial = before.Serial
	m.rekey()
	return m
}

// rekey renames ids wherever rows, old halves and outputs name them.
func (m *migration) rekey() {
	before := m.before
	for id, row := range before.Rows {
		next := m.row(row)
		m.after.Rows[renamed(id, m.to)] = next
		m.own[next.ID] = next != row
	}
	for id, entry := range before.Pending {
		if row, to := m.row(entry.Row), renamed(id, m.to); row != entry.Row || to != id {
			entry = &state.PendingDestroy{NodeID: to, Row: row, Mode: entry.Mode}
		}
		m.after.Pending[entry.NodeID] = entry
	}
	for key, out := range before.Outputs {
		out.SourceNodes, _ = renamedAll(out.SourceNodes, m.to)
		m.after.Outputs[key] = out
	}
}

// row returns a copy of row with its ids renamed, or row itself if none changes.
func (m *migration) row(row *state.Row) *state.Row {
	id := renamed(row.ID, m.to)
	dependencies, moved := renamedAll(row.Dependencies, m.to)
	ordering, reordered := renamedAll(row.DependsOn, m.to)
	properties, rewritten := rewrite(row.Properties, m.to)
	if id == row.ID && !moved && !reordered && !rewritten {
		return row
	}
	next := *row
	next.ID, next.Dependencies, next.DependsOn = id, dependencies, ordering
	next.Properties, _ = properties.(map[string]any)
	return &next
}

// mutableRow returns the row for id, copying it first if it is shared with the original snapshot.
func (m *migration) mutableRow(id string) *state.Row {
	if !m.own[id] {
		next := *m.after.Rows[id]
		m.after.Rows[id], m.own[id] = &next, true
	}
	return m.after.Rows[id]
}

// redigest recomputes the secret digests that depend on an old id, so that a rename is not mistaken
// for a rotation (DF-24, X-21). A digest that does not match is left for rotationCheck to find. So
// is one whose secret does not resolve; unresolved holds those errors by "{old id}.{field}".
func (m *migration) redigest(s Secrets) (unresolved map[string]error, err error) {
	unresolved = map[string]error{}
	for id, row := range m.after.Rows {
		if !m.own[id] {
			continue
		}
		old := m.before.Rows[renamed(id, m.back)]
		row.SecretDigests = maps.Clone(old.SecretDigests)
		for field := range old.SecretDigests {
			// The digest covers the field's references, and may be scoped by the node's id.
			value := old.Properties[field]
			if !model.HoldsSecret(value) || old.ID == id && ir.Equal(value, row.Properties[field]) {
				continue
			}
			switch err := renewDigest(old, row, field, s); {
			case errors.Is(err, errUnresolved):
				unresolved[old.ID+"."+field] = err
			case err != nil:
				return nil, err
			}
		}
	}
	return unresolved, nil
}

// renewDigest recomputes row's digest of a field if the digest in old matches the current secret.
func renewDigest(old, row *state.Row, field string, s Secrets) error {
	if s.Resolve == nil || s.Digests == nil || s.Skip {
		return errUnresolved
	}
	was, oldErr := SecretText(old.Properties[field], s.Resolve)
	now, newErr := SecretText(row.Properties[field], s.Resolve)
	if err := cmp.Or(oldErr, newErr); err != nil {
		return fmt.Errorf("%w: %w", errUnresolved, err)
	}
	matches, err := s.Digests.Matches(old.SecretDigests[field], was, secretScopes(old, field)...)
	if err != nil || !matches {
		return err
	}
	row.SecretDigests[field], err = s.Digests.Digest(now, secretScopes(row, field)[0])
	return err
}

// batch returns the write that turns m.before into m.after.
func (m *migration) batch() state.Batch {
	before := m.before
	b := state.Batch{SetOutputs: map[string]state.Output{}}
	for _, from := range slices.Sorted(maps.Keys(m.to)) {
		b.DeleteRows = append(b.DeleteRows, from)
		if before.Pending[from] != nil {
			b.DeletePending = append(b.DeletePending, from)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.after.Rows)) {
		if m.own[id] {
			b.PutRows = append(b.PutRows, m.after.Rows[id])
		}
	}
	for _, id := range slices.Sorted(maps.Keys(m.after.Pending)) {
		if entry := m.after.Pending[id]; entry != before.Pending[id] {
			b.PutPending = append(b.PutPending, entry)
		}
	}
	for key, out := range m.after.Outputs {
		if !slices.Equal(out.SourceNodes, before.Outputs[key].SourceNodes) {
			b.SetOutputs[key] = out
		}
	}
	return b
}

func renamed(id string, to map[string]string) string {
	if next, ok := to[id]; ok {
		return next
	}
	return id
}

// renamedAll returns a sorted copy of ids with the renames applied, or ids itself and false if none
// applies.
func renamedAll(ids []string, to map[string]string) ([]string, bool) {
	if !slices.ContainsFunc(ids, func(id string) bool { return to[id] != "" }) {
		return ids, false
	}
	next := make([]string, len(ids))
	for i, id := range ids {
		next[i] = renamed(id, to)
	}
	slices.Sort(next)
	return slices.Compact(next), true
}

// rewrite renames the targets of the references in v, at any depth. It returns v itself and false
// if none is renamed.
func rewrite(v any, to map[string]string) (any, bool) {
	if ref, ok := model.AsReference(v); ok {
		next, moves := to[ref.NodeID]
		if !moves {
			return v, false
		}
		return model.Reference{NodeID: next, Output: ref.Output}.Marker(), true
	}
	changed := false
	switch v := v.(type) {
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			var c bool
			out[i], c = rewrite(item, to)
			changed = changed || c
		}
		if changed {
			return out, true
		}
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			var c bool
			out[key], c = rewrite(item, to)
			changed = changed || c
		}
		if changed {
			return out, true
		}
	}
	return v, false
}
