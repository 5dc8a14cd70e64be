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

// withIgnoredFields returns n with its ignore_changes fields set to their recorded values, for a
// node that is not replaced (DF-28). Given the configured value, a provider would apply it and the
// row would be wrong. A field that was never recorded keeps the configured value. If no field
// differs, n itself is returned.
func withIgnoredFields(n *ir.Node, row *state.Row) *ir.Node {
	if row == nil {
		return n
	}
	out := n
	for _, field := range n.IgnoredProperties() {
		have, recorded := row.Properties[field]
		if !recorded || ir.Equal(have, n.Properties[field]) {
			continue
		}
		if out == n {
			next := *n
			next.Properties, next.Dependencies = maps.Clone(n.Properties), slices.Clone(n.Dependencies)
			out = &next
		}
		out.Properties[field] = have
		for _, ref := range model.References(have) {
			out.Dependencies = append(out.Dependencies, ref.NodeID)
		}
	}
	if out != n {
		slices.Sort(out.Dependencies)
		out.Dependencies = slices.Compact(out.Dependencies)
	}
	return out
}

// Collapsed returns the change to use when a conditional replace proves unnecessary: its ignored
// fields have their recorded values.
func (c *Change) Collapsed() *Change {
	out := *c
	out.Desired = withIgnoredFields(c.Desired, c.Prior)
	return &out
}

// requireIgnoredRefs returns an error if an update needs an ignored field whose recorded value
// refers to a node that no longer exists.
func requireIgnoredRefs(changes []Change, g *graph.Graph, snapshot *state.Snapshot) error {
	for i := range changes {
		c := &changes[i]
		if c.Action != Update || c.Desired == nil {
			continue
		}
		for _, field := range c.Desired.IgnoredProperties() {
			for _, ref := range model.References(c.Desired.Properties[field]) {
				_, declared := g.Index(ref.NodeID)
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

// ignoredFields returns the sorted ignore_changes fields that an update would otherwise change:
// those edited in the config and those that read a changing node.
func (p *Plan) ignoredFields(c *Change) []string {
	if c.Action != Update || p.Compilation == nil {
		return nil
	}
	declared := p.Compilation.Document.Node(c.NodeID)
	if declared == nil {
		return nil
	}
	var fields []string
	for _, field := range declared.IgnoredProperties() {
		value := declared.Properties[field]
		reads := slices.ContainsFunc(model.References(value), func(r model.Reference) bool {
			return len(c.ChangedFields) == 0 || p.acts(r.NodeID)
		})
		if reads || !ir.Equal(value, c.Desired.Properties[field]) {
			fields = append(fields, field)
		}
	}
	return fields
}

// acts reports whether the plan has an actionable change for id.
func (p *Plan) acts(id string) bool {
	c := p.change(id)
	return c != nil && c.Actionable()
}

// change returns the change for id, or nil.
func (p *Plan) change(id string) *Change {
	i, found := slices.BinarySearchFunc(p.Changes, id, func(c Change, id string) int { return strings.Compare(c.NodeID, id) })
	if !found {
		return nil
	}
	return &p.Changes[i]
}
