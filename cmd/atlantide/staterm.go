package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
)

// stateRmCommand removes nodes from the state without destroying their resources.
type stateRmCommand struct {
	*app

	state         stateFlags
	force, backup bool
	confirm       confirmFlags
}

func newStateRm(a *app) *cobra.Command {
	c := &stateRmCommand{app: a, backup: true}
	cmd := &cobra.Command{
		Use:   "rm [OPTIONS] NODE_ID...",
		Short: "Forget nodes; what they stand for lives on",
		Long: "Forget nodes. What they stand for is not destroyed: nothing tracks it any more, and a config that declares it makes\n" +
			"it again. The whole state is kept in a snapshot first, in the working directory.",
		Args: atLeastOne("NODE_ID"),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.removeState(cmd.Context(), args) },
	}
	cmd.Flags().SortFlags = false
	c.state.registerLocking(cmd)
	cmd.Flags().BoolVar(&c.force, "force", false, "forget also nodes that prevent_destroy guards")
	registerNegatable(cmd, &c.backup, "backup", "keep the state in a snapshot first", "keep no snapshot")
	c.confirm.register(cmd)
	return cmd
}

func (c *stateRmCommand) removeState(ctx context.Context, ids []string) error {
	ps, err := c.states.openState(ctx, &c.state, false)
	if err != nil {
		return err
	}
	defer ps.target.close()
	e, err := ps.engine(c.runs)
	if err != nil {
		return err
	}
	current, err := ps.target.Load(ctx)
	if err != nil {
		return err
	}
	rows, err := engine.RemovableState(current, ids, c.force)
	if err != nil {
		return err
	}
	if err := report.PrintRemoval(c.Out, distinct(ids)); err != nil {
		return err
	}
	if err := c.confirm.ask(ctx, c.Console, fmt.Sprintf("Forget %d node(s)?", len(rows))); err != nil {
		return err
	}
	err = withBackup(c.Out, c.backup, func(keep engine.BackupFunc) error {
		return e.RemoveState(ctx, ps.target.Place, current, ids, c.force, keep)
	})
	if err != nil {
		return err
	}
	return c.Out.Success("forgot", fmt.Sprintf("%d node(s); what they stand for lives on", len(rows)))
}

// distinct removes duplicates and keeps the order.
func distinct(texts []string) []string {
	var out []string
	seen := map[string]bool{}
	for _, text := range texts {
		if !seen[text] {
			seen[text] = true
			out = append(out, text)
		}
	}
	return out
}
