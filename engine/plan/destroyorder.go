package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// EarlyDestroys returns, by node id, the changes whose recorded object is destroyed before anything
// is created (EX-42). These are the transitive dependents of destroy-first replaces that the run is
// certain to destroy too. A replaced node that is not itself such a dependent is omitted: it is
// destroyed just before it is recreated.
func (p *Plan) EarlyDestroys() map[string]*Change {
	var frontier []string
	for i := range p.Changes {
		c := &p.Changes[i]
		if c.Action == Replace && !c.CreateBeforeDestroy && len(c.priorRows()) > 0 {
			frontier = append(frontier, c.NodeID)
		}
	}
	early := map[string]*Change{}
	if len(frontier) == 0 {
		return early
	}
	dependents := map[string][]*Change{}
	for i := range p.Changes {
		c := &p.Changes[i]
		if !c.certainlyDestroys() && !p.losesUpstream(c) {
			continue
		}
		for _, up := range c.recordedEdges() {
			if up != strings.TrimSuffix(c.NodeID, PendingSuffix) {
				dependents[up] = append(dependents[up], c)
			}
		}
	}
	for len(frontier) > 0 {
		id := frontier[len(frontier)-1]
		frontier = frontier[:len(frontier)-1]
		for _, c := range dependents[id] {
			if early[c.NodeID] == nil {
				early[c.NodeID] = c
				frontier = append(frontier, strings.TrimSuffix(c.NodeID, PendingSuffix))
			}
		}
	}
	return early
}

// certainlyDestroys reports whether the change is a delete or an unconditional destroy-first replace.
func (c *Change) certainlyDestroys() bool {
	return c.Action == Delete || c.Action == Replace && !c.Conditional && !c.CreateBeforeDestroy
}

// losesUpstream reports whether c repeats an interrupted create that has an immutable reference to a
// node which is certainly replaced destroy-first. Had that create been confirmed, c would be a
// replace (DF-31). A data source leaves nothing to destroy.
func (p *Plan) losesUpstream(c *Change) bool {
	if c.Action != Create || c.Prior == nil || !c.Prior.Unconfirmed() || c.Prior.Kind == model.KindData || c.Protected() {
		return false
	}
	for _, field := range immutableFields(schemaOf(p.schemas, c.Prior.Type), slices.Collect(maps.Keys(c.Prior.Properties))) {
		for _, ref := range model.References(c.Prior.Properties[field]) {
			if up := p.change(ref.NodeID); up != nil && up.Action == Replace && up.certainlyDestroys() {
				return true
			}
		}
	}
	return false
}
