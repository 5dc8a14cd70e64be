package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// selection is the set of nodes that a run may act on (GR-22…GR-26).
type selection struct {
	ids          map[string]bool // nil: everything but the excluded environments
	excluded     []string        // environments that are declared and not selected, sorted
	force        []string        // ids to replace, sorted
	environments                 // of nodes and outputs; empty unless some are excluded
}

// newSelection resolves in.Targets and in.Replace.
func newSelection(in *Input, snapshot *state.Snapshot) (*selection, error) {
	s := &selection{excluded: excludedEnvs(in.Compilation)}
	var matched []string
	if len(in.Targets)+len(in.Replace) > 0 {
		known := knownIDs(in.Graph, snapshot)
		var err error
		if s.force, err = graph.Select(in.Replace, known); err != nil {
			return nil, err
		}
		if matched, err = graph.Select(in.Targets, known); err != nil {
			return nil, err
		}
	}
	if err := s.findEnvironments(in, snapshot, matched); err != nil || len(in.Targets) == 0 {
		return s, err
	}
	seeds := slices.DeleteFunc(slices.Clone(matched), s.outside)
	if len(seeds) == 0 {
		return nil, model.Errorf(model.TargetError, model.ClassUser,
			"the targets match %s alone, and the environment filter leaves that out: %s is selected of %s; select its environment too",
			model.Listed(matched, ", "), model.Listed(in.Compilation.EnvsSelected, ", "), model.Listed(in.Compilation.EnvsDeclared, ", "))
	}
	s.ids = set(seeds)
	for _, id := range in.Graph.Closure(seeds, false) {
		s.ids[id] = true
	}
	return s, nil
}

// destroySelection selects the rows that match targets or belong to envs, and their recorded
// transitive dependents (GR-26).
func destroySelection(targets, envs []string, snapshot *state.Snapshot) (*selection, error) {
	if len(targets)+len(envs) == 0 {
		return &selection{}, nil
	}
	matched, err := graph.Select(targets, knownIDs(nil, snapshot))
	if err != nil {
		return nil, err
	}
	recorded, err := recordedOf(envs, snapshot)
	if err != nil {
		return nil, err
	}
	matched = append(matched, recorded...)
	dependents := map[string][]string{}
	note := func(id string, row *state.Row) {
		for _, up := range slices.Concat(row.Dependencies, row.DependsOn) {
			dependents[up] = append(dependents[up], id)
		}
	}
	for id, row := range snapshot.Rows {
		note(id, row)
	}
	for id, entry := range snapshot.Pending {
		note(id+PendingSuffix, entry.Row)
	}
	s := &selection{ids: set(matched)}
	for frontier := matched; len(frontier) > 0; {
		id := frontier[len(frontier)-1]
		frontier = frontier[:len(frontier)-1]
		if node, old := strings.CutSuffix(id, PendingSuffix); old && snapshot.Rows[node] == nil {
			id = node // the node has no row, so its dependents depend on the old half
		}
		for _, next := range dependents[id] {
			if !s.ids[next] {
				s.ids[next] = true
				frontier = append(frontier, next)
			}
		}
	}
	return s, nil
}

// knownIDs returns the sorted ids that patterns may match: declared nodes, rows and pending destroys.
func knownIDs(g *graph.Graph, snapshot *state.Snapshot) []string {
	var ids []string
	if g != nil {
		ids = slices.Clone(g.IDs())
	}
	ids = slices.AppendSeq(ids, maps.Keys(snapshot.Rows))
	for id := range snapshot.Pending {
		ids = append(ids, id+PendingSuffix)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// excludedEnvs returns the environments that are declared and not selected, sorted (GR-25).
func excludedEnvs(c *ir.Compilation) []string {
	var excluded []string
	for _, env := range c.EnvsDeclared {
		if !slices.Contains(c.EnvsSelected, env) {
			excluded = append(excluded, env)
		}
	}
	return excluded
}

// has reports whether a run may act on the node. Selecting a node also selects its pending destroy.
func (s *selection) has(id string) bool {
	if s.outside(id) {
		return false
	}
	return s.ids == nil || s.ids[id] || s.ids[strings.TrimSuffix(id, PendingSuffix)]
}

// everything reports whether nothing is left out.
func (s *selection) everything() bool { return s.ids == nil && len(s.excluded) == 0 }

// restrict turns every unselected change into a bare noop (DF-18). It narrows the changeset, not
// the config, so hashes are unaffected.
func (s *selection) restrict(changes []Change) {
	if !s.everything() {
		Restrict(changes, s.has)
	}
}

// Restrict turns every change that is not selected into a bare noop, in place (DF-18).
func Restrict(changes []Change, selected func(id string) bool) {
	for i := range changes {
		if id := changes[i].NodeID; !selected(id) {
			changes[i] = Change{NodeID: id, Action: Noop}
		}
	}
}

// count returns the number of selected changes.
func (s *selection) count(changes []Change) int {
	n := 0
	for i := range changes {
		if s.has(changes[i].NodeID) {
			n++
		}
	}
	return n
}

func set(ids []string) map[string]bool {
	m := make(map[string]bool, len(ids))
	for _, id := range ids {
		m[id] = true
	}
	return m
}
