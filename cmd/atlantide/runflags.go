package main

import (
	"context"
	"errors"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// runFlags are the flags of every command that runs a plan.
type runFlags struct {
	confirmFlags

	expect      string
	parallelism string
	limit       int // parallelism, parsed by check; 0 if not given
}

func (f *runFlags) register(cmd *cobra.Command) {
	f.confirmFlags.register(cmd)
	flags := cmd.Flags()
	flags.Var(nonEmptyValue{&f.expect}, "expect", "run only the plan of this `DIGEST`, as it is printed above the question, here or elsewhere")
	f.registerParallelism(cmd)
}

func (f *runFlags) registerParallelism(cmd *cobra.Command) {
	cmd.Flags().VarP(nonEmptyValue{&f.parallelism}, "parallelism", "p", "at most `N` provider operations at once (default parallelism of "+project.FileName+", else 4 a processor, at most 32)")
}

func (f *runFlags) check() error {
	if f.parallelism == "" {
		return nil
	}
	n, err := strconv.Atoi(f.parallelism)
	if err != nil || n < 1 || n > project.MaxParallelism {
		return model.Errorf(model.AtlantideError, model.ClassUser, "--parallelism must be from 1 to %d, not '%s'", project.MaxParallelism, sourcetree.Shown(f.parallelism))
	}
	f.limit = n
	return nil
}

// explainPlanDrift adds a hint if the plan changed between the confirmation and the lock. With
// --expect the error needs none.
func (f *runFlags) explainPlanDrift(err error) error {
	e, ok := errors.AsType[*model.Error](err)
	if !ok || e.Kind != model.PlanDriftError || f.expect != "" {
		return err
	}
	hinted := *e
	hinted.Hint = "the state was written since the plan was shown, perhaps by a run that is still at work: `atlantide state unlock` lists who holds the lock"
	return &hinted
}

// confirmFlags holds --confirm, for commands that ask before they change something.
type confirmFlags struct{ yes bool }

func (f *confirmFlags) register(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&f.yes, "confirm", "y", false, "do not ask")
}

// canAsk returns an error if a confirmation is needed and nobody can be asked (cli.md 7).
func (f *confirmFlags) canAsk(con *terminal.Console, asJSON bool) error {
	if f.yes {
		return nil
	}
	switch {
	case asJSON:
		return model.Errorf(model.AtlantideError, model.ClassUser, "--json leaves nobody to ask, and nothing was done; give --confirm/-y")
	case !con.Interactive():
		return model.Errorf(model.AtlantideError, model.ClassUser, "standard input is no terminal to ask on, and nothing was done; give --confirm/-y")
	}
	return nil
}

// ask returns nil if the user agrees, or has agreed with --confirm.
func (f *confirmFlags) ask(ctx context.Context, con *terminal.Console, question string) error {
	if err := f.canAsk(con, false); err != nil || f.yes {
		return err
	}
	return con.Confirm(ctx, question)
}
