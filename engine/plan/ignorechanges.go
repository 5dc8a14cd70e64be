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

// withIgnoredFields is a declared node as long as its object stays: a field whose changes are ignored is
// what the row records of it, whatever the config says by now (DF-28). A provider that was
// handed the config's value would act on it, and what the row records would be nobody's. It
// is the node itself where that makes no difference; a field that was never recorded has
// the config's value.
func withIgnoredFields(n *ir.Node, row *state.Row) *ir.Node {
	if row == nil {
		return n
	}
	out := n
	for _, field := range n.IgnoreChanges {
		have, recorded := row.Properties[field]
		want, declared := n.Properties[field]
		if !recorded || !declared || ir.Equal(have, want) {
			continue
		}
		if out == n {
			next := *n
			next.Properties = maps.Clone(n.Properties)
			out = &next
		}
		out.Properties[field] = have
		for _, ref := range model.References(have) {
			out.Dependencies = append(slices.Clip(out.Dependencies), ref.NodeID)
		}
	}
	if out != n {
		slices.Sort(out.Dependencies)
		out.Dependencies = slices.Compact(out.Dependencies)
	}
	return out
}

// Collapsed is the change of a conditional replace whose object stays after all.
func (c *Change) Collapsed() *Change {
	out := *c
	out.Desired = withIgnoredFields(c.Desired, c.Prior)
	return &out
}

// requireIgnoredRefs fails a plan in which an update would send what nobody can tell any more: an
// ignored field that was recorded with a reference to what is gone.
func requireIgnoredRefs(changes []Change, g *graph.Graph, snapshot *state.Snapshot) error {
	for i := range changes {
		c := &changes[i]
		if c.Action != Update || c.Desired == nil {
			continue
		}
		for _, field := range slices.Sorted(slices.Values(c.Desired.IgnoreChanges)) {
			for _, ref := range model.References(c.Desired.Properties[field]) {
				_, declared := g.Place(ref.NodeID)
				if declared || snapshot.Rows[ref.NodeID] != nil || snapshot.Pending[ref.NodeID] != nil {
					continue
				}
				err := model.Errorf(model.AtlantideError, model.ClassUser,
					"%s ignores changes of '%s', which was recorded as a value of %s, and that is neither declared nor recorded any more; "+
						"take the field out of ignore_changes, or declare %s again", c.NodeID, field, ref.NodeID, ref.NodeID)
				err.NodeID = c.NodeID
				return err
			}
		}
	}
	return nil
}

// ignoredFields are the fields of an update that it leaves as they are recorded although
// they have something to do with it: the config says something else by now, or they read
// what changes. Sorted.
func (p *Plan) ignoredFields(c *Change) []string {
	if c.Action != Update || p.Compilation == nil {
		return nil
	}
	declared := p.Compilation.Document.Node(c.NodeID)
	if declared == nil {
		return nil
	}
	var fields []string
	for _, field := range slices.Sorted(slices.Values(declared.IgnoreChanges)) {
		value, ok := declared.Properties[field]
		if !ok {
			continue
		}
		reads := slices.ContainsFunc(model.References(value), func(r model.Reference) bool {
			return len(c.ChangedFields) == 0 || p.acts(r.NodeID)
		})
		if reads || !ir.Equal(value, c.Desired.Properties[field]) {
			fields = append(fields, field)
		}
	}
	return slices.Compact(fields)
}

// acts reports whether the plan does something to a node.
func (p *Plan) acts(id string) bool {
	c := p.change(id)
	return c != nil && c.Actionable()
}

// change is the verdict on a node; nil without one.
func (p *Plan) change(id string) *Change {
	i, found := slices.BinarySearchFunc(p.Changes, id, func(c Change, id string) int { return strings.Compare(c.NodeID, id) })
	if !found {
		return nil
	}
	return &p.Changes[i]
}
