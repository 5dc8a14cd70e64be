package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/state/snapshot"
)

// stateRestoreCommand replaces the state with a snapshot.
type stateRestoreCommand struct {
	*app

	state   stateFlags
	force   bool
	confirm confirmFlags
}

func newStateRestore(a *app) *cobra.Command {
	c := &stateRestoreCommand{app: a}
	cmd := &cobra.Command{
		Use:   "restore [OPTIONS] PATH",
		Short: "Make the state what a snapshot says",
		Long: "Make the state what a snapshot says, nodes and outputs, in one write. No resource is touched: what the snapshot\n" +
			"does not have is forgotten, not destroyed. A state that was written since the snapshot is refused without --force.",
		Args: arguments(1, "PATH"),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.restoreState(cmd.Context(), args) },
	}
	cmd.Flags().SortFlags = false
	c.state.registerLocking(cmd)
	cmd.Flags().BoolVar(&c.force, "force", false, "restore also over a state that was written since")
	c.confirm.register(cmd)
	return cmd
}

func (c *stateRestoreCommand) restoreState(ctx context.Context, args []string) error {
	path, err := snapshotPath(args)
	if err != nil {
		return err
	}
	ps, err := c.states.openState(ctx, &c.state, false)
	if err != nil {
		return err
	}
	defer ps.target.close()
	if err := ps.project.CheckNoEscape(model.StateError, "the snapshot", path); err != nil {
		return err
	}
	file, err := snapshot.Read(path)
	if err != nil {
		return err
	}
	e, err := ps.engine(c.runs)
	if err != nil {
		return err
	}
	current, err := ps.target.Load(ctx)
	if err != nil {
		return err
	}
	if err := ps.convertLegacySecrets(ctx, file); err != nil {
		return err
	}
	restore, err := e.PreviewRestore(current, file.Snapshot, c.force)
	if err != nil {
		return err
	}
	if err := report.PrintRestore(c.Out, restore, current, file); err != nil {
		return err
	}
	if err := c.confirm.ask(ctx, c.Console, "Restore this snapshot?"); err != nil {
		return err
	}
	if err := e.RestoreState(ctx, ps.target.Place, restore); err != nil {
		return err
	}
	return c.Out.Success("restored", report.SnapshotSize(file.Snapshot)+" of "+safetext.Name(path)+"; no resource was touched")
}

// convertLegacySecrets converts the secrets in a snapshot of release 0.3 to the current format (ST-22).
func (ps *projectState) convertLegacySecrets(ctx context.Context, file *snapshot.File) error {
	if file.Version != 1 {
		return nil
	}
	return legacySecretsConverter(ps.project, ps.target.database)(ctx, file.Snapshot)
}
