package main

import (
	"slices"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// planFlags are the flags of every command that plans (cli.md 6).
type planFlags struct {
	targets, replace []string
	secrets          string
	onFailure        string // the failure mode of the run
}

// Values of --secrets.
const (
	secretsCheck = "check"
	secretsSkip  = "skip"
)

func (o *planFlags) register(cmd *cobra.Command) {
	o.registerSelection(cmd)
	o.onFailure = plan.OnFailureRollback
	cmd.Flags().StringVar(&o.secrets, "secrets", secretsCheck, "look every secret up (`MODE` check), or none (skip): that needs no key and no credentials, and gives no digest")
	completeFrom(cmd, "secrets", func() []string { return []string{secretsCheck, secretsSkip} })
}

// registerOnFailure adds --on-failure. plan needs it too, because it is part of the digest.
func (o *planFlags) registerOnFailure(cmd *cobra.Command) {
	cmd.Flags().StringVar(&o.onFailure, "on-failure", plan.OnFailureRollback, "when something fails, undo what was done (`MODE` rollback), or leave it (halt)")
	completeFrom(cmd, "on-failure", func() []string { return []string{plan.OnFailureRollback, plan.OnFailureHalt} })
}

// registerSelection adds --target and --replace.
func (o *planFlags) registerSelection(cmd *cobra.Command) {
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

// planView holds the flags that control how much of a plan is shown.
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

// detail returns the value of --diff, which defaults to full on a terminal and short elsewhere.
func (v *planView) detail(s terminal.Screen) plan.Detail {
	switch {
	case v.diff != "":
		return plan.Detail(v.diff)
	case s.Width > 0:
		return plan.DetailFull
	}
	return plan.DetailShort
}
