package report

import (
	"fmt"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/snapshot"
)

// PrintMove shows what giving a node another id would change.
func PrintMove(out terminal.Screen, from, to string, move *plan.Move) error {
	var text strings.Builder
	text.WriteString("  " + out.Styled(terminal.Changed, "~ move "+safetext.Name(from)+" → "+safetext.Name(to)) + "\n")
	if len(move.Dependents) > 0 {
		fmt.Fprintf(&text, "%d dependent node(s) follow: %s\n", len(move.Dependents), safetext.Name(model.Listed(move.Dependents, ", ")))
	}
	if _, err := fmt.Fprint(out, text.String()); err != nil {
		return err
	}
	if move.LeftEnvironment != "" {
		out.Warning("the node is no longer recorded as part of the environment " + safetext.Name(move.LeftEnvironment) +
			"; apply the config that declares it next, or the deploy of an artifact for another environment plans to delete it")
	}
	if len(move.Stale) > 0 {
		out.Warning("the state alone does not show these dependents to be up to date, so the next plan will change them; " +
			"an alias in the config may avoid that: " + safetext.Name(model.Listed(move.Stale, ", ")))
	}
	return nil
}

// PrintRemoval shows the nodes that would be removed from the state.
func PrintRemoval(out terminal.Screen, ids []string) error {
	var text strings.Builder
	for _, id := range ids {
		text.WriteString("  " + out.Styled(terminal.Removed, "- forget "+safetext.Name(id)) + "\n")
	}
	text.WriteString(out.Wrap("what they stand for is not destroyed: nothing tracks it any more, and a config that declares it makes it again") + "\n")
	_, err := fmt.Fprint(out, text.String())
	return err
}

// PrintRestore shows what restoring a snapshot would change.
func PrintRestore(out terminal.Screen, restore *engine.StateRestore, current *state.Snapshot, file *snapshot.File) error {
	var text strings.Builder
	for _, id := range restore.Restored {
		text.WriteString("  " + out.Styled(terminal.Added, "+ restored "+safetext.Name(id)) + "\n")
	}
	for _, id := range restore.Forgotten {
		text.WriteString("  " + out.Styled(terminal.Removed, "- forgotten "+safetext.Name(id)) + "\n")
	}
	fmt.Fprintf(&text, "the state has %s, serial %d\nthe snapshot has %s, serial %d\n", SnapshotSize(current), current.Serial, SnapshotSize(file.Snapshot), file.Serial)
	if n := len(restore.Forgotten); n > 0 {
		fmt.Fprintf(&text, "%d node(s) will be forgotten: what they stand for is not destroyed, and nothing tracks it any more\n", n)
	}
	_, err := fmt.Fprint(out, text.String())
	return err
}

// SnapshotSize is StateSize for a snapshot.
func SnapshotSize(s *state.Snapshot) string { return StateSize(engine.CountState(s)) }

// StateSize says how many nodes and outputs there are.
func StateSize(n engine.StateCount) string {
	return fmt.Sprintf("%d node(s) and %d output(s)", n.Nodes, n.Outputs)
}
