package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// refreshCommand compares the recorded resources with the real ones.
type refreshCommand struct {
	*app

	state     stateFlags
	providers providerFlags
	run       runFlags
	format    formatFlags

	write, prune, detailed, verbose bool
}

func newRefresh(a *app) *cobra.Command {
	c := &refreshCommand{app: a}
	cmd := &cobra.Command{
		Use:   "refresh [OPTIONS]",
		Short: "Read every recorded resource, and show what differs from the state",
		Long: "Read every resource that the state records, and show which differ from it or are gone. Nothing is written and no\n" +
			"lock taken, unless --write asks for it; resources themselves are never changed. No config is read.",
		Args: arguments(0),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, _ []string) error { return c.refresh(cmd.Context()) },
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	c.state.registerLocking(cmd)
	c.state.registerStack(cmd)
	flags.BoolVar(&c.write, "write", false, "record what is found, under the lock: what differs is planned again")
	flags.BoolVar(&c.prune, "prune", false, "with --write, forget resources that are gone, rather than keep their rows to be planned again")
	c.run.registerParallelism(cmd)
	c.providers.register(cmd)
	c.run.confirmFlags.register(cmd)
	flags.Lookup("confirm").Usage = "for scripts that give it to every command that writes: a refresh asks nothing"
	flags.BoolVarP(&c.verbose, "verbose", "v", false, "name the inputs that could not be checked")
	flags.BoolVar(&c.detailed, "detailed-exitcode", false, "exit with 2 when something differs or is gone")
	c.format.registerJSON(cmd)
	return cmd
}

func (c *refreshCommand) check() error {
	if c.prune && !c.write {
		return model.Errorf(model.AtlantideError, model.ClassUser, "--prune forgets rows, and without --write nothing is written; give --write as well")
	}
	return c.run.check()
}

func (c *refreshCommand) refresh(ctx context.Context) error {
	if err := c.check(); err != nil {
		return err
	}
	w, err := c.projects.open(ctx)
	if err != nil {
		return err
	}
	defer w.Close()
	return c.refreshIn(ctx, w)
}

func (c *refreshCommand) refreshIn(ctx context.Context, w *workspace) error {
	at, err := c.states.target(ctx, w.Project, &c.state, c.Messages(c.format.json))
	if err != nil {
		return err
	}
	defer at.close()
	if err := c.runs.configure(w.engine, w.Project, at.settings, c.run.limit); err != nil {
		return err
	}
	at.printBanner(c.Messages(c.format.json))
	snapshot, err := at.Load(ctx)
	if err != nil {
		return err
	}
	if len(snapshot.Rows) == 0 && !c.format.json {
		_, err := fmt.Fprintln(c.Out, c.Out.Styled(terminal.Faint, "the state records no resource; there is nothing to refresh"))
		return err
	}
	if skipped := at.operatorOnly(); slices.ContainsFunc(snapshot.RowsAndPending(), func(row *state.Row) bool { return slices.Contains(skipped, row.Provider) }) {
		c.Messages(c.format.json).Note("resources of the providers " + strings.Join(skipped, " and ") + " are not checked; only the operator reaches them")
	}
	c.runs.writes = c.write
	drift, failed := c.read(ctx, w, at, snapshot)
	if drift == nil {
		return failed
	}
	r := &report.Refresh{Drift: drift, State: at.Label, Wrote: c.write, Verbose: c.verbose}
	if c.format.json {
		err = cmp.Or(r.PrintJSON(c.Out, failed), alreadyPrinted(ctx, failed))
	} else if _, err = fmt.Fprint(c.Out, r.Text(c.Out, failed)); err == nil {
		err = failed
	}
	if step := c.nextStep(drift); err == nil && !c.format.json && step != "" {
		c.Err.Note(step)
	}
	if err == nil && c.detailed && drift.Drift {
		return silentError(exitPending)
	}
	return err
}

// nextStep says what is left to do before a plan acts on the findings, or returns "".
func (c *refreshCommand) nextStep(drift *apply.Drift) string {
	switch {
	case !c.prune && slices.ContainsFunc(drift.Nodes, func(n apply.NodeDrift) bool { return n.Kind == apply.Missing }):
		return "to have the next apply create what is missing, refresh with --write --prune"
	case !c.write && drift.Drift:
		return "a plan sees only what is recorded; to record these findings, refresh with --write"
	}
	return ""
}

// read reads the resources. If some reads fail, it returns the other results together with the error.
func (c *refreshCommand) read(ctx context.Context, w *workspace, at *target, snapshot *state.Snapshot) (*apply.Drift, error) {
	if len(snapshot.Rows) == 0 {
		return &apply.Drift{Nodes: []apply.NodeDrift{}}, nil
	}
	session, err := at.secretSession(ctx, w.Project)
	if err != nil {
		return nil, err
	}
	drift, err := w.engine.Refresh(ctx, engine.RefreshRequest{
		Snapshot: snapshot, Source: w.tree, Place: at.WithSecrets(session), Owner: at.owner(), Access: c.providers.access(w.Project),
		Write: c.write, Prune: c.prune, SkipProviders: at.operatorOnly(),
	})
	if drift == nil && c.write && ctx.Err() != nil && !model.IsKind(err, model.InterruptedRunError) {
		return nil, &model.Error{
			Kind: model.InterruptedRunError, Class: model.ClassUser, Cause: err,
			Message: "interrupted: no resource was changed, and what was read until then is recorded; refresh again for the rest",
		}
	}
	return drift, err
}
