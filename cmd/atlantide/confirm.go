package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// confirmFlags are those of every command that asks before it changes something.
type confirmFlags struct{ yes bool }

func (f *confirmFlags) register(cmd *cobra.Command) {
	cmd.Flags().BoolVarP(&f.yes, "confirm", "y", false, "do not ask")
}

// canAsk is nil where the question can be put, or need not be (cli.md 7).
func (f *confirmFlags) canAsk(con *terminal.Console, asJSON bool) error {
	if f.yes {
		return nil
	}
	switch {
	case asJSON:
		return model.Errorf(model.AtlantideError, model.ClassUser, "--json leaves nobody to ask, and nothing was done; give --confirm/-y")
	case !con.Interactive():
		return model.Errorf(model.AtlantideError, model.ClassUser, "standard input is no terminal to ask on, and nothing was done; give --confirm/-y")
	}
	return nil
}

// ask returns nil if the user agrees, or has agreed with --confirm.
func (f *confirmFlags) ask(ctx context.Context, con *terminal.Console, question string) error {
	if err := f.canAsk(con, false); err != nil || f.yes {
		return err
	}
	return con.Confirm(ctx, question)
}
