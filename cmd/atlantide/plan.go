package main

import (
	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
)

// planCommand shows what would be done.
type planCommand struct {
	*app

	config   configFlags
	state    stateFlags
	options  planFlags
	view     planView
	format   formatFlags
	detailed bool
}

func newPlan(a *app) *cobra.Command {
	c := &planCommand{app: a}
	cmd := &cobra.Command{
		Use:   "plan [OPTIONS] [CONFIG|FILE" + artifactSuffix + "]",
		Short: "Show what would be done; takes no lock, writes nothing",
		Long: "Show what would be done for a config, for the one that " + project.FileName + " names, or for an artifact. Policies are\n" +
			"evaluated and secrets looked up; no provider is called, no lock taken and nothing written.",
		Args: arguments(0, "CONFIG"),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.showPlan(cmd, args) },
	}
	c.config.register(cmd)
	c.state.register(cmd)
	c.options.register(cmd)
	c.options.registerOnFailure(cmd)
	c.view.register(cmd)
	c.format.registerJSON(cmd)
	cmd.Flags().BoolVar(&c.detailed, "detailed-exitcode", false, "exit with 2 when there is something to do, outputs to record or to retire included")
	return cmd
}

func (c *planCommand) showPlan(cmd *cobra.Command, args []string) error {
	if err := c.options.check(); err != nil {
		return err
	}
	if err := c.view.check(c.format.json); err != nil {
		return err
	}
	given, err := configArgument(args)
	if err != nil {
		return err
	}
	w, err := c.projects.open(cmd.Context())
	if err != nil {
		return err
	}
	defer w.Close()
	at, err := c.states.target(cmd.Context(), w.Project, &c.state, c.Messages(c.format.json))
	if err != nil {
		return err
	}
	defer at.close()
	stop := at.preload(cmd.Context())
	defer stop()
	e, err := w.load(cmd.Context(), &c.config, cmd.Flags(), given)
	if err != nil {
		return err
	}
	at.printBanner(c.Messages(c.format.json))
	p, err := w.plan(cmd.Context(), e, &c.options, at)
	if p == nil {
		return err
	}
	if err := printPlan(c.Console, p, &c.view, c.format.json); err != nil {
		return err
	}
	if err := p.Unsupported(); err != nil {
		c.Messages(c.format.json).Warning("an apply of this plan is refused: " + err.Error())
	}
	return p.exit(c.detailed)
}
