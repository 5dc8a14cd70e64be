package main

import (
	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
)

func newProviders(a *app) *cobra.Command {
	format := &formatFlags{}
	cmd := &cobra.Command{
		Use:   "providers [OPTIONS]",
		Short: "List the providers",
		Args:  arguments(0),

		ValidArgsFunction:     cobra.NoFileCompletions,
		DisableFlagsInUseLine: true,
		RunE: func(*cobra.Command, []string) error {
			schemas, err := a.projects.schemas()
			if err != nil {
				return err
			}
			if format.json {
				return report.PrintProvidersJSON(a.Out, schemas.Providers())
			}
			return report.PrintProviders(a.Out, schemas.Providers())
		},
	}
	format.registerJSON(cmd)
	return cmd
}
