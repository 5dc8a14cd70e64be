package apply

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Stacks gives access to the other partitions of a store, to find out who owns an object.
type Stacks interface {
	state.StackLister
	state.Superseder
	Load(ctx context.Context, partition string) (*state.Snapshot, error)
}

// ownership interprets the marks that reads report, for one refresh or import (providers.md 1.7).
type ownership struct {
	self    model.Owner
	own     *state.Snapshot
	stacks  Stacks // nil = no other owner can be asked
	schemas *model.Schemas

	mu     sync.Mutex
	others map[string]markedOwner // by the value of the owner mark
}

// markedOwner is the owner that a mark names.
type markedOwner struct {
	name     string
	snapshot *state.Snapshot // nil unless it is known to live
	orphan   string          // the id of its partition, if that has ended and can be adopted again
	unknown  bool            // nobody can be asked whether it lives
}

// otherClaim says that an object is, or may be, somebody else's. It is zero if it is not.
type otherClaim struct {
	text    string
	certain bool
	orphan  string // the partition that an import must supersede
}

// takeMarks removes the ownership marks from what was read for a row, and returns who else claims
// the object by them.
func (o *ownership) takeMarks(ctx context.Context, row *state.Row, inputs map[string]any, live model.Observed) (otherClaim, error) {
	mark, _ := live[model.ObservedOwner].(string)
	node, _ := live[model.ObservedNode].(string)
	delete(live, model.ObservedOwner)
	delete(live, model.ObservedNode)
	delete(live, model.ObservedForeign)
	ours := mark == o.self.String()
	if mark == "" || ours && node == row.ID {
		return otherClaim{}, nil
	}
	owner, err := o.owner(ctx, mark)
	switch {
	case err != nil:
		return otherClaim{}, err
	case owner.unknown:
		return otherClaim{text: fmt.Sprintf("it is marked as owned by %+.256q, which cannot be asked from here; make sure that this owner no longer manages it", mark)}, nil
	case owner.orphan != "":
		return otherClaim{orphan: owner.orphan, text: fmt.Sprintf(
			"it was left by %s; after an import, a new Stack of that name starts empty; purge partition %s once all of it is imported",
			owner.name, owner.orphan)}, nil
	case owner.snapshot == nil:
		return otherClaim{}, nil
	}
	for _, other := range owner.snapshot.RowsAndPending() {
		if (!ours || other.ID != row.ID) && (other.ID == node || o.sameObject(other, row, inputs)) {
			return otherClaim{text: fmt.Sprintf("it belongs to %s of %s", other.ID, owner.name), certain: true}, nil
		}
	}
	return otherClaim{}, nil
}

// sameObject finds a node that was renamed: its object carries the old id until the next update.
func (o *ownership) sameObject(other, row *state.Row, inputs map[string]any) bool {
	schema := o.schemas.Type(row.Type)
	if schema == nil || other.Type != row.Type || other.Account != row.Account || other.Unconfirmed() {
		return false
	}
	address, known := schema.ObjectAddress(inputs)
	recorded, _ := schema.ObjectAddress(other.Properties)
	return known && address == recorded
}

// owner asks the store once for each mark.
func (o *ownership) owner(ctx context.Context, mark string) (markedOwner, error) {
	if mark == o.self.String() {
		return markedOwner{name: "this state", snapshot: o.own}, nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if owner, ok := o.others[mark]; ok {
		return owner, nil
	}
	owner, err := o.lookUp(ctx, mark)
	if err != nil {
		return owner, err
	}
	if o.others == nil {
		o.others = map[string]markedOwner{}
	}
	o.others[mark] = owner
	return owner, nil
}

func (o *ownership) lookUp(ctx context.Context, mark string) (markedOwner, error) {
	if o.stacks == nil {
		return markedOwner{unknown: true}, nil
	}
	found, err := o.stacks.StackPartitions(ctx, mark[strings.LastIndex(mark, "/")+1:], 1)
	if err != nil {
		return markedOwner{}, err
	}
	if len(found) == 0 || found[0].ResourceOwner().String() != mark {
		// A partition of this installation that is not listed was destroyed or purged.
		return markedOwner{unknown: !strings.HasPrefix(mark, o.self.Installation+"/")}, nil
	}
	p := &found[0]
	name := "Stack " + p.Namespace + "/" + p.Name
	if p.Ended == state.EndedSuperseded {
		return markedOwner{name: name}, nil
	}
	if p.Ended != "" {
		return markedOwner{name: name, orphan: p.ID}, nil
	}
	snapshot, err := o.stacks.Load(ctx, p.ID)
	return markedOwner{name: name, snapshot: snapshot}, err
}

// supersede keeps a new Stack from adopting the orphan behind a claim, and with it the object.
func (o *ownership) supersede(ctx context.Context, claim otherClaim) error {
	if claim.orphan == "" {
		return nil
	}
	if ended, err := o.stacks.Supersede(ctx, claim.orphan); err != nil || ended {
		return err
	}
	return model.Errorf(model.StateError, model.ClassUser, "a new Stack has just adopted it with partition %s; orphan it there first", claim.orphan)
}
