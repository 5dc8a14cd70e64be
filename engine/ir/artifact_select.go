package ir

import (
	"errors"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// ErrEnvironments is in the chain of an error about the environments that were selected from an artifact.
var ErrEnvironments = errors.New("cannot select these environments")

// Select returns the part of the artifact that belongs to the given environments or to none (GR-25). They must be among
// those that it was built with, and at least one. Outputs that read an excluded node are excluded too.
func (a *Artifact) Select(envs []string) (*Artifact, error) {
	for _, env := range envs {
		if !slices.Contains(a.EnvsSelected, env) {
			return nil, malformed("%w: the artifact was built with [%s], not with '%s'; select among those, or build it again",
				ErrEnvironments, model.Listed(a.EnvsSelected, ", "), env)
		}
	}
	if err := a.checkUnassigned(envs); err != nil {
		return nil, err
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

// maxUnassignedChecks limits the pairs of node and excluded environment, and so the time that a hostile file can take.
const maxUnassignedChecks = 250_000

// checkUnassigned refuses a selection that would keep an excluded environment's copy of a resource. The file does not
// record that a node without an environment was declared in the loop over environments. The sign of it is a second such
// node whose id differs only by the environment's name.
func (a *Artifact) checkUnassigned(envs []string) error {
	ids := a.Document.Unassigned()
	if len(ids)*(len(a.EnvsSelected)-len(envs)) > maxUnassignedChecks {
		return malformed("%w: %d resources belong to no environment, too many to check; for each, %s", ErrEnvironments, len(ids), AdviceAssignEnvironment)
	}
	for _, excluded := range a.EnvsSelected {
		if slices.Contains(envs, excluded) {
			continue
		}
		for _, id := range ids {
			before, after, named := strings.Cut(id, excluded)
			if !named {
				continue
			}
			// A later match may be chance, as in "logs-prod:local.File:products".
			for _, twin := range []string{before + envs[0] + after, strings.ReplaceAll(id, excluded, envs[0])} {
				if _, found := slices.BinarySearch(ids, twin); found {
					return malformed("%w: %s is named after '%s' but belongs to no environment, so '%s' would deploy it too; %s",
						ErrEnvironments, id, excluded, envs[0], AdviceAssignEnvironment)
				}
			}
		}
	}
	return nil
}

// AdviceAssignEnvironment says how to correct a config whose artifact cannot be split by environment.
const AdviceAssignEnvironment = "open its stack with config=env and build again, or build one artifact per environment"

// Unassigned returns the sorted ids of the nodes that belong to no environment.
func (d *Document) Unassigned() []string {
	var ids []string
	for i := range d.Nodes {
		if n := &d.Nodes[i]; n.Environment == "" {
			ids = append(ids, n.ID)
		}
	}
	slices.Sort(ids)
	return ids
}
