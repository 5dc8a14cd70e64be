package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// stateMvCommand gives a node another id.
type stateMvCommand struct {
	*app

	place   stateFlags
	backup  bool
	consent confirmFlags
}

func newStateMv(a *app) *cobra.Command {
	c := &stateMvCommand{app: a, backup: true}
	cmd := &cobra.Command{
		Use:   "mv [OPTIONS] FROM TO",
		Short: "Give a node another id; its resource stays as it is",
		Long: "Give a recorded node another name or stack, as an alias in the config would. Its resource is not touched, and what\n" +
			"refers to it follows. The whole state is kept in a snapshot first, in the working directory.",
		Args: arguments(2, "FROM", "TO"),

		ValidArgsFunction:     cobra.NoFileCompletions,
		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.moveState(cmd.Context(), args[0], args[1]) },
	}
	cmd.Flags().SortFlags = false
	c.place.registerLocking(cmd)
	onOff(cmd, &c.backup, "backup", "keep the state in a snapshot first", "keep no snapshot")
	c.consent.register(cmd)
	return cmd
}

func (c *stateMvCommand) moveState(ctx context.Context, from, to string) error {
	d, err := c.states.openState(ctx, &c.place, false)
	if err != nil {
		return err
	}
	defer d.at.close()
	known, err := session(d.project, d.at.given)
	if err != nil {
		return err
	}
	request := engine.MoveRequest{Place: d.at.WithSecrets(known), From: from, To: to}
	if request.Preview, err = d.at.Load(ctx); err != nil {
		return err
	}
	move, err := engine.PreviewMove(ctx, request)
	if err != nil {
		return err
	}
	if err := report.PrintMove(c.Out, from, to, move); err != nil {
		return err
	}
	if err := c.consent.ask(ctx, c.Console, "Move the node?"); err != nil {
		return err
	}
	e, err := d.engine(c.runs)
	if err != nil {
		return err
	}
	err = withBackup(c.Out, c.backup, func(keep engine.KeepSnapshot) error {
		request.Keep = keep
		return e.MoveState(ctx, request)
	})
	if err != nil {
		return err
	}
	return c.Out.Success("moved", "1 node; declare it as "+safetext.Name(to)+" before the next apply")
}
