package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// stateMigrateCommand copies a state to or from the remote backend.
type stateMigrateCommand struct {
	*app

	from, toLocal string
	force         bool
	confirm       confirmFlags
}

func newStateMigrate(a *app) *cobra.Command {
	c := &stateMigrateCommand{app: a}
	cmd := &cobra.Command{
		Use:   "migrate [OPTIONS]",
		Short: "Copy the state from the local database to the remote backend, or back",
		Long: "Copy the state, nodes and outputs, from a local database to the remote backend of " + project.FileName + " or, with\n" +
			"--to-local, back. Both are locked meanwhile. The source stays as it is.",
		Args: arguments(0),

		DisableFlagsInUseLine: true,
		RunE: func(cmd *cobra.Command, _ []string) error {
			for name, value := range map[string]string{"from": c.from, "to-local": c.toLocal} {
				if cmd.Flags().Changed(name) && value == "" {
					return &usageError{cmd, fmt.Errorf("the path of --%s is empty", name)}
				}
			}
			if c.from != "" && c.toLocal != "" {
				return &usageError{cmd, errors.New("--from and --to-local are the two directions; give one of them")}
			}
			return c.migrateState(cmd.Context())
		},
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().StringVar(&c.from, "from", "", "copy from the local database `PATH` (default that of "+project.FileName+")")
	cmd.Flags().StringVar(&c.toLocal, "to-local", "", "copy from the remote backend to the local database `PATH`")
	cmd.Flags().BoolVar(&c.force, "force", false, "replace what the destination has")
	c.confirm.register(cmd)
	return cmd
}

// migration is the source and destination of a copy.
type migration struct {
	project   *project.Project
	from, to  *target
	localPath string // the local database, as it was given
	toLocal   bool
}

func (c *stateMigrateCommand) migrateState(ctx context.Context) error {
	m, err := c.openMigration(ctx)
	if err != nil {
		return err
	}
	defer m.from.close()
	defer m.to.close()
	m.from.printBanner(c.Out)
	fmt.Fprintln(c.Out, c.Out.Styled(terminal.Faint, "   to: "+safetext.Name(m.to.Label)))
	if err := cmp.Or(m.from.choosePartition(ctx, ""), m.to.choosePartition(ctx, "")); err != nil {
		return err
	}
	source, err := m.from.Load(ctx)
	if err != nil {
		return err
	}
	destination, err := m.to.Load(ctx)
	if err != nil {
		return err
	}
	shown, err := engine.PreviewMigration(source, destination, m.to.Place, c.force)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.Out, report.StateSize(shown.Source)+" to copy")
	if shown.Destination.Nodes > 0 {
		fmt.Fprintln(c.Out, report.StateSize(shown.Destination)+" of the destination to be replaced; what they stand for is not destroyed")
	}
	if err := c.confirm.ask(ctx, c.Console, "Copy the state?"); err != nil {
		return err
	}
	e, err := c.runs.stateEngine(m.project, m.to.settings)
	if err != nil {
		return err
	}
	copied, err := e.MigrateState(ctx, m.from.Place, m.to.Place, shown)
	if err != nil {
		return err
	}
	if err := c.Out.Success("migrated", report.StateSize(copied)); err != nil {
		return err
	}
	printStale(c.Console, m)
	return nil
}

// openMigration opens source and destination. The source must exist (cli.md 12).
func (c *stateMigrateCommand) openMigration(ctx context.Context) (*migration, error) {
	p, err := c.projects.project()
	if err != nil {
		return nil, err
	}
	remote, err := p.State("", os.Getenv)
	if err != nil {
		return nil, err
	}
	if remote.Backend == project.BackendLocal {
		return nil, model.Errorf(model.StateError, model.ClassUser, "there is no remote backend to migrate to or from: set 'backend' of [state] in %s", project.FileName)
	}
	m := &migration{project: p, toLocal: c.toLocal != "", localPath: c.from}
	switch {
	case m.toLocal:
		m.localPath = c.toLocal
	case m.localPath == "":
		m.localPath = p.LocalState()
		if err := p.CheckLocalState(); err != nil {
			return nil, err
		}
	}
	settings, err := p.State(m.localPath, os.Getenv)
	if err != nil {
		return nil, err
	}
	if !m.toLocal && !isFile(settings.Path) {
		return nil, model.Errorf(model.StateError, model.ClassUser, "there is no local database %s to migrate; name it with --from", sourcetree.Shown(m.localPath))
	}
	local, err := c.states.targetOf(ctx, p, m.localPath, settings, c.Out)
	if err != nil {
		return nil, err
	}
	other, err := c.states.targetOf(ctx, p, "", remote, c.Out)
	if err != nil {
		local.close()
		return nil, err
	}
	m.from, m.to = local, other
	if m.toLocal {
		m.from, m.to = other, local
	}
	return m, nil
}

// printStale says which side is stale, and what to do with it.
func printStale(con *terminal.Console, m *migration) {
	text := safetext.Name(m.from.Label) + " is stale now: what runs on " + safetext.Name(m.to.Label) + " does not change it. "
	if m.toLocal {
		text += fmt.Sprintf("%s still names it: put state = %s there in place of [state], or commands go on using it.", safetext.Name(m.project.File), m.projectFilePath(m.localPath))
	} else {
		text += "Keep it until a plan shows no changes, then delete it."
	}
	fmt.Fprintln(con.Out, con.Out.Wrap(text))
	for _, moved := range m.movedSecrets() {
		con.Out.Note(moved)
	}
}

// projectFilePath quotes a path for the project file, relative to the root if it is below it.
func (m *migration) projectFilePath(path string) string {
	path = m.project.Abs(path)
	if rel, err := filepath.Rel(m.project.Root, path); err == nil && filepath.IsLocal(rel) {
		path = rel
	}
	return strconv.Quote(path)
}

// movedSecrets returns a note for each secrets file whose default path changes with the migration.
// Sealed values can only be read with the original key.
func (m *migration) movedSecrets() []string {
	before, err := m.project.Secrets(m.from.database, os.Getenv)
	if err != nil {
		return nil
	}
	after, err := m.project.Secrets(m.to.database, os.Getenv)
	if err != nil {
		return nil
	}
	var notes []string
	for _, f := range []struct{ what, before, after string }{{"install key", before.Key, after.Key}, {"secret store", before.Store, after.Store}} {
		switch {
		case f.before == f.after || !isFile(f.before):
		case isFile(f.after):
			notes = append(notes, fmt.Sprintf("the %s %s is used from now on, no more %s; they must be the same", f.what, f.after, f.before))
		default:
			notes = append(notes, fmt.Sprintf("the %s %s is looked for at %s from now on; copy it there", f.what, f.before, f.after))
		}
	}
	return notes
}

// isFile reports whether the path is a regular file.
func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
