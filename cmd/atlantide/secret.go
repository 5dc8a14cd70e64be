package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/secrets"
)

// maxSecretBytes limits a value read from standard input. The store has its own limit.
const maxSecretBytes = 1 << 20

func newSecret(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "secret COMMAND",
		Short: "Keep secrets in the project's encrypted store",
		Long: "Keep secrets in the project's encrypted store, which the provider '" + secrets.KeyfileName + "' reads. All of these commands\n" +
			"work on that store, whatever [secrets] provider says.",
	}
	makeGroup(cmd)
	cmd.AddCommand(newSecretSet(a), newSecretGet(a), newSecretList(a), newSecretRm(a))
	return cmd
}

// secretFlags are the flags that the secret commands share.
type secretFlags struct{ state string }

func (f *secretFlags) register(cmd *cobra.Command) {
	cmd.Flags().SortFlags = false
	cmd.Flags().StringVar(&f.state, "state", "", "the store beside the local database `PATH`, unless "+project.FileName+" places it elsewhere")
}

// openKeyfile returns the project's encrypted secret store.
func openKeyfile(a *app, f *secretFlags) (*secrets.Keyfile, error) {
	p, err := a.projects.project()
	if err != nil {
		return nil, err
	}
	settings, err := p.Secrets(f.state, os.Getenv)
	if err != nil {
		return nil, err
	}
	return keyfile(settings), nil
}

func newSecretSet(a *app) *cobra.Command {
	flags := &secretFlags{}
	cmd := &cobra.Command{
		Use:   "set [OPTIONS] NAME [VALUE]",
		Short: "Define a secret, or give it another value",
		Long: "Define a secret, or give it another value. Without VALUE it is asked for, unseen, or read from standard input\n" +
			"where that is no terminal; one line end behind it is left out. A VALUE on the command line stays in the shell's\n" +
			"history, and other users of the machine see it while the command runs.",
		Args: arguments(1, "NAME", "VALUE"),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := openKeyfile(a, flags)
			if err != nil {
				return err
			}
			value, err := secretValue(cmd.Context(), a.Console, args)
			if err != nil {
				return err
			}
			if err := store.Set(cmd.Context(), args[0], value); err != nil {
				return err
			}
			return a.Out.Success("set", safetext.Name(args[0])+" in "+safetext.Name(store.Path))
		},
	}
	flags.register(cmd)
	return cmd
}

// secretValue takes the value from the arguments, a prompt or standard input. An empty value is
// probably a mistake, so it is accepted only as an argument.
func secretValue(ctx context.Context, con *terminal.Console, args []string) (secrets.Text, error) {
	if len(args) > 1 {
		return secrets.NewText(args[1]), nil
	}
	read, from := func() (string, error) { return readSecret(con) }, "standard input"
	if con.Interactive() {
		read, from = func() (string, error) { return con.AskSecret(ctx, args[0]) }, "the terminal"
	}
	value, err := read()
	switch {
	case err != nil:
		return secrets.Text{}, err
	case value == "":
		return secrets.Text{}, model.Errorf(model.SecretsError, model.ClassUser, "no value came from %s, and nothing was set; write '' behind the name for an empty one", from)
	}
	return secrets.NewText(value), nil
}

// readSecret reads all of standard input, without the final line ending.
func readSecret(con *terminal.Console) (string, error) {
	data, err := io.ReadAll(io.LimitReader(con.In, maxSecretBytes+1))
	switch {
	case err != nil:
		return "", fmt.Errorf("cannot read the value from standard input: %w", err)
	case len(data) > maxSecretBytes:
		return "", model.Errorf(model.SecretsError, model.ClassUser, "standard input holds more than %d bytes, which is no secret", maxSecretBytes)
	}
	text := strings.TrimSuffix(string(data), "\n")
	return strings.TrimSuffix(text, "\r"), nil
}

func newSecretGet(a *app) *cobra.Command {
	flags := &secretFlags{}
	var reveal bool
	cmd := &cobra.Command{
		Use:   "get [OPTIONS] NAME",
		Short: "Print a secret, with --reveal",
		Args:  arguments(1, "NAME"),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			if !reveal {
				return model.Errorf(model.SecretsError, model.ClassUser, "a secret is printed only with --reveal")
			}
			store, err := openKeyfile(a, flags)
			if err != nil {
				return err
			}
			value, err := store.Resolve(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(a.Out, a.Out.Raw(value.Reveal()))
			return err
		},
	}
	flags.register(cmd)
	cmd.Flags().BoolVarP(&reveal, "reveal", "r", false, "print it as plain text")
	return cmd
}

func newSecretList(a *app) *cobra.Command {
	flags := &secretFlags{}
	cmd := &cobra.Command{
		Use:   "list [OPTIONS]",
		Short: "Print the names of all secrets, one a line",
		Args:  arguments(0),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			store, err := openKeyfile(a, flags)
			if err != nil {
				return err
			}
			names, err := store.Names(cmd.Context())
			if err != nil {
				return err
			}
			for _, name := range names {
				if _, err := fmt.Fprintln(a.Out, safetext.Name(name)); err != nil {
					return err
				}
			}
			return nil
		},
	}
	flags.register(cmd)
	return cmd
}

func newSecretRm(a *app) *cobra.Command {
	flags := &secretFlags{}
	cmd := &cobra.Command{
		Use:   "rm [OPTIONS] NAME",
		Short: "Remove a secret",
		Args:  arguments(1, "NAME"),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, args []string) error {
			store, err := openKeyfile(a, flags)
			if err != nil {
				return err
			}
			found, err := store.Delete(cmd.Context(), args[0])
			if err == nil && !found {
				err = model.Errorf(model.SecretsError, model.ClassUser, "there is no secret '%s' in %s; 'atlantide secret list' prints those that there are",
					sourcetree.Shown(args[0]), sourcetree.Shown(store.Path))
			}
			if err != nil {
				return err
			}
			return a.Out.Success("removed", safetext.Name(args[0])+" from "+safetext.Name(store.Path))
		},
	}
	flags.register(cmd)
	return cmd
}
