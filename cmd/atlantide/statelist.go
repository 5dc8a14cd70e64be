package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

func newStateList(a *app) *cobra.Command {
	place, format := &stateFlags{}, &formatFlags{}
	cmd := &cobra.Command{
		Use:   "list [OPTIONS]",
		Short: "List what is recorded",
		Long:  "List the nodes that the state records. One that the next plan cannot take for unchanged is DRIFTED.",
		Args:  arguments(0),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, _ []string) error { return listState(cmd.Context(), a, place, format.json) },
	}
	cmd.Flags().SortFlags = false
	place.register(cmd)
	place.registerStack(cmd)
	format.registerJSON(cmd)
	return cmd
}

// stateListDocument is what state list prints as JSON (cli.md 8).
type stateListDocument struct {
	SchemaVersion int         `json:"schema_version"`
	OK            bool        `json:"ok"`
	State         string      `json:"state"`
	Nodes         []stateNode `json:"nodes"`
}

type stateNode struct {
	NodeID    string   `json:"node_id"`
	Type      string   `json:"type"`
	Provider  string   `json:"provider"`
	Status    string   `json:"status"`
	Drifted   bool     `json:"drifted"`
	DependsOn []string `json:"depends_on"`
}

// driftedStatus stands for the status of a row that matches no hash.
const driftedStatus = "DRIFTED"

func shownStatus(status string, drifted bool) string {
	if drifted {
		return driftedStatus
	}
	return status
}

func listState(ctx context.Context, a *app, place *stateFlags, asJSON bool) error {
	d, err := a.states.openState(ctx, place, asJSON)
	if err != nil {
		return err
	}
	defer d.at.close()
	snapshot, err := d.at.Load(ctx)
	if err != nil {
		return err
	}
	list := engine.ListState(snapshot)
	if asJSON {
		document := stateListDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true, State: d.at.Label, Nodes: []stateNode{}}
		for _, n := range list {
			document.Nodes = append(document.Nodes, stateNode{n.ID, n.Type, n.Provider, n.Status, n.Drifted, append([]string{}, n.Dependencies...)})
		}
		return jsondoc.Print(a.Out, document)
	}
	if len(list) == 0 {
		_, err := fmt.Fprintln(a.Out, a.Out.Styled(terminal.Faint, "the state is empty"))
		return err
	}
	rows := make([][]string, len(list))
	for i, n := range list {
		rows[i] = []string{n.ID, n.Type, shownStatus(n.Status, n.Drifted)}
	}
	return a.Out.Table([]string{"NODE", "TYPE", "STATUS"}, rows, func(i int, line string) string {
		if !list[i].Drifted {
			return line
		}
		return strings.TrimSuffix(line, driftedStatus) + a.Out.Styled(terminal.Notice, driftedStatus)
	})
}

// stateShowCommand shows one row.
type stateShowCommand struct {
	*app

	place  stateFlags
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
	c.place.register(cmd)
	c.place.registerStack(cmd)
	c.format.registerJSON(cmd)
	cmd.Flags().BoolVarP(&c.reveal, "reveal", "r", false, "print sensitive values as plain text")
	return cmd
}

// stateShowDocument is what state show prints as JSON (cli.md 8).
type stateShowDocument struct {
	SchemaVersion   int            `json:"schema_version"`
	OK              bool           `json:"ok"`
	State           string         `json:"state"`
	NodeID          string         `json:"node_id"`
	Type            string         `json:"type"`
	Provider        string         `json:"provider"`
	ProviderVersion string         `json:"provider_version"`
	Status          string         `json:"status"`
	Drifted         bool           `json:"drifted"`
	PreventDestroy  bool           `json:"prevent_destroy"`
	DependsOn       []string       `json:"depends_on"`
	Properties      jsondoc.Values `json:"properties"`
	Outputs         jsondoc.Values `json:"outputs"`
}

func (c *stateShowCommand) showState(ctx context.Context, id string) error {
	if c.reveal && c.place.stack != "" {
		return model.Errorf(model.SecretsError, model.ClassUser, "the values of a Stack are sealed with the operator's key, which the command line does not have; leave --reveal out")
	}
	d, err := c.states.openState(ctx, &c.place, c.format.json)
	if err != nil {
		return err
	}
	defer d.at.close()
	snapshot, err := d.at.Load(ctx)
	if err != nil {
		return err
	}
	row, err := engine.ShowState(snapshot, id)
	if err != nil {
		return err
	}
	e, err := d.engine(c.runs)
	if err != nil {
		return err
	}
	schema := e.Registry.Schemas().Type(row.Type)
	secrecy := plan.NewSecrecy(e.Registry.Schemas(), nil, snapshot)
	outputs, err := d.outputs(row, schema, secrecy, c.reveal)
	if err != nil {
		return err
	}
	document := &stateShowDocument{
		SchemaVersion: jsondoc.SchemaVersion, OK: true, State: d.at.Label, NodeID: id, Type: row.Type, Provider: row.Provider,
		ProviderVersion: row.ProviderVersion, Status: row.Status, Drifted: row.InputHash == "", PreventDestroy: row.PreventDestroy,
		DependsOn: append([]string{}, row.Dependencies...), Properties: veiled(row.Properties, schema, c.reveal, func(string) bool { return false }), Outputs: outputs,
	}
	if c.format.json {
		return jsondoc.Print(c.Out, document)
	}
	_, err = fmt.Fprint(c.Out, document.text(c.Out))
	return err
}

// outputs are those of a row as they are shown; reveal opens what is sealed.
func (d *stateDesk) outputs(row *state.Row, schema *model.ResourceType, secrecy *plan.Secrecy, reveal bool) (map[string]any, error) {
	if !reveal {
		return veiled(row.Outputs, schema, false, func(name string) bool {
			return schema != nil && plan.Derived(schema, name, row.Properties, secrecy.Value)
		}), nil
	}
	known, err := session(d.project, d.at.given)
	if err != nil {
		return nil, err
	}
	opened := make(map[string]any, len(row.Outputs))
	for _, name := range slices.Sorted(maps.Keys(row.Outputs)) {
		if opened[name], err = known.Unseal(row.Outputs[name], row.RowUID, name); err != nil {
			return nil, err
		}
	}
	return opened, nil
}

// veiled is fields without those that have something secret in them, as a plan has them: a
// handle or a sealed value at any depth and, unless it is revealed, what the schema calls
// sensitive, or derived says is made from a secret, and was recorded as it is.
func veiled(fields map[string]any, schema *model.ResourceType, reveal bool, derived func(name string) bool) map[string]any {
	shown := make(map[string]any, len(fields))
	for name, v := range fields {
		declared := false
		if schema != nil && !reveal && v != nil {
			f := schema.Field(name)
			declared = f != nil && f.Sensitive && !f.FromSource
		}
		if declared || derived(name) || model.HoldsSealed(v) || model.HoldsSecret(v) {
			v = sensitive
		}
		shown[name] = v
	}
	return shown
}

// text is the row as people read it, one field a line.
func (d *stateShowDocument) text(s terminal.Screen) string {
	var b strings.Builder
	line := func(name, value string) { fmt.Fprintf(&b, "  %-12s%s\n", name, value) }
	b.WriteString(s.Styled(terminal.Strong, safetext.Name(d.NodeID)) + "\n")
	line("type", safetext.Name(d.Type))
	line("provider", safetext.Name(strings.TrimSpace(d.Provider+" "+d.ProviderVersion)))
	if d.Drifted {
		line("status", s.Styled(terminal.Notice, driftedStatus)+" ("+safetext.Name(d.Status)+", and the next plan cannot take it for unchanged)")
	} else {
		line("status", safetext.Name(d.Status))
	}
	guard := "none"
	if d.PreventDestroy {
		guard = "prevent_destroy"
	}
	line("guard", guard)
	for i, id := range d.DependsOn {
		name := ""
		if i == 0 {
			name = "depends on"
		}
		line(name, safetext.Name(id))
	}
	for _, part := range []struct {
		name   string
		fields map[string]any
	}{{"inputs", d.Properties}, {"outputs", d.Outputs}} {
		if len(part.fields) == 0 {
			fmt.Fprintf(&b, "%s: none\n", part.name)
			continue
		}
		fmt.Fprintf(&b, "%s:\n", part.name)
		for _, name := range slices.Sorted(maps.Keys(part.fields)) {
			fmt.Fprintf(&b, "  %s = %s\n", safetext.Name(name), safetext.Line(model.ReprWith(part.fields[name], markerText)))
		}
	}
	return b.String()
}

// markerText is how what is no plain value is shown.
func markerText(v model.Value) (string, bool) {
	if v == sensitive {
		return sensitive, true
	}
	if ref, ok := model.AsReference(v); ok {
		return safetext.Name(ref.NodeID + "." + ref.Output), true
	}
	if key, ok := model.AsStackOutput(v); ok {
		return safetext.Name("output " + key), true
	}
	return "", false
}
