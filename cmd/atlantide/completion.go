package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// completionShells are the shells that have a completion script.
var completionShells = []string{"bash", "fish", "powershell", "zsh"}

func newCompletion(con *terminal.Console) *cobra.Command {
	return &cobra.Command{
		Use:   "completion [OPTIONS] SHELL",
		Short: "Print the completion script of a shell",
		Long:  "Print the script that completes command lines in a shell: " + strings.Join(completionShells, ", ") + ".",
		Args:  arguments(1, "SHELL"),

		ValidArgs:             completionShells,
		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if !slices.Contains(completionShells, args[0]) {
				return &usageError{cmd, notOneOf("SHELL", args[0], completionShells)}
			}
			return writeCompletion(con, cmd.Root(), args[0])
		},
	}
}

// showCompletion prints the script of the user's shell.
func showCompletion(con *terminal.Console, root *cobra.Command) error {
	shell := filepath.Base(os.Getenv("SHELL"))
	if !slices.Contains(completionShells, shell) {
		return model.Errorf(model.AtlantideError, model.ClassUser,
			"there is no completion for $SHELL '%s'; name a shell, as in 'atlantide completion bash'", sourcetree.Shown(shell))
	}
	return writeCompletion(con, root, shell)
}

// writeCompletion prints the completion script for one of completionShells.
func writeCompletion(con *terminal.Console, root *cobra.Command, shell string) error {
	switch shell {
	case "bash":
		return root.GenBashCompletionV2(con.Out, true)
	case "fish":
		return root.GenFishCompletion(con.Out, true)
	case "powershell":
		return root.GenPowerShellCompletionWithDesc(con.Out)
	default:
		return root.GenZshCompletion(con.Out)
	}
}

// completeFrom offers values for a flag of a command.
func completeFrom(cmd *cobra.Command, flag string, values func() []string) {
	err := cmd.RegisterFlagCompletionFunc(flag, func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return values(), cobra.ShellCompDirectiveNoFileComp
	})
	if err != nil {
		panic(err) // a programming error: the flag is not declared
	}
}
