package main

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// stateUnlockCommand lists locks, and breaks those that are selected.
type stateUnlockCommand struct {
	*app

	state   stateFlags
	by      engine.HoldSelection
	confirm confirmFlags
}

func newStateUnlock(a *app) *cobra.Command {
	c := &stateUnlockCommand{app: a}
	cmd := &cobra.Command{
		Use:   "unlock [OPTIONS]",
		Short: "List the locks of the state, and break those of dead runs",
		Long: "List the locks of the state or, with a selector, break them. A run whose lock was broken writes nothing any more,\n" +
			"even if it lives; what it is doing at the moment is not undone.",
		Args: arguments(0),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, _ []string) error { return c.unlockState(cmd.Context()) },
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.StringArrayVar(&c.by.Nodes, "node", nil, "break the lock that covers the node `NODE_ID`; repeatable")
	flags.StringVar(&c.by.Owner, "owner", "", "break the lock of the run `OWNER`")
	flags.BoolVar(&c.by.All, "all", false, "break every lock of this state")
	c.state.register(cmd)
	c.confirm.register(cmd)
	return cmd
}

func (c *stateUnlockCommand) unlockState(ctx context.Context) error {
	ps, err := c.states.openState(ctx, &c.state, false)
	if err != nil {
		return err
	}
	defer ps.target.close()
	holds, err := ps.target.store.Holds(ctx, ps.target.Partition)
	if err != nil {
		return err
	}
	selected, err := engine.SelectHolds(holds, c.by)
	if err != nil {
		return err
	}
	if selected == nil {
		return printHolds(c.Console, ps, &c.state, holds)
	}
	if err := report.PrintLocks(c.Out, selected); err != nil {
		return err
	}
	fmt.Fprintln(c.Out, c.Out.Wrap("a run that still lives stops at its next write, and leaves what it did"))
	if err := c.confirm.ask(ctx, c.Console, fmt.Sprintf("Break %d lock(s)?", len(selected))); err != nil {
		return err
	}
	broken, err := engine.BreakHolds(ctx, ps.target.store, ps.target.Partition, selected)
	if err != nil {
		return err
	}
	return c.Out.Success("broke", fmt.Sprintf("%d lock(s)", broken))
}

// printHolds lists the locks and, for each owner, the command that breaks them.
func printHolds(con *terminal.Console, ps *projectState, stateOptions *stateFlags, holds []state.Hold) error {
	if len(holds) == 0 {
		_, err := fmt.Fprintln(con.Out, con.Out.Styled(terminal.Faint, "no lock is held"))
		return err
	}
	if err := report.PrintLocks(con.Out, holds); err != nil {
		return err
	}
	fmt.Fprintln(con.Out, "when that run is dead, break its lock with")
	var owners []string
	for _, h := range holds {
		owners = append(owners, h.Holder)
	}
	for _, owner := range distinct(owners) {
		if _, err := fmt.Fprintln(con.Out, "  "+unlockCommand(ps.project.Profile, stateOptions.path, owner)); err != nil {
			return err
		}
	}
	return nil
}

// unlockCommand returns the command line that breaks an owner's lock. It uses --all if the owner's
// name is not printable.
func unlockCommand(profile, path, owner string) string {
	words := []string{"atlantide"}
	if profile != "" {
		words = append(words, "-P", shellWord(profile))
	}
	words = append(words, "state", "unlock")
	if path != "" {
		words = append(words, "--state", shellWord(path))
	}
	if !safetext.IsPrintable(owner) {
		return strings.Join(append(words, "--all"), " ")
	}
	return strings.Join(append(words, "--owner", shellWord(owner)), " ")
}

var plainWord = regexp.MustCompile(`^[A-Za-z0-9_./:@%+,][A-Za-z0-9_./:@%+,-]*$`)

// shellWord quotes text as a single shell word, if necessary.
func shellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(safetext.Line(text), "'", `'\''`) + "'"
}
