package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// outputCommand prints the recorded outputs.
type outputCommand struct {
	*app

	state  stateFlags
	format formatFlags
	stack  string
	reveal bool

	name string // the output that was asked for; "" = all
}

func newOutput(a *app) *cobra.Command {
	c := &outputCommand{app: a}
	cmd := &cobra.Command{
		Use:   "output [OPTIONS] [NAME]",
		Short: "Print the recorded outputs, or the bare value of one",
		Long: "Print the outputs that the state records or, with NAME, the bare value of one, ready to be piped. Only the state is\n" +
			"read, so that it works whatever the config looks like.",
		Args: arguments(0, "NAME"),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			err := c.output(cmd.Context(), cmd.Flags(), args)
			if err != nil && strings.EqualFold(c.format.format, formatGitHub) {
				// In this format stdout is redirected to a file, so print the error as text.
				if unset := cmd.Flags().Set("format", formatText); unset != nil {
					return unset
				}
			}
			return err
		},
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	c.state.register(cmd)
	flags.Var(nonEmptyValue{&c.stack}, "stack", "only outputs of the stack `NAME`")
	flags.BoolVarP(&c.reveal, "reveal", "r", false, "print sensitive values as plain text")
	c.format.register(cmd, formatText, formatJSON, report.FormatShell, report.FormatDotenv, report.FormatGitHub)
	return cmd
}

func (c *outputCommand) output(ctx context.Context, flags *pflag.FlagSet, args []string) error {
	format, err := c.format.chosen(flags)
	if err != nil {
		return err
	}
	if len(args) > 0 {
		if c.name = args[0]; c.name == "" {
			return model.Errorf(model.AtlantideError, model.ClassUser, "the name of the output is empty")
		}
	}
	p, err := c.projects.project()
	if err != nil {
		return err
	}
	messages := c.Err
	if format == formatText && c.name == "" {
		messages = c.Out
	}
	at, err := c.states.target(ctx, p, &c.state, messages)
	if err != nil {
		return err
	}
	defer at.close()
	if c.name == "" {
		at.printBanner(messages)
	}
	snapshot, err := at.Load(ctx)
	if err != nil {
		return err
	}
	keys, err := c.selected(snapshot.Outputs)
	if err != nil {
		return err
	}
	recorded, err := c.values(p, at, snapshot.Outputs, keys)
	if err != nil {
		return err
	}
	switch format {
	case formatText:
		return c.printOutputs(recorded, snapshot.Outputs)
	case formatJSON:
		return report.PrintOutputsJSON(c.Out, recorded, at.Label, c.name != "")
	}
	text, err := report.Variables(format, recorded)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(c.Out, c.Out.Raw(text))
	return err
}

// selected returns the sorted keys that NAME and --stack select. An unknown or ambiguous NAME is an
// error (cli.md 11).
func (c *outputCommand) selected(outputs map[string]state.Output) ([]string, error) {
	all := slices.Sorted(maps.Keys(outputs))
	if c.name == "" {
		return slices.DeleteFunc(all, func(key string) bool { return c.stack != "" && stackOfOutput(key) != c.stack }), nil
	}
	for _, key := range []string{c.name, c.stack + ":" + c.name} {
		if _, ok := outputs[key]; ok && (c.stack == "" || stackOfOutput(key) == c.stack) {
			return []string{key}, nil
		}
	}
	var found []string
	if c.stack == "" {
		for _, key := range all {
			if nameOfOutput(key) == c.name {
				found = append(found, key)
			}
		}
	}
	switch len(found) {
	case 1:
		return found, nil
	case 0:
		return nil, c.unknown(all)
	}
	return nil, model.Errorf(model.AtlantideError, model.ClassUser, "several stacks have an output '%s': %s; say which with --stack",
		sourcetree.Shown(c.name), model.Listed(found, ", "))
}

// unknown returns the error for a NAME that matches no output.
func (c *outputCommand) unknown(keys []string) error {
	wanted := sourcetree.Shown(c.name)
	if c.stack != "" {
		wanted += "' of the stack '" + sourcetree.Shown(c.stack)
	}
	if len(keys) == 0 {
		return model.Errorf(model.AtlantideError, model.ClassUser, "there is no output '%s': the state records none; apply a config that declares it", wanted)
	}
	err := model.Errorf(model.AtlantideError, model.ClassUser, "there is no output '%s'; there are %s", wanted, model.Listed(keys, ", "))
	names := slices.Clone(keys)
	for _, key := range keys {
		names = append(names, nameOfOutput(key))
	}
	err.Hint = model.DidYouMean(c.name, names)
	return err
}

// The key of an output is STACK:NAME.

func stackOfOutput(key string) string { return key[:max(0, strings.LastIndexByte(key, ':'))] }

func nameOfOutput(key string) string { return key[strings.LastIndexByte(key, ':')+1:] }

// values returns the selected outputs, redacted or unsealed. The install key is read only to unseal a value.
func (c *outputCommand) values(p *project.Project, at *target, outputs map[string]state.Output, keys []string) ([]report.Output, error) {
	shown := make([]report.Output, len(keys))
	for i, key := range keys {
		out := outputs[key]
		locked := model.HoldsSealed(out.Value)
		shown[i] = report.Output{Key: key, Value: out.Value, Hidden: (out.Sensitive || locked) && !c.reveal}
		switch {
		case shown[i].Hidden && c.name != "":
			return nil, model.Errorf(model.SecretsError, model.ClassUser, "the output '%s' is sensitive; it is printed only with --reveal", sourcetree.Shown(key))
		case shown[i].Hidden:
			shown[i].Value = report.Sensitive
		case locked:
			session, err := newSecretSession(p, at.database)
			if err != nil {
				return nil, err
			}
			if shown[i].Value, err = session.Unseal(out.Value, key, ""); err != nil {
				return nil, model.Errorf(model.SecretsError, model.ClassUser, "the output '%s' cannot be revealed: %w", sourcetree.Shown(key), err)
			}
		}
	}
	return shown, nil
}

// printOutputs prints the list of outputs or, with NAME, the unquoted value for use in a pipe.
func (c *outputCommand) printOutputs(recorded []report.Output, all map[string]state.Output) error {
	if c.name != "" {
		text, err := recorded[0].Bare()
		if err == nil {
			_, err = fmt.Fprintln(c.Out, c.Out.Raw(text))
		}
		return err
	}
	if len(recorded) == 0 {
		text := "the state records no outputs"
		if len(all) > 0 {
			text += " of the stack '" + sourcetree.Shown(c.stack) + "', only of others"
		}
		_, err := fmt.Fprintln(c.Out, c.Out.Styled(terminal.Faint, text))
		return err
	}
	return report.PrintOutputs(c.Out, recorded)
}
