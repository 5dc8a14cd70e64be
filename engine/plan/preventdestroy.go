package plan

import (
	"fmt"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Protected reports whether prevent_destroy applies to the change. The flag comes from the config
// if the node is declared, and from the row otherwise (PL-2).
func (c *Change) Protected() bool {
	switch {
	case c.Desired != nil:
		return c.Desired.PreventDestroy
	case c.Prior != nil:
		return c.Prior.PreventDestroy
	default:
		return false
	}
}

// guard returns an error if the changes would destroy a protected node (PL-1). A conditional
// replace whose upstreams keep their identity may prove unnecessary, so it only gets a warning and
// is checked at apply time.
func guard(changes []Change) (warnings []string, err error) {
	remade := map[string]bool{}
	for i := range changes {
		if changes[i].Action == Create || changes[i].Action == Replace {
			remade[changes[i].NodeID] = true
		}
	}
	var refused []string
	for i := range changes {
		c := &changes[i]
		if !c.destroys() || !c.Protected() {
			continue
		}
		if c.Conditional && !c.readsFrom(remade) {
			warnings = append(warnings, fmt.Sprintf(
				"%s: prevent_destroy is checked at apply, when the values that it refers to are known", c.NodeID))
			continue
		}
		refused = append(refused, c.NodeID)
	}
	if len(refused) > 0 {
		slices.Sort(refused)
		err := model.Errorf(model.PreventDestroyError, model.ClassUser,
			"prevent_destroy protects %s, which this plan would destroy; undo the change, or remove the flag and plan again",
			model.Listed(refused, ", "))
		err.Nodes = refused
		return nil, err
	}
	return warnings, nil
}

// destroys reports whether the change is a delete or a replace.
func (c *Change) destroys() bool { return c.Action == Delete || c.Action == Replace }

func (c *Change) readsFrom(nodes map[string]bool) bool {
	return slices.ContainsFunc(c.ChangedFields, func(field string) bool {
		return slices.ContainsFunc(model.References(c.Desired.Properties[field]), func(r model.Reference) bool {
			return nodes[r.NodeID]
		})
	})
}
