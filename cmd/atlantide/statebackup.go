package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/report"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/snapshot"
)

// stateBackupCommand writes a snapshot of the state.
type stateBackupCommand struct {
	*app

	state stateFlags
	force bool
}

func newStateBackup(a *app) *cobra.Command {
	c := &stateBackupCommand{app: a}
	cmd := &cobra.Command{
		Use:   "backup [OPTIONS] [PATH]",
		Short: "Keep the state in a file",
		Long: "Keep the state in a file for its owner alone, by default atlantide-state-SERIAL-TIME" + snapshot.Suffix + " in the\n" +
			"working directory. The state is locked meanwhile. Sealed values stay sealed.",
		Args: arguments(0, "PATH"),

		DisableFlagsInUseLine: true,
		RunE:                  func(cmd *cobra.Command, args []string) error { return c.backupState(cmd.Context(), args) },
	}
	cmd.Flags().SortFlags = false
	c.state.registerLocking(cmd)
	c.state.registerStack(cmd)
	cmd.Flags().BoolVar(&c.force, "force", false, "replace a file that is there")
	return cmd
}

func (c *stateBackupCommand) backupState(ctx context.Context, args []string) error {
	given, err := snapshotPath(args)
	if err != nil {
		return err
	}
	ps, err := c.states.openState(ctx, &c.state, false)
	if err != nil {
		return err
	}
	defer ps.target.close()
	if given != "" {
		if err := ps.checkSnapshotPath(given); err != nil {
			return err
		}
	}
	e, err := ps.engine(c.runs)
	if err != nil {
		return err
	}
	kept := snapshotWriter{path: given, force: c.force}
	if err := e.BackupState(ctx, ps.target.Place, kept.keep); err != nil {
		return err
	}
	return c.Out.Success("kept", fmt.Sprintf("%s of serial %d in %s", report.SnapshotSize(kept.snapshot), kept.snapshot.Serial, safetext.Name(kept.path)))
}

// snapshotPath returns the PATH argument, or "" without one.
func snapshotPath(args []string) (string, error) {
	switch {
	case len(args) == 0:
		return "", nil
	case args[0] == "":
		return "", errors.New("the name of the snapshot is empty")
	case strings.ContainsRune(args[0], 0):
		return "", fmt.Errorf("the name of the snapshot, '%s', holds a NUL", sourcetree.Shown(args[0]))
	}
	return args[0], nil
}

// checkSnapshotPath refuses a path that a snapshot must not be written to.
func (ps *projectState) checkSnapshotPath(given string) error {
	if err := ps.project.CheckNoEscape(model.StateError, "the snapshot", given); err != nil {
		return err
	}
	return ps.refuseProjectFile(given)
}

// refuseProjectFile protects the project file, the database and the secrets from being overwritten,
// even with --force.
func (ps *projectState) refuseProjectFile(path string) error {
	own := []string{ps.project.File}
	if database := ps.target.settings.Path; database != "" {
		own = append(own, database, database+"-wal", database+"-shm", database+"-journal") // SQLite's companion files
	}
	if settings, err := ps.project.Secrets(ps.target.database, os.Getenv); err == nil {
		own = append(own, settings.Key, settings.Store, settings.Store+".lock")
	}
	info, missing := os.Stat(path)
	for _, name := range own {
		if name == "" {
			continue
		}
		other, err := os.Stat(name)
		// Compare paths too: a file that does not exist yet may be created later, over the snapshot.
		if ps.project.Abs(name) == ps.project.Abs(path) || missing == nil && err == nil && os.SameFile(info, other) {
			return model.Errorf(model.StateError, model.ClassUser, "%s is a file of the project itself, which a snapshot must not replace; choose another name", sourcetree.Shown(path))
		}
	}
	return nil
}

// snapshotWriter writes the one snapshot of a command.
type snapshotWriter struct {
	path     string // if empty, keep generates a name in the working directory and stores it here
	force    bool
	snapshot *state.Snapshot // nil until it has been written
}

// keep implements engine.BackupFunc.
func (k *snapshotWriter) keep(_ context.Context, s *state.Snapshot) (err error) {
	path := k.path
	if path == "" {
		path, err = writeTimestamped(s, filepath.Clean, k.force)
	} else {
		err = snapshot.Write(path, s, k.force)
	}
	if err == nil {
		k.path, k.snapshot = path, s
	}
	return err
}

// withBackup runs a change of the state, with a snapshot first if wanted. It prints the snapshot's
// path even if the change fails.
func withBackup(out terminal.Screen, wanted bool, change func(engine.BackupFunc) error) error {
	if !wanted {
		return change(nil)
	}
	var kept snapshotWriter
	err := change(kept.keep)
	if kept.snapshot == nil {
		return err
	}
	return cmp.Or(err, out.Success("kept", "the state in "+safetext.Name(kept.path)))
}

// writeTimestamped writes a snapshot named after its serial and the time. place turns the name into a
// path. If the file exists, the next second is tried.
func writeTimestamped(s *state.Snapshot, place func(name string) string, force bool) (path string, err error) {
	const tries = 60
	at := time.Now()
	for i := range tries {
		path = place(snapshot.Name(s.Serial, at.Add(time.Duration(i)*time.Second)))
		if err = snapshot.Write(path, s, force); !errors.Is(err, fs.ErrExist) {
			break
		}
	}
	return path, err
}
