package main

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func newResources(a *app) *cobra.Command {
	format := &formatFlags{}
	cmd := &cobra.Command{
		Use:   "resources [OPTIONS]",
		Short: "List the resource types of all providers",
		Args:  arguments(0),

		ValidArgsFunction:     cobra.NoFileCompletions,
		DisableFlagsInUseLine: true,
		RunE: func(*cobra.Command, []string) error {
			schemas, err := a.projects.schemas()
			if err != nil {
				return err
			}
			types := sortedTypes(schemas.Providers())
			if format.json {
				return report.PrintResourcesJSON(a.Out, types)
			}
			return report.PrintResources(a.Out, types)
		},
	}
	format.registerJSON(cmd)
	return cmd
}

func sortedTypes(providers []*model.ProviderSchema) []*model.ResourceType {
	var types []*model.ResourceType
	for _, p := range providers {
		types = append(types, p.Types...)
	}
	slices.SortFunc(types, func(a, b *model.ResourceType) int { return cmp.Compare(a.Name, b.Name) })
	return types
}
