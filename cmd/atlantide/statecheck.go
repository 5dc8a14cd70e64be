package main

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func newStateCheck(a *app) *cobra.Command {
	var probe bool
	cmd := &cobra.Command{
		Use:   "check [OPTIONS]",
		Short: "Check that the state and the secrets can be used",
		Long:  "Check that the state and the secrets can be used, everything whatever the rest says. Nothing is written but by a\nprobe. Exits with 1 when a check failed.",
		Args:  arguments(0),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, _ []string) error { return checkState(cmd.Context(), a, probe) },
	}
	cmd.Flags().SortFlags = false
	registerNegatable(cmd, &probe, "probe", "also write a scratch object to the store, where one says more than a look", "write nothing; this is the default")
	return cmd
}

func checkState(ctx context.Context, a *app, probe bool) error {
	p, err := a.projects.project()
	if err != nil {
		return err
	}
	// openState would fail on an unreadable store, which here is a result to report.
	at, err := a.states.uncheckedTarget(ctx, p, &stateFlags{}, a.Out)
	if err != nil {
		return err
	}
	at.printBanner(a.Out)
	ps := &projectState{project: p, target: at}
	defer ps.target.close()
	var extra []state.Check
	if probe {
		extra = append(extra, state.Check{Name: "conditional writes", Status: state.CheckSkip, Detail: "not applicable: the lock is a row of the database"})
	}
	extra = append(extra, ps.checkKey(ctx)...)
	checks, ok := engine.CheckState(ctx, ps.target.store, append(extra, ps.checkSecrets(ctx))...)
	err = report.PrintChecks(a.Out, checks)
	if err == nil && !ok {
		err = silentError(exitError)
	}
	return err
}

// checkKey checks that the install key matches the state. It returns no result if the state needs no
// key or cannot be read.
func (ps *projectState) checkKey(ctx context.Context) []state.Check {
	snapshot, err := ps.target.Load(ctx)
	if err != nil || !needsInstallKey(snapshot) {
		return nil
	}
	session, err := newSecretSession(ps.project, ps.target.database)
	if err != nil {
		return nil // checkSecrets reports this
	}
	c := state.Check{Name: "install key", Status: state.CheckOK, Detail: "the state holds what only it opens"}
	err = requireInstallKey(session, snapshot)
	if err == nil {
		err = verifyInstallKey(session, snapshot)
	}
	if err != nil {
		c.Status, c.Detail = state.CheckFail, "the state holds what only it opens: "+err.Error()
	}
	return []state.Check{c}
}

// checkSecrets checks the default secret provider. Invalid settings count as a failed check (RF-27).
func (ps *projectState) checkSecrets(ctx context.Context) state.Check {
	session, err := newSecretSession(ps.project, ps.target.database)
	if err != nil {
		c := state.Check{Name: "secrets", Status: state.CheckFail, Detail: err.Error()}
		if settings, err := ps.project.Secrets(ps.target.database, os.Getenv); err == nil && settings.Provider != "" {
			c.Name += ": " + settings.Provider
		}
		return c
	}
	c := session.Check(ctx)
	return state.Check{Name: c.Name, Status: c.Status, Detail: c.Detail}
}
