package main

import (
	"context"
	"fmt"
	"os"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func newState(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "state COMMAND",
		Short: "Look at what is recorded, keep it, move it, and mend it",
		Long: "Look at what the state records, keep it, move it, and mend it. None of these commands evaluates a config, calls\n" +
			"a provider or touches a resource.",
	}
	onlyGroups(cmd)
	cmd.AddCommand(newStateList(a), newStateShow(a), newStateCheck(a), newStateBackup(a), newStateRestore(a), newStateRm(a),
		newStateMv(a), newStateMigrate(a), newStateUnlock(a), newStateCompact(a), newStateFsck(a))
	return cmd
}

// stateDesk is what a state command works with.
type stateDesk struct {
	project *project.Project
	at      *target
}

// openState opens the state that a command is about, and names it unless the result is
// JSON (cli.md 12).
func (o *stateOpener) openState(ctx context.Context, flags *stateFlags, asJSON bool) (*stateDesk, error) {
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
		at.banner(o.Out)
	}
	if err != nil {
		at.close()
		return nil, err
	}
	return &stateDesk{project: p, at: at}, nil
}

// engine is one for work on a state alone: no config is read with it.
func (d *stateDesk) engine(runs *runMonitor) (*engine.Engine, error) {
	return runs.stateEngine(d.project, d.at.settings)
}

// negated is the flag that takes back what another one says; the last one counts.
type negated struct{ flag *bool }

func (n negated) String() string { return strconv.FormatBool(n.flag == nil || !*n.flag) }
func (n negated) Type() string   { return "bool" }
func (n negated) Set(text string) error {
	off, err := strconv.ParseBool(text)
	if err == nil {
		*n.flag = !off
	}
	return err
}

// onOff registers a flag and the one that takes it back.
func onOff(cmd *cobra.Command, flag *bool, name, on, off string) {
	flags := cmd.Flags()
	flags.BoolVar(flag, name, *flag, on)
	flags.Var(negated{flag}, "no-"+name, off)
	flags.Lookup("no-" + name).NoOptDefVal = "true"
}

// atLeastOne checks that an argument is there which may be repeated.
func atLeastOne(name string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return &usageError{cmd, fmt.Errorf("%s is missing", name)}
		}
		return nil
	}
}

// refuseNoJournal ends what only a state with a journal can do (RF-29, RF-30).
func refuseNoJournal(label, what string) error {
	return model.Errorf(model.StateError, model.ClassUser, "%s has no journal, so there is nothing to %s; only a state in s3 has one", label, what)
}

// newStateCompact and newStateFsck are for stores that have a journal.
func newStateCompact(a *app) *cobra.Command {
	return &cobra.Command{
		Use:   "compact [OPTIONS]",
		Short: "Fold the journal of a state in s3; other states have none",
		Args:  arguments(0),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, _ []string) error { return withoutJournal(cmd.Context(), a, "compact") },
	}
}

func newStateFsck(a *app) *cobra.Command {
	confirm := &confirmFlags{}
	cmd := &cobra.Command{
		Use:   "fsck [OPTIONS]",
		Short: "Check the journal of a state in s3; other states have none",
		Args:  arguments(0),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, _ []string) error { return withoutJournal(cmd.Context(), a, "check") },
	}
	cmd.Flags().Bool("rebuild-heads", false, "rebuild the heads that were lost")
	confirm.register(cmd)
	return cmd
}

func withoutJournal(ctx context.Context, a *app, what string) error {
	d, err := a.states.openState(ctx, &stateFlags{}, false)
	if err != nil {
		return err
	}
	defer d.at.close()
	return refuseNoJournal(d.at.Label, what)
}

// isFile reports whether there is something that can be read as a file.
func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
