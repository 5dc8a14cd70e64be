package main

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// stateShowCommand shows one row.
type stateShowCommand struct {
	*app

	state  stateFlags
	format formatFlags
	reveal bool
}

func newStateShow(a *app) *cobra.Command {
	c := &stateShowCommand{app: a}
	cmd := &cobra.Command{
		Use:   "show [OPTIONS] NODE_ID",
		Short: "Show what is recorded of one node",
		Args:  arguments(1, "NODE_ID"),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.showState(cmd.Context(), args[0]) },
	}
	cmd.Flags().SortFlags = false
	c.state.register(cmd)
	c.state.registerStack(cmd)
	c.format.registerJSON(cmd)
	cmd.Flags().BoolVarP(&c.reveal, "reveal", "r", false, "print sensitive values as plain text")
	return cmd
}

func (c *stateShowCommand) showState(ctx context.Context, id string) error {
	if c.reveal && c.state.stack != "" {
		return model.Errorf(model.SecretsError, model.ClassUser, "the values of a Stack are sealed with the operator's key, which the command line does not have; leave --reveal out")
	}
	ps, err := c.states.openState(ctx, &c.state, c.format.json)
	if err != nil {
		return err
	}
	defer ps.target.close()
	snapshot, err := ps.target.Load(ctx)
	if err != nil {
		return err
	}
	row, err := engine.ShowState(snapshot, id)
	if err != nil {
		return err
	}
	e, err := ps.engine(c.runs)
	if err != nil {
		return err
	}
	schema := e.Registry.Schemas().Type(row.Type)
	secrecy := plan.NewSecrecy(e.Registry.Schemas(), nil, snapshot)
	outputs, err := ps.outputs(row, schema, secrecy, c.reveal)
	if err != nil {
		return err
	}
	properties := report.Redact(row.Properties, schema, c.reveal, func(string) bool { return false })
	document := report.NewStateNode(ps.target.Label, id, row, properties, outputs)
	if c.format.json {
		return jsondoc.Print(c.Out, document)
	}
	_, err = fmt.Fprint(c.Out, document.Text(c.Out))
	return err
}

// outputs returns the outputs of a row: redacted or, with reveal, unsealed.
func (ps *projectState) outputs(row *state.Row, schema *model.ResourceType, secrecy *plan.Secrecy, reveal bool) (map[string]any, error) {
	if !reveal {
		return report.Redact(row.Outputs, schema, false, func(name string) bool {
			return schema != nil && plan.Derived(schema, name, row.Properties, secrecy.Value)
		}), nil
	}
	session, err := newSecretSession(ps.project, ps.target.database)
	if err != nil {
		return nil, err
	}
	opened := make(map[string]any, len(row.Outputs))
	for _, name := range slices.Sorted(maps.Keys(row.Outputs)) {
		if opened[name], err = session.Unseal(row.Outputs[name], row.RowUID, name); err != nil {
			return nil, err
		}
	}
	return opened, nil
}
