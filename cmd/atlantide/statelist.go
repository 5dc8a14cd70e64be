package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
)

func newStateList(a *app) *cobra.Command {
	place, format := &stateFlags{}, &formatFlags{}
	cmd := &cobra.Command{
		Use:   "list [OPTIONS]",
		Short: "List what is recorded",
		Long:  "List the nodes that the state records. One that the next plan cannot take for unchanged is DRIFTED.",
		Args:  arguments(0),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, _ []string) error { return listState(cmd.Context(), a, place, format.json) },
	}
	cmd.Flags().SortFlags = false
	place.register(cmd)
	place.registerStack(cmd)
	format.registerJSON(cmd)
	return cmd
}

func listState(ctx context.Context, a *app, place *stateFlags, asJSON bool) error {
	d, err := a.states.openState(ctx, place, asJSON)
	if err != nil {
		return err
	}
	defer d.at.close()
	snapshot, err := d.at.Load(ctx)
	if err != nil {
		return err
	}
	list := engine.ListState(snapshot)
	if asJSON {
		return report.PrintNodesJSON(a.Out, list, d.at.Label)
	}
	return report.PrintNodes(a.Out, list)
}
