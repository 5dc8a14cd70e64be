package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Moves are the recorded rows that take the new id of a renamed node (DF-21…DF-24). The
// plan is made over a snapshot in which they have moved; a run has to record that, in one
// write, before it does anything else.
type Moves struct {
	From  map[string]string // old id → new id
	batch state.Batch
}

// shifts reports whether a node takes an id that another one gives up. That must be recorded at
// once: without the aliases, the next config would take the one's row for the other's.
func (m *Moves) shifts() bool {
	if m == nil {
		return false
	}
	for _, to := range m.From {
		if m.From[to] != "" {
			return true
		}
	}
	return false
}

// Batch is the one write that records the moves: the state never holds neither id. The
// caller stamps the rows.
func (m *Moves) Batch() state.Batch { return m.batch }

// former maps new ids to old ones.
func (m *Moves) former() map[string]string {
	if m == nil {
		return nil
	}
	former := make(map[string]string, len(m.From))
	for from, to := range m.From {
		former[to] = from
	}
	return former
}

// migrate gives the rows of renamed nodes their new ids, in a copy of the snapshot. A
// renamed node and what depends on it plan as they would have under the old id; so a
// pure rename changes nothing, and a mark to look again stays.
func migrate(in *Input) (*state.Snapshot, *Moves, error) {
	from, err := aliasMoves(in.Compilation.Document, in.Snapshot)
	if err != nil || len(from) == 0 {
		return in.Snapshot, nil, err
	}
	moves := &Moves{From: from}
	m := newMigration(in.Snapshot, moves)
	if err := m.rehashDeclared(in.Compilation); err != nil {
		return nil, nil, err
	}
	// The others are, for example, of an environment that is left out.
	m.rehashRecorded(func(id string) bool { return in.Compilation.Document.Node(id) == nil })
	if _, err := m.redigest(in.Secrets); err != nil {
		return nil, nil, err
	}
	moves.batch = m.batch()
	return m.after, moves, nil
}

// rehashDeclared gives a declared row the config's hash if it had the one that the config would
// have under the old ids, and leaves it alone otherwise: what was up to date still is, and
// what was not is still found. An empty hash stays empty (DF-24).
func (m *migration) rehashDeclared(c *ir.Compilation) error {
	former, err := m.formerHashes(c.Document.Nodes)
	if err != nil {
		return err
	}
	hashes := c.Hashes
	for id, hash := range former {
		if row := m.after.Rows[id]; row != nil && row.InputHash == hash && hash != hashes[id] {
			m.mutableRow(id).InputHash = hashes[id]
		}
	}
	return nil
}

// formerHashes are the Merkle hashes that the config would have if nothing in it had been
// renamed, by new id. A node that is declared under an id which another one takes its row
// from is not what that row stands for: it gets an id of its own.
func (m *migration) formerHashes(nodes []ir.Node) (map[string]string, error) {
	back := maps.Clone(m.back)
	for i := range nodes {
		if id := nodes[i].ID; m.to[id] != "" && back[id] == "" {
			back[id] = "\x00" + id
		}
	}
	former := &ir.Document{Nodes: make([]ir.Node, len(nodes))}
	now := make(map[string]string, len(nodes)) // former id → id
	for i, n := range nodes {
		properties, _ := rewrite(n.Properties, back)
		now[renamed(n.ID, back)] = n.ID
		n.ID = renamed(n.ID, back)
		n.Properties, _ = properties.(map[string]any)
		n.Dependencies, _ = renamedAll(n.Dependencies, back)
		n.DependsOn = nil
		former.Nodes[i] = n
	}
	slices.SortFunc(former.Nodes, func(a, b ir.Node) int { return strings.Compare(a.ID, b.ID) })
	g, err := graph.Build(former.Edges())
	if err != nil {
		return nil, err
	}
	hashes, err := ir.Hashes(former, g.Order())
	if err != nil {
		return nil, err
	}
	byID := make(map[string]string, len(hashes))
	for id, hash := range hashes {
		byID[now[id]] = hash
	}
	return byID, nil
}
