package main

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/providers/builtin"
)

func newSchema(a *app) *cobra.Command {
	format := &formatFlags{}
	cmd := &cobra.Command{
		Use:   "schema [OPTIONS] TYPE",
		Short: "Show the fields of a resource type",
		Args:  arguments(1, "TYPE"),

		ValidArgsFunction:     completeType,
		DisableFlagsInUseLine: true,
		RunE: func(_ *cobra.Command, args []string) error {
			schemas, err := a.projects.schemas()
			if err != nil {
				return err
			}
			t := schemas.Type(args[0])
			if t == nil {
				return unknownType(args[0], sortedTypes(schemas.Providers()))
			}
			if format.json {
				return report.PrintSchemaJSON(a.Out, t)
			}
			return report.PrintSchema(a.Out, t)
		},
	}
	format.registerJSON(cmd)
	return cmd
}

// unknownType lists every known type (cli.md 11) and suggests one. A config imports a type by
// its class name, so that is the likeliest mistake.
func unknownType(name string, types []*model.ResourceType) error {
	known, meant := make([]string, len(types)), ""
	for i, t := range types {
		known[i] = t.Name
		if strings.EqualFold(name, t.Class) {
			meant = "did you mean '" + t.Name + "'?"
		}
	}
	err := model.Errorf(model.AtlantideError, model.ClassUser, "unknown resource type '%s'; known: %s", sourcetree.Shown(name), strings.Join(known, ", "))
	err.Hint = cmp.Or(meant, model.DidYouMean(name, known))
	return err
}

func completeType(_ *cobra.Command, args []string, prefix string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, t := range sortedTypes(builtin.Schemas()) {
		if len(args) == 0 && strings.HasPrefix(t.Name, prefix) {
			names = append(names, t.Name)
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
