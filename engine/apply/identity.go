package apply

import (
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// identityChanged reports whether what a node is to become is another object: a row that is marked
// for a look is planned as an update also where what it refers to changes in the same run
// and only now it shows that no update can do it.
func (res *resolver) identityChanged(prior, row *state.Row, inputs map[string]any) bool {
	if prior.Kind == model.KindData {
		return false
	}
	same, known := res.sameIdentity(prior, row, inputs)
	return known && !same
}

// sameObject reports whether a recorded half and what inputs describe would be one object in
// the world: of one address, or of one identity. Planning finds it where that is
// written out (PL-11).
func (res *resolver) sameObject(old *state.Row, inputs map[string]any) bool {
	schema := res.Schemas.Type(old.Type)
	if schema == nil {
		return false
	}
	was, inputs := schema.Coerce(res.inputsOf(old)), schema.Coerce(inputs)
	if address, known := schema.ObjectAddress(was); known {
		if now, known := schema.ObjectAddress(inputs); known && now == address {
			return true
		}
	}
	// Different addresses prove nothing: two aliases may lead to one account.
	identity := schema.IdentityFields()
	for _, field := range identity {
		if name, known := was[field]; !known || name == nil || !ir.Equal(name, inputs[field]) {
			return false
		}
	}
	return len(identity) > 0
}

// cannotResume reports whether what a row being created stands for cannot become what the next
// row does. It may have another identity: an immutable field of it is known to differ, and
// creating over it would leave it behind with nobody who knows of it. Or a delete may have
// got to it before anybody knew it by its outputs, so that its attempt must not be repeated.
func (res *resolver) cannotResume(left, row *state.Row, inputs map[string]any) bool {
	if left.Kind == model.KindData {
		return false
	}
	if left.InputHash == "" && left.Attempt != "" {
		return true
	}
	same, known := res.sameIdentity(left, row, inputs)
	return known && !same
}

// sameIdentity compares a recorded half with the next row by their immutable fields. known
// is false where one of them is not known and none differs.
func (res *resolver) sameIdentity(left, row *state.Row, inputs map[string]any) (same, known bool) {
	schema := res.Schemas.Type(left.Type)
	if schema == nil {
		return false, false
	}
	was, known := res.inputsOf(left), true
	for i := range schema.Fields {
		f := &schema.Fields[i]
		if f.Mutability != model.Immutable {
			continue
		}
		same, sure := plan.SameField(left, row, f.Name, was, inputs, res.Secrets.Digests)
		if sure && !same {
			return false, true
		}
		known = known && sure
	}
	return known, known
}

// movedIgnored is an immutable field whose changes are ignored and whose reference resolves to
// something else by now; "" without one. An update with that value would go to another object and
// leave the recorded one behind (DF-28, X-58).
func (res *resolver) movedIgnored(c *plan.Change, row *state.Row, inputs map[string]any) string {
	schema := res.Schemas.Type(row.Type)
	if schema == nil || row.Kind == model.KindData {
		return ""
	}
	for _, name := range c.Desired.IgnoreChanges {
		if f := schema.Field(name); f == nil || f.Mutability != model.Immutable || !symbolic(c.Prior.Properties[name]) {
			continue
		}
		if same, sure := plan.SameField(c.Prior, row, name, res.inputsOf(c.Prior), inputs, res.Secrets.Digests); sure && !same {
			return name
		}
	}
	return ""
}
