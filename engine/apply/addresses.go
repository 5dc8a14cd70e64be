package apply

import (
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// addresses keeps two nodes from standing for one object, where planning could not see it
// because the address comes from a reference.
type addresses struct {
	schemas *model.Schemas

	mu     sync.Mutex
	owners map[string]string // type and address of an object → the node that keeps or made it
}

// claim takes the address that a node has with these inputs, unless another one has it.
func (a *addresses) claim(c *plan.Change, inputs map[string]any) error {
	n := c.Desired
	other := a.own(n.ID, n.Type, inputs)
	if other == "" {
		return nil
	}
	e := model.Errorf(model.ProviderError, model.ClassUser,
		"%s is the same object as %s, and each would overwrite the other; give one of them another address", n.ID, other)
	e.NodeID, e.Op, e.ResourceType = n.ID, string(c.Action), n.Type
	return e
}

// own notes that a node is an object, and says which other node is the same one already.
func (a *addresses) own(id, resourceType string, inputs map[string]any) (other string) {
	schema := a.schemas.Type(resourceType)
	if schema == nil {
		return ""
	}
	address, known := schema.ObjectAddress(inputs)
	if !known {
		return ""
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if owner := a.owners[address]; owner != "" && owner != id {
		return owner
	}
	a.owners[address] = id
	return ""
}

// shared refuses to destroy a half whose object another node owns by now. Planning
// refuses it where the address is written out; here it is found behind a reference.
func (a *addresses) shared(row *state.Row, inputs map[string]any) error {
	address, known := a.schemas.Type(row.Type).ObjectAddress(inputs)
	if !known {
		return nil
	}
	a.mu.Lock()
	other := a.owners[address]
	a.mu.Unlock()
	if other == "" || other == row.ID {
		return nil
	}
	return failed(model.Errorf(model.ProviderError, model.ClassUser,
		"%s was not deleted: it is the same object as %s, which would go with it; give one of them another address", row.ID, other), "delete", row)
}
