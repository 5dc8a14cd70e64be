package main

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
)

// planned is a plan together with what is needed to run it.
type planned struct {
	report.Preview

	source  *evaluated       // nil for a destroy
	session *secrets.Session // nil if secrets were skipped
}

// plan compares a config with the state. It returns an error only if no plan could be made; a plan
// that must not run has Refused set.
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
		if result.session, err = newSecretSession(w.Project, at.database); err != nil {
			return nil, err
		}
		if err := requireInstallKey(result.session, snapshot); err != nil {
			return nil, err
		}
		request.Secrets = result.session
	}
	result.Plan, err = w.engine.Plan(ctx, request)
	if err != nil {
		err = w.RelativeError(err, e.Config)
	}
	if result.Plan == nil {
		return nil, err
	}
	if result.session != nil && needsInstallKey(snapshot) {
		if err := verifyInstallKey(result.session, snapshot); err != nil {
			result.Warnings = append(result.Warnings, "the install key does not open the state: "+err.Error())
		}
	}
	if result.Refused = err; err == nil {
		result.Refused = policyError(result.Plan)
	}
	if len(result.Unconfirmed()) > 0 {
		if result.LockHolder, err = at.holder(ctx); err != nil {
			return nil, err
		}
	}
	return result, nil
}

// policyError returns an error if a mandatory policy denies the plan. Its exit code takes precedence
// over that of pending changes (cli.md 9). The violations themselves are printed with the plan.
func policyError(p *plan.Plan) error {
	if !p.Blocked {
		return nil
	}
	var policies, nodes []string
	for _, v := range p.BlockingViolations() {
		policies, nodes = append(policies, v.Policy), append(nodes, v.NodeID)
	}
	slices.Sort(policies)
	err := model.Errorf(model.PolicyViolationError, model.ClassUser, "the plan is denied by %s (%d violation(s)); mend what the plan lists, and plan again",
		strings.Join(slices.Compact(policies), ", "), len(nodes))
	err.Nodes = nodes
	return err
}

// exit implements --detailed-exitcode for a plan that was not refused (cli.md 9).
func (p *planned) exit(detailed bool) error {
	if detailed && p.HasChanges() {
		return silentError(exitPending)
	}
	return nil
}

var digestPattern = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

// checkDigest implements --expect before the user is asked; the engine checks again under the lock.
// showCommand is suggested in the error as the way to see the plan.
func (p *planned) checkDigest(digest, showCommand string) error {
	if digest == "" {
		return nil
	}
	if !digestPattern.MatchString(digest) {
		return model.Errorf(model.AtlantideError, model.ClassUser, "--expect takes a whole digest, 'sha256:' and 64 hex digits as plan prints it, not '%s'", sourcetree.Shown(digest))
	}
	now, err := p.ChangesetDigest()
	if err != nil {
		return err
	}
	if now == digest {
		return nil
	}
	return model.Errorf(model.PlanDriftError, model.ClassUser, "the plan is not the expected one: its digest is %s; nothing was done, look at it with `%s`", now, showCommand)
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
