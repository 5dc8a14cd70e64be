package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/engine"
)

func newState(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "state COMMAND",
		Short: "Look at what is recorded, keep it, move it, and mend it",
		Long: "Look at what the state records, keep it, move it, and mend it. None of these commands evaluates a config, calls\n" +
			"a provider or touches a resource.",
	}
	makeGroup(cmd)
	cmd.AddCommand(newStateList(a), newStateShow(a), newStateCheck(a), newStateBackup(a), newStateRestore(a), newStateRm(a),
		newStateMv(a), newStateMigrate(a), newStateUnlock(a), newStateCompact(a), newStateFsck(a))
	return cmd
}

// projectState is a project and its opened state, as the state commands use them.
type projectState struct {
	project *project.Project
	target  *target
}

// openState opens the state for a state command and, unless asJSON, prints its label (cli.md 12).
func (o *stateOpener) openState(ctx context.Context, flags *stateFlags, asJSON bool) (*projectState, error) {
	p, err := o.projects.project()
	if err != nil {
		return nil, err
	}
	at, err := o.uncheckedTarget(ctx, p, flags, o.Messages(asJSON))
	if err != nil {
		return nil, err
	}
	err = at.choosePartition(ctx, flags.stack)
	if !asJSON {
		at.printBanner(o.Out)
	}
	if err != nil {
		at.close()
		return nil, err
	}
	return &projectState{project: p, target: at}, nil
}

// engine returns an engine for state administration. It is not used to evaluate configs.
func (ps *projectState) engine(runs *runMonitor) (*engine.Engine, error) {
	return runs.stateEngine(ps.project, ps.target.settings)
}
