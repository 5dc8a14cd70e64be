package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/outfile"
	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/diagnostic"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// defaultArtifact is the default of --output.
const defaultArtifact = "out.atlas"

func newBuild(a *app) *cobra.Command {
	config, format := &configFlags{}, &formatFlags{}
	var to string
	cmd := &cobra.Command{
		Use:   "build [OPTIONS] [CONFIG]",
		Short: "Evaluate a config and write what came out of it as one file",
		Long: "Evaluate a config, or the one that " + project.FileName + " names, and write it as an artifact: one file, the\n" +
			"same bytes everywhere, that can be verified, planned and deployed without the config.",
		Args: arguments(0, "CONFIG"),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			given, err := configArgument(args)
			if err != nil {
				return err
			}
			w, err := a.projects.open(cmd.Context())
			if err != nil {
				return err
			}
			defer w.Close()
			result, err := w.evaluate(cmd.Context(), config, cmd.Flags(), given)
			if err != nil {
				return err
			}
			built, err := w.build(result, to)
			if err != nil {
				return err
			}
			result.Warnings = append(result.Warnings, w.selectionWarnings(cmd.Context(), result)...)
			return printBuilt(a.Console, format.json, result, built)
		},
	}
	config.register(cmd)
	cmd.Flags().StringVarP(&to, "output", "o", defaultArtifact, "write to `FILE`")
	format.registerJSON(cmd)
	return cmd
}

// build writes the artifact of a config atomically.
func (w *workspace) build(e *evaluated, to string) (*report.ArtifactFile, error) {
	file, err := w.artifactOutput(to, e.Config)
	if err != nil {
		return nil, err
	}
	pins, err := engine.ComponentPins(w.tree)
	if err != nil {
		return nil, w.RelativeError(err, "")
	}
	data, err := w.engine.Build(e.Compilation, engine.BuildOptions{ComponentPins: pins})
	if err != nil {
		return nil, w.RelativeError(err, e.Config)
	}
	if err := file.Write(data); err != nil {
		return nil, err
	}
	return report.NewArtifactFile(to, data, ir.NewArtifact(e.Compilation, pins)), nil
}

// selectionWarnings warns if the artifact cannot be split by environment. It is still valid as a whole.
func (w *workspace) selectionWarnings(ctx context.Context, e *evaluated) []model.Diagnostic {
	if err := w.engine.CheckSelectable(ctx, e.source, e.options, e.Compilation); err != nil {
		return []model.Diagnostic{{Code: model.ArtifactError, Severity: model.SeverityWarning, Message: err.Error()}}
	}
	return nil
}

// artifactOutput checks the file that --output names, which must not be the command's input.
func (w *workspace) artifactOutput(to, input string) (*outfile.File, error) {
	file, err := outfile.New(w.Project, "the artifact", to, input)
	if err != nil {
		return nil, err
	}
	if file.IsLink && to == defaultArtifact {
		return nil, file.WriteError(errors.New("it is a link, which whoever wrote the project may have put where it is written by default; name what it leads to with -o"))
	}
	return file, nil
}

func printBuilt(con *terminal.Console, asJSON bool, e *evaluated, built *report.ArtifactFile) error {
	if asJSON {
		diagnostic.PrintWarnings(con.Err, e.Warnings...)
		return built.PrintJSON(con.Out, e.Config, e.Warnings)
	}
	diagnostic.PrintWarnings(con.Out, e.Warnings...)
	return con.Out.Success("built", built.Summary())
}
