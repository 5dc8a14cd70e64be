package main

import (
	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
)

func newVerify(a *app) *cobra.Command {
	format := &formatFlags{}
	cmd := &cobra.Command{
		Use:   "verify [OPTIONS] ARTIFACT",
		Short: "Check that an artifact is whole, and fits the providers here",
		Long: "Check an artifact: its form, its graph, that it hashes to what it says, and that the providers here are\n" +
			"compatible with those that it pins. Files that were pulled with it are checked against its fingerprints.",
		Args: arguments(1, "ARTIFACT"),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			w, err := a.projects.open(cmd.Context())
			if err != nil {
				return err
			}
			defer w.Close()
			data, err := w.readArtifact(args[0])
			if err != nil {
				return err
			}
			verified, err := w.engine.Verify(data, engine.ArtifactOptions{})
			if err != nil {
				return artifactError(args[0], err)
			}
			tree, _, err := w.pulledFiles(cmd.Context(), args[0], verified.Document)
			if err != nil {
				return err
			}
			result := report.NewArtifactFile(args[0], data, verified)
			if tree != nil {
				result.Tree = args[0] + treeSuffix
			}
			if format.json {
				return result.PrintJSON(a.Out, "", nil)
			}
			return a.Out.Success("ok", result.Verified())
		},
	}
	format.registerJSON(cmd)
	return cmd
}
