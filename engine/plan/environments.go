package plan

import (
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// environments assigns nodes and outputs to environments, for a run that excludes some (GR-25).
type environments struct {
	of     map[string]string // node id or output key → environment
	spared map[string]bool   // no recorded environment, but found to belong to an excluded one
	asked  bool              // Input.LeftOut was called
}

// findEnvironments determines the environment of each node and output, from the config if it is
// declared and from the state otherwise. If the run would delete one that has no recorded
// environment, it calls in.LeftOut and spares everything that the excluded environments declare,
// including the contents of their stacks. matched holds the ids that in.Targets match, if there are
// targets.
func (s *selection) findEnvironments(in *Input, snapshot *state.Snapshot, matched []string) error {
	if len(s.excluded) == 0 {
		return nil
	}
	s.of, s.spared = map[string]string{}, map[string]bool{}
	here := &ir.Declared{Stacks: map[string]bool{}, Keys: map[string]bool{}}
	here.Add(in.Compilation)
	s.declared(in.Compilation)
	doubtful := s.recorded(here, snapshot)
	if len(in.Targets) > 0 {
		targets := set(matched)
		doubtful = slices.DeleteFunc(doubtful, func(id string) bool { return !targets[id] })
	}
	doubtful = append(doubtful, s.committed(here, snapshot)...)
	if len(doubtful) == 0 || in.LeftOut == nil {
		return nil
	}
	s.asked = true
	there, err := in.LeftOut()
	if err != nil {
		return err
	}
	for _, key := range doubtful {
		stack := model.StackOf(key)
		s.spared[key] = there.Keys[strings.TrimSuffix(key, PendingSuffix)] || there.Stacks[stack] && !here.Stacks[stack]
	}
	return nil
}

// declared notes the environments of the declared nodes and outputs.
func (s *selection) declared(c *ir.Compilation) {
	for i := range c.Document.Nodes {
		n := &c.Document.Nodes[i]
		s.of[n.ID] = environmentOf(n.Environment, n.ID)
	}
	for _, o := range c.Outputs {
		s.of[o.Key] = environmentOf(o.Environment, o.Key)
	}
}

// recorded notes the environments of undeclared rows. It returns the ids that the run would delete
// and that have no recorded environment.
func (s *selection) recorded(here *ir.Declared, snapshot *state.Snapshot) (doubtful []string) {
	note := func(key, id string, row *state.Row) {
		if here.Keys[id] {
			return
		}
		s.of[id] = environmentOf(row.Environment, id)
		if row.Environment == "" && !s.outside(id) {
			doubtful = append(doubtful, key)
		}
	}
	for id, entry := range snapshot.Pending {
		note(id+PendingSuffix, id, entry.Row)
	}
	for id, row := range snapshot.Rows {
		note(id, id, row)
	}
	return doubtful
}

// committed finds the undeclared outputs that belong to an excluded environment, judging by their
// source nodes or else by the rows left in their stack. It returns the keys of the other undeclared
// outputs.
func (s *selection) committed(here *ir.Declared, snapshot *state.Snapshot) (doubtful []string) {
	within := map[string]bool{} // stack → whether the run may act on anything in it
	for id := range snapshot.Rows {
		stack := model.StackOf(id)
		within[stack] = within[stack] || !s.outside(id)
	}
	for key, output := range snapshot.Outputs {
		stack := model.StackOf(key)
		if here.Keys[key] || s.outside(key) {
			continue
		}
		of := slices.IndexFunc(output.SourceNodes, func(id string) bool { return snapshot.Rows[id] != nil && s.outside(id) })
		may, found := within[stack]
		switch {
		case of >= 0:
			s.of[key] = s.of[output.SourceNodes[of]]
		case !here.Stacks[stack] && found && !may:
			s.spared[key] = true
		default:
			doubtful = append(doubtful, key)
		}
	}
	return doubtful
}

// outside reports whether a node or output belongs to an excluded environment. It returns false for
// one that belongs to no environment.
func (s *selection) outside(id string) bool {
	if len(s.excluded) == 0 {
		return false
	}
	if s.spared[id] {
		return true
	}
	id = strings.TrimSuffix(id, PendingSuffix)
	environment, known := s.of[id]
	if !known {
		environment = model.StackOf(id)
	}
	return slices.Contains(s.excluded, environment)
}

// recordedOf returns the ids of the rows and pending destroys in envs. It returns an error if one
// of the environments has none.
func recordedOf(envs []string, snapshot *state.Snapshot) (ids []string, err error) {
	if len(envs) == 0 {
		return nil, nil
	}
	found := map[string]bool{}
	note := func(key string, row *state.Row) {
		environment := environmentOf(row.Environment, row.ID)
		found[environment] = true
		if slices.Contains(envs, environment) {
			ids = append(ids, key)
		}
	}
	for id, row := range snapshot.Rows {
		note(id, row)
	}
	for id, entry := range snapshot.Pending {
		note(id+PendingSuffix, entry.Row)
	}
	for _, env := range envs {
		if !found[env] {
			known := slices.Sorted(maps.Keys(found))
			err := model.Errorf(model.TargetError, model.ClassUser,
				"nothing is recorded of the environment '%s'; there is something of %s", printable(env), joinNames(known))
			err.Hint = model.DidYouMean(env, known)
			return nil, err
		}
	}
	slices.Sort(ids)
	return ids, nil
}
