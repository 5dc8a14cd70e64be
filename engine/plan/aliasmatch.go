package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// aliasMoves pairs old ids with new ones (DF-21). A node without a row takes the first of
// its aliases that is recorded; if that is declared as well, its own row is free then, and
// it takes what it was called before: names that shift are followed from their free end.
// What would lose an object is refused: names that go round, one that two nodes claim, and
// one of a node that stays.
func aliasMoves(doc *ir.Document, snapshot *state.Snapshot) (map[string]string, error) {
	r := renames{doc: doc, snapshot: snapshot, moves: map[string]string{}}
	for i := range doc.Nodes {
		if n := &doc.Nodes[i]; len(n.Aliases) > 0 && snapshot.Rows[n.ID] == nil && snapshot.Pending[n.ID] == nil {
			if err := r.follow(n); err != nil {
				return nil, err
			}
		}
	}
	if err := r.checkCycles(); err != nil {
		return nil, err
	}
	for _, old := range slices.Sorted(maps.Keys(r.moves)) {
		if err := r.checkVacated(old); err != nil {
			return nil, err
		}
	}
	return r.moves, nil
}

type renames struct {
	doc      *ir.Document
	snapshot *state.Snapshot
	moves    map[string]string // old id → new id
}

// former is the first alias of a node that is recorded; "" without one.
func (r *renames) former(n *ir.Node) string {
	for _, alias := range n.Aliases {
		old := alias
		if !strings.Contains(alias, ":") {
			old = model.NodeID(model.StackOf(n.ID), n.Type, alias)
		}
		if r.snapshot.Rows[old] != nil && old != n.ID {
			return old
		}
	}
	return ""
}

// follow gives a node whose id is free the row that it had under its former one, and goes on
// with what is free then.
func (r *renames) follow(n *ir.Node) error {
	for n != nil {
		old := r.former(n)
		if old == "" {
			return nil
		}
		if row := r.snapshot.Rows[old]; row.Type != n.Type {
			return refusedAlias(n.ID, "%s has the alias %s, which is recorded as a %s and cannot become a %s; remove the alias", n.ID, old, row.Type, n.Type)
		}
		if other := r.moves[old]; other != "" {
			return refusedAlias(n.ID, "%s and %s both have the alias %s, and one object cannot become two; leave it to the one that is that object", other, n.ID, old)
		}
		if boundToID(r.snapshot, old) {
			return refusedAlias(n.ID, "%s has the alias %s, whose create was never confirmed, and what it may have made is found by that id only; "+
				"apply under the old name first, then rename", n.ID, old)
		}
		r.moves[old] = n.ID
		n = r.doc.Node(old)
	}
	return nil
}

// checkCycles refuses recorded nodes that take each other's names: none of them is free.
func (r *renames) checkCycles() error {
	settled := map[string]bool{}
	for i := range r.doc.Nodes {
		if len(r.doc.Nodes[i].Aliases) == 0 {
			continue
		}
		var path []string
		for n := &r.doc.Nodes[i]; n != nil && !settled[n.ID] && r.snapshot.Rows[n.ID] != nil && r.moves[n.ID] == ""; {
			if at := slices.Index(path, n.ID); at >= 0 {
				names := slices.Sorted(slices.Values(path[at:]))
				return refusedAlias(names[0], "the aliases of %s go round, so that nothing says which object is whose; rename in two runs, one of them over a third name first",
					model.Listed(names, ", "))
			}
			path = append(path, n.ID)
			n = r.doc.Node(r.former(n))
		}
		for _, id := range path {
			settled[id] = true
		}
	}
	return nil
}

// checkVacated refuses to take the row from a node that is still declared and gets no other one,
// unless the row shows whose it is: it is what the renamed node declares, and not what the
// other one does, as after a rename that nobody recorded because nothing else was to be done.
func (r *renames) checkVacated(old string) error {
	stays, to := r.doc.Node(old), r.moves[old]
	if stays == nil || r.moves[r.former(stays)] == old {
		return nil
	}
	row := *r.snapshot.Rows[old]
	properties, _ := rewrite(row.Properties, r.moves)
	row.Properties, _ = properties.(map[string]any)
	if len(changedFields(r.doc.Node(to), &row)) == 0 && len(changedFields(stays, &row)) > 0 {
		return nil
	}
	return refusedAlias(to, "%s has the alias %s, which the config still declares, so that two nodes claim one object; "+
		"remove the alias if %s is a new resource, or give the other one another name", to, old, to)
}

func refusedAlias(id, format string, args ...any) error {
	err := model.Errorf(model.AtlantideError, model.ClassUser, format, args...)
	err.NodeID = id
	return err
}
