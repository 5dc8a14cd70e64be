package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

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
	ps, err := a.states.openState(ctx, &stateFlags{}, false)
	if err != nil {
		return err
	}
	defer ps.target.close()
	return refuseNoJournal(ps.target.Label, what)
}

// refuseNoJournal returns the error for a journal command on a store without a journal (RF-29, RF-30).
func refuseNoJournal(label, what string) error {
	return model.Errorf(model.StateError, model.ClassUser, "%s has no journal, so there is nothing to %s; only a state in s3 has one", label, what)
}
