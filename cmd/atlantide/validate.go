package main

import (
	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/diagnostic"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
)

func newValidate(a *app) *cobra.Command {
	config, format := &configFlags{}, &formatFlags{}
	cmd := &cobra.Command{
		Use:   "validate [OPTIONS] [CONFIG]",
		Short: "Evaluate a config; no state, no provider, no credentials",
		Long: "Evaluate a config, or the one that " + project.FileName + " names, with every environment that it declares.\n" +
			"Reads no state, asks no provider, needs no credentials.",
		Args: arguments(0, "CONFIG"),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			form, err := format.chosen(cmd.Flags())
			if err != nil {
				return err
			}
			given, err := configArgument(args)
			if err != nil {
				return err
			}
			w, err := a.projects.open(cmd.Context())
			if err != nil {
				return err
			}
			defer w.Close()
			if _, err := newSecretSession(w.Project, ""); err != nil {
				return err // invalid settings; no secret has been looked up
			}
			result, err := w.evaluate(cmd.Context(), config, cmd.Flags(), given)
			if err != nil {
				return err
			}
			return printValid(a.Console, form, result)
		},
	}
	config.register(cmd)
	format.register(cmd, formatText, formatJSON, formatGitHub, formatSARIF)
	return cmd
}

func printValid(con *terminal.Console, form string, e *evaluated) error {
	v := &report.Validation{Compilation: e.Compilation, Config: e.Config, Warnings: e.Warnings}
	switch form {
	case formatJSON:
		diagnostic.PrintWarnings(con.Err, e.Warnings...)
		return v.PrintJSON(con.Out)
	case formatSARIF:
		return diagnostic.PrintSARIF(con.Out, diagnostic.CurrentRepository(), e.Warnings, true)
	case formatGitHub:
		if err := diagnostic.PrintGitHub(con.Out, diagnostic.CurrentRepository(), e.Warnings); err != nil {
			return err
		}
	default:
		diagnostic.PrintWarnings(con.Out, e.Warnings...)
	}
	return con.Out.Success("ok", v.Summary())
}
