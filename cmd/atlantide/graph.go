package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/outfile"
	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/diagnostic"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/graph/draw"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Graph formats.
const (
	graphMermaid = "mermaid"
	graphDOT     = "dot"
	graphSVG     = "svg"
)

var graphForms = []string{graphMermaid, graphDOT, graphSVG}

func newGraph(a *app) *cobra.Command {
	config, stateOptions := &configFlags{}, &stateFlags{}
	var form, to string
	var withPlan bool
	cmd := &cobra.Command{
		Use:   "graph [OPTIONS] [CONFIG|FILE" + artifactSuffix + "]",
		Short: "Print what depends on what, as text or as a picture",
		Long: "Print the graph of a config, of the one that " + project.FileName + " names, or of an artifact: for Mermaid, for\n" +
			"Graphviz (dot), or as a picture (svg).",
		Args: arguments(0, "CONFIG"),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if stateOptions.path != "" && !withPlan {
				return model.Errorf(model.AtlantideError, model.ClassUser, "--state is what a plan compares with; give --plan as well")
			}
			render, ok := renderings[strings.ToLower(form)]
			if !ok {
				return notOneOf("--format", form, graphForms)
			}
			w, e, err := a.projects.load(cmd, config, args)
			if err != nil {
				return err
			}
			defer w.Close()
			diagnostic.PrintWarnings(a.Err, e.Warnings...)
			var marks map[string]graph.Mark
			var refused error
			if withPlan {
				if marks, refused = planMarks(cmd.Context(), a, w, e, stateOptions); marks == nil {
					return refused
				}
			}
			text, err := w.render(cmd.Context(), e, marks, render)
			if err != nil {
				return err
			}
			if err := writeGraph(a.Console, w, e, text, to, cmd.Flags().Changed("output")); err != nil {
				return err
			}
			return refused
		},
	}
	config.register(cmd)
	flags := cmd.Flags()
	flags.StringVar(&form, "format", graphMermaid, "print as `FORMAT`: "+strings.Join(graphForms, ", "))
	stateOptions.register(cmd)
	flags.BoolVar(&withPlan, "plan", false, "colour what a plan would create, update, replace or delete; secrets are not looked up")
	flags.StringVarP(&to, "output", "o", "", "write to `FILE` (default standard output)")
	completeFrom(cmd, "format", func() []string { return graphForms })
	return cmd
}

// rendering renders a graph, including the final newline.
type rendering func(ctx context.Context, g *graph.Graph, marks map[string]graph.Mark) ([]byte, error)

var renderings = map[string]rendering{
	graphMermaid: func(_ context.Context, g *graph.Graph, marks map[string]graph.Mark) ([]byte, error) {
		return []byte(graph.Mermaid(g, marks) + "\n"), nil
	},
	graphDOT: func(_ context.Context, g *graph.Graph, marks map[string]graph.Mark) ([]byte, error) {
		return []byte(graph.DOT(g, marks) + "\n"), nil
	},
	graphSVG: draw.SVG,
}

func (w *workspace) render(ctx context.Context, e *evaluated, marks map[string]graph.Mark, render rendering) ([]byte, error) {
	g, err := w.engine.Graph(e.Compilation)
	if err != nil {
		return nil, w.RelativeError(err, e.Config)
	}
	return render(ctx, g, marks)
}

// planMarks returns the planned action of each node. For a refused plan it returns both marks and error.
func planMarks(ctx context.Context, a *app, w *workspace, e *evaluated, stateOptions *stateFlags) (map[string]graph.Mark, error) {
	at, err := a.states.target(ctx, w.Project, stateOptions, a.Err)
	if err != nil {
		return nil, err
	}
	defer at.close()
	p, err := w.plan(ctx, e, &planFlags{secrets: secretsSkip, onFailure: plan.OnFailureRollback}, at)
	if err != nil {
		return nil, err
	}
	return engine.Marks(p.Plan), p.Refused
}

// writeGraph prints the rendered graph or writes it to a file.
func writeGraph(con *terminal.Console, w *workspace, e *evaluated, text []byte, to string, toFile bool) error {
	if !toFile {
		_, err := con.Out.Write(text)
		return err
	}
	file, err := outfile.New(w.Project, "the graph", to, e.Config)
	if err != nil {
		return err
	}
	if err := file.Write(text); err != nil {
		return err
	}
	return con.Out.Success("wrote", fmt.Sprintf("%s — %d nodes", safetext.Name(to), len(e.Document.Nodes)))
}
