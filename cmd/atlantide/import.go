package main

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/diagnostic"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// importCommand records existing resources in the state.
type importCommand struct {
	*app

	config    configFlags
	file      string
	state     stateFlags
	providers providerFlags
	format    formatFlags

	node, external, idField string

	dryRun, force, allowDrift, verbose bool
}

func newImport(a *app) *cobra.Command {
	c := &importCommand{app: a}
	cmd := &cobra.Command{
		Use:   "import [OPTIONS] [NODE_ID] [EXTERNAL_ID]",
		Short: "Record resources that exist and that the config declares",
		Long: "Record resources that exist and that the config declares, as if an apply had made them; they are only read. NODE_ID\n" +
			"is an id or a pattern, EXTERNAL_ID what the provider calls the one resource, where its name alone does not find it.\n" +
			"Without NODE_ID, list what the config declares and the state does not record.",
		Args: arguments(0, "NODE_ID", "EXTERNAL_ID"),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.importResources(cmd, args) },
	}
	flags := cmd.Flags()
	c.config.register(cmd)
	flags.StringVarP(&c.file, "config", "c", "", "the `CONFIG` that declares it (default config of "+project.FileName+")")
	c.state.registerLocking(cmd)
	c.state.registerStack(cmd)
	flags.Var(&c.config.defaultTags, "default-tag", "with --stack, one of its defaultTags as `KEY=VALUE`; repeatable")
	c.providers.register(cmd)
	flags.StringVar(&c.idField, "id-field", "", "the `FIELD` that EXTERNAL_ID is the value of, if not the type's own")
	flags.BoolVar(&c.dryRun, "dry-run", false, "say what would be imported; takes no lock and writes nothing")
	flags.BoolVar(&c.force, "force", false, "also what is recorded already; its row is written anew")
	flags.BoolVar(&c.allowDrift, "allow-drift", false, "also what is not as the config says; the next apply updates it")
	flags.BoolVarP(&c.verbose, "verbose", "v", false, "name what is recorded, and the inputs that could not be checked")
	c.format.registerJSON(cmd)
	return cmd
}

// parseArgs reads NODE_ID and EXTERNAL_ID.
func (c *importCommand) parseArgs(args []string) error {
	for i, to := range []*string{&c.node, &c.external} {
		if i >= len(args) {
			break
		}
		if *to = args[i]; *to == "" {
			return model.Errorf(model.AtlantideError, model.ClassUser, "%s is empty; leave it out, or say which it is", []string{"NODE_ID", "EXTERNAL_ID"}[i])
		}
	}
	if len(c.config.defaultTags) > 0 && c.state.stack == "" {
		return model.Errorf(model.AtlantideError, model.ClassUser, "--default-tag repeats the defaultTags of a Stack; give --stack as well")
	}
	if c.idField != "" && c.external == "" {
		return model.Errorf(model.AtlantideError, model.ClassUser, "--id-field says what EXTERNAL_ID is the value of; give EXTERNAL_ID as well")
	}
	return nil
}

func (c *importCommand) importResources(cmd *cobra.Command, args []string) error {
	if err := c.parseArgs(args); err != nil {
		return err
	}
	var config []string
	if cmd.Flags().Changed("config") {
		config = []string{c.file}
	}
	w, e, err := c.projects.load(cmd, &c.config, config)
	if err != nil {
		return err
	}
	defer w.Close()
	return c.importInto(cmd.Context(), w, e)
}

func (c *importCommand) importInto(ctx context.Context, w *workspace, e *evaluated) error {
	messages := c.Messages(c.format.json)
	at, err := c.states.target(ctx, w.Project, &c.state, messages)
	if err != nil {
		return err
	}
	defer at.close()
	if err := c.runs.configure(w.engine, w.Project, at.settings, 0); err != nil {
		return err
	}
	at.printBanner(messages)
	diagnostic.PrintWarnings(messages, e.Warnings...)
	session, err := at.secretSession(ctx, w.Project)
	if err != nil {
		return err
	}
	request := engine.ImportRequest{
		Compilation: e.Compilation, Place: at.WithSecrets(session), Owner: at.owner(), Access: at.restrict(c.providers.access(w.Project)),
		Node: c.node, ExternalID: c.external, IDField: c.idField, DryRun: c.dryRun, Force: c.force, AllowDrift: c.allowDrift,
	}
	if c.node == "" {
		return c.listImportable(ctx, w, at, e, request)
	}
	c.runs.writes = !c.dryRun
	result, failed := w.engine.Import(ctx, request)
	if result == nil {
		return w.RelativeError(failed, e.Config)
	}
	i := &report.Import{ImportReport: result, State: at.Label, Document: e.Document, DryRun: c.dryRun, Verbose: c.verbose}
	if c.format.json {
		failed = cmp.Or(failed, i.Err())
		return cmp.Or(i.PrintJSON(c.Out, e.Warnings, failed), alreadyPrinted(ctx, failed))
	}
	if _, err := fmt.Fprint(c.Out, i.Text(c.Out)); err != nil {
		return err
	}
	if failed == nil && result.Refused > 0 {
		return silentError(exitError)
	}
	return failed
}

// listImportable prints the nodes that the config declares and the state does not record.
func (c *importCommand) listImportable(ctx context.Context, w *workspace, at *target, e *evaluated, request engine.ImportRequest) error {
	snapshot, err := at.Load(ctx)
	if err != nil {
		return err
	}
	nodes := w.engine.Importable(request, snapshot)
	if c.format.json {
		return report.PrintImportableJSON(c.Out, nodes, at.Label, e.Warnings)
	}
	return report.PrintImportable(c.Out, nodes)
}
