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

	state   stateFlags
	backup  bool
	confirm confirmFlags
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
	c.state.registerLocking(cmd)
	registerNegatable(cmd, &c.backup, "backup", "keep the state in a snapshot first", "keep no snapshot")
	c.confirm.register(cmd)
	return cmd
}

func (c *stateMvCommand) moveState(ctx context.Context, from, to string) error {
	ps, err := c.states.openState(ctx, &c.state, false)
	if err != nil {
		return err
	}
	defer ps.target.close()
	session, err := newSecretSession(ps.project, ps.target.database)
	if err != nil {
		return err
	}
	request := engine.MoveRequest{Place: ps.target.WithSecrets(session), From: from, To: to}
	if request.Preview, err = ps.target.Load(ctx); err != nil {
		return err
	}
	move, err := engine.PreviewMove(ctx, request)
	if err != nil {
		return err
	}
	if err := report.PrintMove(c.Out, from, to, move); err != nil {
		return err
	}
	if err := c.confirm.ask(ctx, c.Console, "Move the node?"); err != nil {
		return err
	}
	e, err := ps.engine(c.runs)
	if err != nil {
		return err
	}
	err = withBackup(c.Out, c.backup, func(keep engine.BackupFunc) error {
		request.Keep = keep
		return e.MoveState(ctx, request)
	})
	if err != nil {
		return err
	}
	return c.Out.Success("moved", "1 node; declare it as "+safetext.Name(to)+" before the next apply")
}
