package ir

import (
	"errors"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// ErrEnvironments is in the chain of an error about the environments that were selected from an artifact.
var ErrEnvironments = errors.New("cannot select these environments")

// Select returns the part of the artifact that belongs to the given environments or to none (GR-25). They must be among
// those that it was built with. Outputs that read an excluded node are excluded too.
func (a *Artifact) Select(envs []string) (*Artifact, error) {
	for _, env := range envs {
		if !slices.Contains(a.EnvsSelected, env) {
			return nil, malformed("%w: the artifact was built with [%s], not with '%s'; select among those, or build it again",
				ErrEnvironments, model.Listed(a.EnvsSelected, ", "), env)
		}
	}
	excludes := func(env string) bool { return env != "" && !slices.Contains(envs, env) }
	part, excluded := *a, map[string]bool{}
	part.Document, part.EnvsSelected = &Document{}, slices.Compact(slices.Sorted(slices.Values(envs)))
	for i := range a.Document.Nodes {
		if n := &a.Document.Nodes[i]; excludes(n.Environment) {
			excluded[n.ID] = true
		} else {
			part.Document.Nodes = append(part.Document.Nodes, *n)
		}
	}
	for i := range part.Document.Nodes {
		n := &part.Document.Nodes[i]
		if at := slices.IndexFunc(n.edges(), func(id string) bool { return excluded[id] }); at >= 0 {
			return nil, malformed("%w: %s depends on %s; select its environment too", ErrEnvironments, n.ID, n.edges()[at])
		}
	}
	part.Outputs = slices.DeleteFunc(slices.Clone(a.Outputs), func(o Output) bool {
		return excludes(o.Environment) || slices.ContainsFunc(model.References(o.Value), func(r model.Reference) bool { return excluded[r.NodeID] })
	})
	part.Pins = part.Document.pinned()
	var err error
	part.Hash, err = part.Document.Hash()
	return &part, err
}
