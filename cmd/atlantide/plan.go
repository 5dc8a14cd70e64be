package main

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
)

// planCommand shows what would be done.
type planCommand struct {
	*app

	config   configFlags
	place    stateFlags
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
	c.place.register(cmd)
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
	given, err := argument(args)
	if err != nil {
		return err
	}
	w, err := c.projects.open(cmd.Context())
	if err != nil {
		return err
	}
	defer w.Close()
	at, err := c.states.target(cmd.Context(), w.Project, &c.place, c.Messages(c.format.json))
	if err != nil {
		return err
	}
	defer at.close()
	stop := at.preload(cmd.Context())
	defer stop()
	e, err := w.subject(cmd.Context(), &c.config, cmd.Flags(), given)
	if err != nil {
		return err
	}
	at.banner(c.Messages(c.format.json))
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

// planFlags are those of every command that plans (cli.md 6).
type planFlags struct {
	targets, replace []string
	secrets          string
	onFailure        string // of a run of the plan
}

// What --secrets takes.
const (
	secretsCheck = "check"
	secretsSkip  = "skip"
)

func (o *planFlags) register(cmd *cobra.Command) {
	o.narrow(cmd)
	o.onFailure = plan.OnFailureRollback
	cmd.Flags().StringVar(&o.secrets, "secrets", secretsCheck, "look every secret up (`MODE` check), or none (skip): that needs no key and no credentials, and gives no digest")
	completeFrom(cmd, "secrets", func() []string { return []string{secretsCheck, secretsSkip} })
}

// registerOnFailure registers the failure mode, which is a part of the digest.
func (o *planFlags) registerOnFailure(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.onFailure, "on-failure", plan.OnFailureRollback, "when something fails, undo what was done (`MODE` rollback), or leave it (halt)")
	completeFrom(cmd, "on-failure", func() []string { return []string{plan.OnFailureRollback, plan.OnFailureHalt} })
}

// narrow registers what selects of a config.
func (o *planFlags) narrow(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringArrayVarP(&o.targets, "target", "t", nil, "plan only what `PATTERN` matches, and all that it depends on; repeatable")
	flags.StringArrayVar(&o.replace, "replace", nil, "replace what `PATTERN` matches, whatever it looks like; repeatable")
}

func (o *planFlags) check() error {
	if on := o.onFailure; on != plan.OnFailureRollback && on != plan.OnFailureHalt {
		return notOneOf("--on-failure", on, []string{plan.OnFailureRollback, plan.OnFailureHalt})
	}
	if o.secrets != secretsCheck && o.secrets != secretsSkip {
		return notOneOf("--secrets", o.secrets, []string{secretsCheck, secretsSkip})
	}
	return nil
}

// artifactSuffix is how the name of an argument that is an artifact ends.
const artifactSuffix = ".atlas"

// subject opens the workspace and evaluates what a command names. The caller closes the
// workspace.
func (o *projectOpener) subject(cmd *cobra.Command, config *configFlags, args []string) (*workspace, *evaluated, error) {
	given, err := argument(args)
	if err != nil {
		return nil, nil, err
	}
	w, err := o.open(cmd.Context())
	if err != nil {
		return nil, nil, err
	}
	e, err := w.subject(cmd.Context(), config, cmd.Flags(), given)
	if err != nil {
		w.Close()
		return nil, nil, err
	}
	return w, e, nil
}

// subject is what a command plans: a config, or an artifact, which was evaluated already.
func (w *workspace) subject(ctx context.Context, o *configFlags, flags *pflag.FlagSet, given string) (*evaluated, error) {
	if !strings.HasSuffix(strings.ToLower(given), artifactSuffix) {
		return w.evaluate(ctx, o, flags, given)
	}
	for _, name := range o.names() {
		if flags.Changed(name) {
			return nil, model.Errorf(model.AtlantideError, model.ClassUser, "--%s says how a config is evaluated, and an artifact was already; give it to the build", name)
		}
	}
	return w.artifact(given)
}

// artifact is what was built, verified.
func (w *workspace) artifact(name string) (*evaluated, error) {
	data, err := w.readArtifact(name)
	if err != nil {
		return nil, err
	}
	compilation, err := w.engine.LoadArtifact(data, engine.ArtifactOptions{})
	if err != nil {
		return nil, inArtifact(name, err)
	}
	compilation.Source = w.tree // an artifact holds no file of the config
	return &evaluated{Compilation: compilation, Config: name}, nil
}

// plan compares with what is recorded at a target. A plan that was refused says so; where
// none could be made there is an error.
func (w *workspace) plan(ctx context.Context, e *evaluated, o *planFlags, at *target) (*planned, error) {
	snapshot, err := at.loadForPlan(ctx)
	if err != nil {
		return nil, err
	}
	request := engine.PlanRequest{
		Compilation: e.Compilation,
		Snapshot:    snapshot,
		OnFailure:   o.onFailure,
		Targets:     o.targets,
		Replace:     o.replace,
		SkipSecrets: o.secrets == secretsSkip,
	}
	result := &planned{Preview: report.Preview{State: at.Label, Diagnostics: e.Warnings}, source: e}
	if !request.SkipSecrets {
		if result.session, err = session(w.Project, at.given); err != nil {
			return nil, err
		}
		if err := fits(result.session, snapshot); err != nil {
			return nil, err
		}
		request.Secrets = result.session
	}
	result.Plan, err = w.engine.Plan(ctx, request)
	if err != nil {
		err = w.Renamed(err, e.Config)
	}
	if result.Plan == nil {
		return nil, err
	}
	if result.session != nil && keyed(snapshot) {
		if err := opens(result.session, snapshot); err != nil {
			result.Warnings = append(result.Warnings, "the install key does not open the state: "+err.Error())
		}
	}
	if result.Refused = err; err == nil {
		result.Refused = denied(result.Plan)
	}
	if len(result.Unconfirmed()) > 0 {
		if result.LockHolder, err = at.holder(ctx); err != nil {
			return nil, err
		}
	}
	return result, nil
}

// planView is how much of a plan is told.
type planView struct {
	diff          string
	showUnchanged bool
	values        bool
}

var details = []string{string(plan.DetailShort), string(plan.DetailFull), string(plan.DetailNone)}

func (v *planView) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&v.showUnchanged, "show-unchanged", false, "list every unchanged resource, also where a stack has many")
	flags.StringVar(&v.diff, "diff", "", "tell changed values in `DETAIL`: short, full (a line for each place in a value), none (default full on a terminal, else short)")
	flags.BoolVar(&v.values, "values", false, "with --json, give old and new value of every changed place")
	completeFrom(cmd, "diff", func() []string { return details })
}

func (v *planView) check(asJSON bool) error {
	switch {
	case v.diff != "" && !slices.Contains(details, v.diff):
		return notOneOf("--diff", v.diff, details)
	case v.values && !asJSON:
		return model.Errorf(model.AtlantideError, model.ClassUser, "--values is about the JSON document; give --json as well, or see --diff")
	}
	return nil
}

// detail is what was asked for, or what the screen has room for.
func (v *planView) detail(s terminal.Screen) plan.Detail {
	switch {
	case v.diff != "":
		return plan.Detail(v.diff)
	case s.Width > 0:
		return plan.DetailFull
	}
	return plan.DetailShort
}

// planned is a plan together with what is needed to run it.
type planned struct {
	report.Preview

	source  *evaluated       // nil for a destroy
	session *secrets.Session // nil if secrets were skipped
}

// exit is how a plan that was shown, and not refused, ends the command (cli.md 9).
func (p *planned) exit(detailed bool) error {
	if detailed && p.HasChanges() {
		return silentError(exitPending)
	}
	return nil
}

// denied is the error of a plan that a mandatory policy objects to, nil for any other; a
// denial beats pending changes (cli.md 9). The plan says what each of them objects to.
func denied(p *plan.Plan) error {
	if !p.Blocked {
		return nil
	}
	var policies, nodes []string
	for _, v := range p.Objections() {
		policies, nodes = append(policies, v.Policy), append(nodes, v.NodeID)
	}
	slices.Sort(policies)
	err := model.Errorf(model.PolicyViolationError, model.ClassUser, "the plan is denied by %s (%d violation(s)); mend what the plan lists, and plan again",
		strings.Join(slices.Compact(policies), ", "), len(nodes))
	err.Nodes = nodes
	return err
}

// printPlan prints a plan, and returns an error if it is refused.
func printPlan(con *terminal.Console, p *planned, view *planView, asJSON bool) error {
	if asJSON {
		return printPlanJSON(con, p, report.PlanJSONOptions{Values: view.values})
	}
	return cmp.Or(p.Print(con.Out, plan.TextOptions{Detail: view.detail(con.Out), ShowUnchanged: view.showUnchanged}), p.Refused)
}

func printPlanJSON(con *terminal.Console, p *planned, options report.PlanJSONOptions) error {
	if err := p.PrintJSON(con, options); err != nil || p.Refused == nil {
		return err
	}
	return silentError(exitError)
}
