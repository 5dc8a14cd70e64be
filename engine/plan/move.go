package plan

import (
	"cmp"
	"maps"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Move changes the id of a recorded node, as an alias does, but needs no config.
type Move struct {
	// Batch records the move in one write. The caller sets the epoch and time of the rows.
	Batch state.Batch
	// Dependents are the other nodes whose rows change, sorted.
	Dependents []string
	// Stale lists, sorted, the dependents whose hash could not be recomputed, usually because they
	// were already out of date. The next plan treats them as changed.
	Stale []string
	// LeftEnvironment is the node's former environment, set if the node has none in its new stack.
	LeftEnvironment string
}

// NewMove computes the move of a node and of its pending destroy, if any. Sealed values are bound
// to the row's uid and need no change.
//
// It returns a StateError of class user if from is not recorded, or if to is malformed, taken or of
// another type. It returns a SecretsError if a secret whose digest may depend on the id does not
// resolve.
func NewMove(snapshot *state.Snapshot, from, to string, secrets Secrets) (*Move, error) {
	if err := checkMove(snapshot, from, to); err != nil {
		return nil, err
	}
	m := newMigration(snapshot, &Moves{From: map[string]string{from: to}})
	move := &Move{Stale: m.rehashRecorded(func(string) bool { return true })}
	unresolved, err := m.redigest(secrets)
	if err != nil {
		return nil, err
	}
	if len(unresolved) > 0 {
		field := slices.Min(slices.Collect(maps.Keys(unresolved)))
		class := model.ClassUser
		if model.ClassOf(unresolved[field]) == model.ClassTransient {
			class = model.ClassTransient
		}
		return nil, model.Errorf(model.SecretsError, class,
			"%+.200q: %w; provide it, or the next plan could take the move for a rotation", field, unresolved[field])
	}
	if stack := model.StackOf(to); stack != model.StackOf(from) {
		environment := stackEnvironment(snapshot, stack)
		for _, row := range halvesOf(m.after, to) {
			if environment == "" {
				move.LeftEnvironment = row.Environment
			}
			row.Environment = environment
		}
	}
	move.Batch = m.batch()
	for _, row := range move.Batch.PutRows {
		if row.ID != to {
			move.Dependents = append(move.Dependents, row.ID)
		}
	}
	return move, nil
}

func checkMove(s *state.Snapshot, from, to string) error {
	refuse := func(format string, args ...any) *model.Error {
		return model.Errorf(model.StateError, model.ClassUser, format, args...)
	}
	switch {
	case len(halvesOf(s, from)) == 0:
		err := refuse("the state has no node %+.200q", from)
		err.Hint = cmp.Or(model.DidYouMean(from, slices.Sorted(maps.Keys(s.Rows))), "`atlantide state list` shows what it has")
		return err
	case !ir.ValidID(to, model.TypeOf(to)):
		return refuse("%+.200q is not a node id; write STACK:TYPE:NAME, with names of letters, digits, '_' and '-' that begin with a letter", to)
	case model.TypeOf(to) != model.TypeOf(from):
		return refuse("%+.200q cannot become a %+.80q; a move changes stack and name only", from, model.TypeOf(to))
	case len(halvesOf(s, to)) > 0:
		return refuse("the state already has %+.200q; choose another id, or move that node away first", to)
	case boundToID(s, from):
		return refuse("the create of %+.200q was never confirmed, and what it may have made is found by that id only; apply or destroy it first", from)
	case dependsOn(s, from, to, map[string]bool{}):
		return refuse("%+.200q is recorded to depend on %+.200q and would depend on itself; choose another id", from, to)
	}
	return nil
}

// boundToID reports whether a rename could lose an object: in a cloud account, what an unconfirmed
// create made is recognised by a tag with the node id (providers.md 1.7).
func boundToID(s *state.Snapshot, id string) bool {
	return slices.ContainsFunc(halvesOf(s, id), func(row *state.Row) bool { return row.Account != "" && row.Unconfirmed() })
}

// halvesOf returns the row and the old half of a node, if they exist.
func halvesOf(s *state.Snapshot, id string) (rows []*state.Row) {
	if row := s.Rows[id]; row != nil {
		rows = append(rows, row)
	}
	if entry := s.Pending[id]; entry != nil {
		rows = append(rows, entry.Row)
	}
	return rows
}

// dependsOn reports whether recorded edges lead from id to upstream, which may have no row.
func dependsOn(s *state.Snapshot, id, upstream string, seen map[string]bool) bool {
	row := s.Rows[id]
	if row == nil || seen[id] {
		return false
	}
	seen[id] = true
	return slices.ContainsFunc(slices.Concat(row.Dependencies, row.DependsOn), func(up string) bool {
		return up == upstream || dependsOn(s, up, upstream, seen)
	})
}

// stackEnvironment returns the environment that all rows of a stack share, or "". A wrong guess
// would let a run of that environment delete the node, whereas "" makes the run consult the config
// (GR-25).
func stackEnvironment(s *state.Snapshot, stack string) string {
	var found []string
	for id, row := range s.Rows {
		if model.StackOf(id) == stack && !slices.Contains(found, row.Environment) {
			found = append(found, row.Environment)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}
