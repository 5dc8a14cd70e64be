package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// usageError is an invalid command line. It is printed with a short usage text.
type usageError struct {
	cmd *cobra.Command
	err error
}

func (e *usageError) Error() string { return e.err.Error() }

func (e *usageError) Unwrap() error { return e.err }

// usageTemplate is the part of the help that follows a command's description.
const usageTemplate = `Usage: {{.UseLine}}
{{- if .HasAvailableSubCommands}}

Commands:{{range .Commands}}{{if .IsAvailableCommand}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}{{end}}
{{- if .HasAvailableLocalFlags}}

Options:
{{.LocalFlags.FlagUsages | trimTrailingWhitespaces}}{{end}}
{{- if .HasAvailableSubCommands}}

"{{.CommandPath}} COMMAND --help" tells more about a command.{{end}}
`

// shortUsage is printed after a usage error. It is short so that the error stays on the screen.
func shortUsage(cmd *cobra.Command) string {
	text := "Usage: " + cmd.UseLine() + "\n"
	var names []string
	for _, c := range cmd.Commands() {
		if c.IsAvailableCommand() {
			names = append(names, c.Name())
		}
	}
	if len(names) > 0 {
		text += "Commands: " + strings.Join(names, ", ") + "\n"
	}
	return text + "'" + cmd.CommandPath() + " --help' tells more.\n"
}

// newHelp returns the help command.
func newHelp() *cobra.Command {
	return &cobra.Command{
		Use:   "help [COMMAND]",
		Short: "Print what a command does and takes",

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			at := cmd.Root()
			for _, name := range args {
				next := slices.IndexFunc(at.Commands(), func(c *cobra.Command) bool { return c.Name() == name })
				if next < 0 {
					return &usageError{at, unknownCommand(at, name)}
				}
				at = at.Commands()[next]
			}
			at.InitDefaultHelpFlag()
			return at.Help()
		},
	}
}

// makeGroup sets up a command that only has subcommands.
func makeGroup(cmd *cobra.Command) {
	cmd.Args, cmd.DisableFlagsInUseLine = cobra.ArbitraryArgs, true
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 {
			return &usageError{cmd, unknownCommand(cmd, args[0])}
		}
		return &usageError{cmd, errors.New("name a command")}
	}
}

// arguments accepts up to len(names) positional arguments, of which the first required must be given.
func arguments(required int, names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < required:
			return &usageError{cmd, fmt.Errorf("%s is missing", names[len(args)])}
		case len(args) > len(names):
			return &usageError{cmd, fmt.Errorf("'%s' is one argument too many", sourcetree.Shown(args[len(names)]))}
		}
		return nil
	}
}

// atLeastOne accepts one or more positional arguments.
func atLeastOne(name string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return &usageError{cmd, fmt.Errorf("%s is missing", name)}
		}
		return nil
	}
}

func unknownCommand(root *cobra.Command, name string) error {
	var known []string
	for _, c := range root.Commands() {
		known = append(known, c.Name())
	}
	err := model.Errorf(model.AtlantideError, model.ClassUser, "unknown command '%s'", sourcetree.Shown(name))
	err.Hint = model.DidYouMean(name, known)
	return err
}

// explainUnknownFlag points out a global option given after the command, or suggests a similar flag.
func explainUnknownFlag(root, cmd *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return err
	}
	name := unknown.GetSpecifiedName()
	if root.Flags().Lookup(name) == nil && (len(name) != 1 || root.Flags().ShorthandLookup(name) == nil) {
		return suggestFlag(cmd, name, err)
	}
	return fmt.Errorf("%w; it is a global option, which stands before the command", err)
}

func suggestFlag(cmd *cobra.Command, name string, err error) error {
	var known []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { known = append(known, f.Name) })
	near := model.Nearest(name, known)
	if near == "" {
		return err
	}
	return fmt.Errorf("%w; did you mean '--%s'?", err, near)
}
