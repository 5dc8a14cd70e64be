package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// destroyCommand deletes the recorded resources. It needs the state only, no config.
type destroyCommand struct {
	*app

	state         stateFlags
	providers     providerFlags
	run           runFlags
	targets, envs []string
	dryRun        bool
}

func newDestroy(a *app) *cobra.Command {
	c := &destroyCommand{app: a}
	cmd := &cobra.Command{
		Use:   "destroy [OPTIONS]",
		Short: "Show everything that is recorded, ask, and delete it",
		Long: "Show everything that the state records, ask, and delete it, dependents first. No config is read, and no policy\n" +
			"of one is asked; what is guarded by prevent_destroy refuses. A failure stops the run and undoes nothing.",
		Args: arguments(0),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, _ []string) error { return c.destroy(cmd.Context()) },
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.StringArrayVarP(&c.targets, "target", "t", nil, "delete only what `PATTERN` matches, and all that depends on it; repeatable")
	flags.StringArrayVarP(&c.envs, "env", "e", nil, "delete only what is recorded of the environment `NAME`, and all that depends on it; repeatable")
	c.state.registerLocking(cmd)
	flags.BoolVar(&c.dryRun, "dry-run", false, "end after showing it")
	c.run.register(cmd)
	c.providers.register(cmd)
	return cmd
}

func (c *destroyCommand) destroy(ctx context.Context) error {
	if err := c.run.check(); err != nil {
		return err
	}
	for _, env := range c.envs {
		if env == "" || strings.ContainsAny(env, "*?[") {
			return model.Errorf(model.AtlantideError, model.ClassUser, "--env takes the name of an environment, not '%s'; --target takes a pattern", sourcetree.Shown(env))
		}
	}
	w, err := c.projects.open(ctx)
	if err != nil {
		return err
	}
	defer w.Close()
	at, err := c.states.target(ctx, w.Project, &c.state, c.Out)
	if err != nil {
		return err
	}
	defer at.close()
	if err := c.runs.configure(w.engine, w.Project, at.settings, c.run.limit); err != nil {
		return err
	}
	at.printBanner(c.Out)
	p, err := c.preview(ctx, w, at)
	if err != nil || p == nil {
		return err
	}
	if c.dryRun {
		_, err := fmt.Fprintln(c.Out, "(dry run — no changes made)")
		return err
	}
	if err := c.run.ask(ctx, c.Console, "Destroy these resources?"); err != nil {
		return err
	}
	return c.execute(ctx, w, at, p)
}

// preview plans the destroy and prints the plan. It returns nil if the state is empty.
func (c *destroyCommand) preview(ctx context.Context, w *workspace, at *target) (*planned, error) {
	snapshot, err := at.Load(ctx)
	if err != nil {
		return nil, err
	}
	if len(snapshot.Rows) == 0 && len(snapshot.Pending) == 0 && len(snapshot.Outputs) == 0 {
		_, err := fmt.Fprintln(c.Out, c.Out.Styled(terminal.Faint, "the state is empty; there is nothing to destroy"))
		return nil, err
	}
	session, err := newSecretSession(w.Project, at.database)
	if err != nil {
		return nil, err
	}
	found, refused := w.engine.PlanDestroy(ctx, engine.PlanDestroyRequest{Snapshot: snapshot, Targets: c.targets, Envs: c.envs, Secrets: session})
	if found == nil {
		return nil, refused
	}
	p := &planned{Preview: report.Preview{Plan: found, State: at.Label, Refused: refused}, session: session}
	if err := p.PrintDestroy(c.Out, len(c.targets)+len(c.envs) > 0); err != nil {
		return nil, err
	}
	if refused != nil {
		return nil, refused
	}
	err = p.checkDigest(c.run.expect, "atlantide destroy --dry-run")
	return p, err
}

func (c *destroyCommand) execute(ctx context.Context, w *workspace, at *target, p *planned) error {
	digest, err := p.Digest()
	if err != nil {
		return err
	}
	c.runs.writes = true
	c.runs.watch(w.engine, p.Plan)
	started := time.Now()
	result, err := w.engine.Destroy(ctx, engine.DestroyRequest{
		Place: at.WithSecrets(p.session), Owner: at.owner(), Access: c.providers.access(w.Project), Targets: c.targets, Envs: c.envs, Plan: p.Plan, Expect: digest,
	})
	if err != nil {
		err = c.run.explainPlanDrift(err)
	}
	r := &report.Run{Preview: &p.Preview, Took: time.Since(started), Destroy: true}
	if result != nil {
		r.Report = result.Report
	}
	return c.runs.printRun(ctx, r, false, err)
}
