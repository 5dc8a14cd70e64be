package plan

import (
	"fmt"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// createFirst sets CreateBeforeDestroy on the replaces of the nodes that declare it and of their
// transitive dependencies, over all edges. Otherwise the old half of an upstream would be destroyed
// while a dependent still uses it (DF-30). An interrupted replace keeps its original mode (EX-13).
func createFirst(changes []Change, g *graph.Graph) {
	if g == nil {
		return
	}
	var declared []string
	for i := range changes {
		if n := changes[i].Desired; n != nil && n.CreateBeforeDestroy {
			declared = append(declared, n.ID)
		}
	}
	if len(declared) == 0 {
		return
	}
	first := g.Closure(declared, false)
	for i := range changes {
		c := &changes[i]
		if c.Action != Replace || c.PendingDestroy != nil {
			continue
		}
		_, found := slices.BinarySearch(first, c.NodeID)
		c.CreateBeforeDestroy = found
	}
}

// makeCertain makes a conditional replace unconditional if one of its changed immutable fields
// refers to a node that is replaced destroy-first. The dependent must be destroyed before that
// node, so the decision cannot wait for the new value (DF-31).
//
// Create-first replaces are skipped, since they are never destroyed early. One can still have a
// destroy-first upstream: an interrupted replace that keeps its original mode.
func makeCertain(changes []Change, schemas *model.Schemas) {
	goes := map[string]bool{}
	for i := range changes {
		c := &changes[i]
		if c.Action == Replace && !c.CreateBeforeDestroy {
			goes[c.NodeID] = true
		}
	}
	for i := range changes {
		c := &changes[i]
		if !c.Conditional || c.CreateBeforeDestroy {
			continue
		}
		for _, field := range immutableFields(schemaOf(schemas, c.Desired.Type), c.ChangedFields) {
			refs := model.References(c.Desired.Properties[field])
			if slices.ContainsFunc(refs, func(r model.Reference) bool { return goes[r.NodeID] }) {
				c.Conditional = false
			}
		}
	}
}

// dropCollisions turns a create-first replace into a destroy-first one, with a warning, if the old
// and the new object would have the same identity. If a dependent declares create_before_destroy,
// no order is safe and the plan fails (PL-11).
func dropCollisions(changes []Change, doc *ir.Document, g *graph.Graph, schemas *model.Schemas) (warnings []string, err error) {
	for i := range changes {
		c := &changes[i]
		if c.Action != Replace || !c.CreateBeforeDestroy || c.PendingDestroy != nil || !collides(c, schemas) {
			continue
		}
		for _, dependent := range g.Closure([]string{c.NodeID}, true) {
			if dependent != c.NodeID && doc.Node(dependent).CreateBeforeDestroy {
				return nil, model.Errorf(model.AtlantideError, model.ClassUser,
					"the replacement of %s would keep its name, so it cannot be created before the old one is destroyed, "+
						"and %s, which depends on it, declares create_before_destroy; give %s a new physical name or drop the flag",
					c.NodeID, dependent, c.NodeID)
			}
		}
		c.CreateBeforeDestroy = false
		warnings = append(warnings, fmt.Sprintf(
			"%s: create_before_destroy is not possible because the replacement would keep its name; it is destroyed first", c.NodeID))
	}
	makeCertain(changes, schemas)
	return warnings, nil
}

// collides reports whether the old and the new object of a replace would have the same identity,
// that is, whether all identity fields are unchanged. It returns false if the type has no identity
// fields, or if a field in schema.Identity reads a value that the run changes (X-51a).
func collides(c *Change, schemas *model.Schemas) bool {
	schema := schemaOf(schemas, c.Desired.Type)
	if schema == nil {
		return true // unknown type: assume the worst
	}
	identity := schema.IdentityFields()
	for _, field := range identity {
		have, ok := c.Prior.Properties[field]
		if !ok || !ir.Equal(have, c.Desired.Properties[field]) || len(schema.Identity) > 0 && slices.Contains(c.ChangedFields, field) {
			return false
		}
	}
	return len(identity) > 0
}
