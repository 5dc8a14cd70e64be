package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
)

func newStateList(a *app) *cobra.Command {
	stateOptions, format := &stateFlags{}, &formatFlags{}
	cmd := &cobra.Command{
		Use:   "list [OPTIONS]",
		Short: "List what is recorded",
		Long:  "List the nodes that the state records. One that the next plan cannot take for unchanged is DRIFTED.",
		Args:  arguments(0),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return listState(cmd.Context(), a, stateOptions, format.json)
		},
	}
	cmd.Flags().SortFlags = false
	stateOptions.register(cmd)
	stateOptions.registerStack(cmd)
	format.registerJSON(cmd)
	return cmd
}

func listState(ctx context.Context, a *app, stateOptions *stateFlags, asJSON bool) error {
	ps, err := a.states.openState(ctx, stateOptions, asJSON)
	if err != nil {
		return err
	}
	defer ps.target.close()
	snapshot, err := ps.target.Load(ctx)
	if err != nil {
		return err
	}
	list := engine.ListState(snapshot)
	if asJSON {
		return report.PrintNodesJSON(a.Out, list, ps.target.Label)
	}
	return report.PrintNodes(a.Out, list)
}
