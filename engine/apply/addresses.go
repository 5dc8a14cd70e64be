package apply

import (
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// addresses prevents two nodes from managing the same object. It catches the cases that planning
// cannot, where the address comes from a reference.
type addresses struct {
	schemas *model.Schemas

	mu     sync.Mutex
	owners map[string]string // type and address of an object → id of the node that manages it
}

// claim reserves the address that the node has with these inputs. It returns an error if another
// node holds it.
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

// own registers id as the owner of the object that inputs address. If another node already owns it,
// own returns that node's id instead.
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

// shared returns an error if another node now owns the row's object, which must then not be
// destroyed. Planning makes the same check for literal addresses.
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
