package resource

import (
	"crypto/sha256"
	"fmt"
	"regexp"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	provider "github.com/atlantide-org/atlantide-operator/providers/aws"
)

// Mark says who owns an object: the values of its two ownership tags (D6). The zero value is an
// object without them.
type Mark struct{ Owner, Node string }

// Mark returns the mark of this node's objects.
func (c *Call) Mark() Mark { return Mark{tagValue(c.Owner.String()), tagValue(c.Node.ID)} }

// Mark returns the mark among the tags.
func (t Tags) Mark() Mark { return Mark{t[provider.OwnerTag], t[provider.NodeTag]} }

// Observe adds the mark to what a read reports.
func (m Mark) Observe(observed model.Observed) model.Observed {
	if m.Owner != "" {
		observed[model.ObservedOwner], observed[model.ObservedNode] = m.Owner, m.Node
	}
	return observed
}

var portableTagValue = regexp.MustCompile(`^[A-Za-z0-9+=._:/@-]*$`)

// tagValue returns the text, or its digest if some service would not take it as a tag.
func tagValue(text string) string {
	if len(text) <= provider.MaxTagValue && portableTagValue.MatchString(text) {
		return text
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(text)))
}

// CheckMark implements Object.CheckOwner for an object with tags. One that was imported and has
// not been updated since may have no mark, or that of its former owner.
func (c *Call) CheckMark(live Mark) error {
	switch {
	case live == c.Mark(), c.Confirmed() && (live.Owner == "" || live.Owner == c.Recorded(model.FormerOwnerOutput)):
		return nil
	case live.Owner == "":
		return c.foreign()
	case live.Owner == c.Mark().Owner:
		return Faultf(model.FaultAlreadyExists, "%s already exists and was created for the node %s; if that node was renamed, give the new one an alias",
			c.name(), safetext.Short(live.Node, provider.MaxTagValue))
	}
	return Faultf(model.FaultAlreadyExists, "%s already exists and belongs to %s", c.name(), safetext.Short(live.Owner, provider.MaxTagValue))
}

// CheckWritable refuses the update or delete of an object that has another owner's mark: the
// recorded one is gone and its name was taken, or it was imported elsewhere. The node tag is not
// compared, because a renamed node's object keeps the old one until its next update.
func (c *Call) CheckWritable(live Tags) error {
	owner := live.Mark().Owner
	if !c.isOtherOwner(owner) {
		return nil
	}
	return Faultf(model.FaultConflict, "%s now belongs to %s and was left alone; forget it with `atlantide refresh --write --prune`, "+
		"or take it over with `atlantide import --force` (for a Stack, both with --stack)", c.name(), safetext.Short(owner, provider.MaxTagValue))
}

func (c *Call) isOtherOwner(owner string) bool {
	return owner != "" && owner != c.Mark().Owner && owner != c.Recorded(model.FormerOwnerOutput)
}

// CheckAttempt implements Object.CheckOwner for an object without tags. It is the node's if the
// row was confirmed, or if an earlier try may have created it and matches reports that it looks
// as the inputs of that try, or of this one, would have left it.
func (c *Call) CheckAttempt(matches func(inputs map[string]any) bool) error {
	if c.Confirmed() || c.MayHaveCreated() && (matches(c.Inputs) || c.Prior != nil && matches(c.Prior.Inputs)) {
		return nil
	}
	return c.foreign()
}

// Confirmed reports whether the node has a row whose object was created or imported.
func (c *Call) Confirmed() bool { return c.Prior != nil && !c.Prior.Unconfirmed }

// Unconfirmed reports whether the node has a write-ahead row of an earlier create.
func (c *Call) Unconfirmed() bool { return c.Prior != nil && c.Prior.Unconfirmed }

// MayHaveCreated reports whether a create request of this attempt may have lost its response.
func (c *Call) MayHaveCreated() bool { return c.wasAbsent || c.Unconfirmed() }

func (c *Call) foreign() error {
	return Faultf(model.FaultAlreadyExists, "%s already exists and was not created for this node", c.name())
}
