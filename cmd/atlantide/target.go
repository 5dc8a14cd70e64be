package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"
	"go.uber.org/zap"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/postgres"
	"github.com/atlantide-org/atlantide-operator/engine/state/sqlite"
)

// target is the state that a command works on: the one partition of a store, and its lock.
type target struct {
	engine.Place

	database string // the path from --state, if any
	settings project.State
	store    state.Backend
	close    func()
	stack    *state.Partition // the operator's partition that --stack names, or nil

	preloaded func() (*state.Snapshot, error) // waits for preload; nil without one
}

// stateFlags are the flags of every command that opens the state.
type stateFlags struct {
	path  string
	stack string        // "" = the command line's own partition
	wait  time.Duration // for a lock that another run holds
}

func (f *stateFlags) register(cmd *cobra.Command) {
	cmd.Flags().Var(nonEmptyValue{&f.path}, "state", "use the local database `PATH`, whatever "+project.FileName+" says")
}

// registerLocking is register for a command that takes the lock.
func (f *stateFlags) registerLocking(cmd *cobra.Command) {
	f.register(cmd)
	cmd.Flags().DurationVar(&f.wait, "lock-timeout", 0, "wait `DURATION`, as 90s or 5m, for a lock that another run holds")
}

// stateOpener opens the state store of a project and sets up its lock.
type stateOpener struct {
	*terminal.Console

	projects *projectOpener
	log      *logger
}

// target opens the project's state. It refuses an operator's database, which would look empty, so that
// a run would create every resource again.
func (o *stateOpener) target(ctx context.Context, p *project.Project, flags *stateFlags, messages terminal.Screen) (*target, error) {
	t, err := o.uncheckedTarget(ctx, p, flags, messages)
	if err != nil {
		return nil, err
	}
	err = t.choosePartition(ctx, flags.stack)
	if err == nil && t.stack != nil {
		err = o.joinOperator(ctx, p, t, flags.wait, messages)
	}
	if err != nil {
		t.printBanner(messages)
		t.close()
		return nil, err
	}
	return t, nil
}

// uncheckedTarget opens the project's state without reading or creating anything. Warnings go to messages.
func (o *stateOpener) uncheckedTarget(ctx context.Context, p *project.Project, flags *stateFlags, messages terminal.Screen) (*target, error) {
	settings, err := p.State(flags.path, os.Getenv)
	if err != nil {
		return nil, err
	}
	if settings.Overridden != "" {
		messages.Warning(fmt.Sprintf("--state %s is used; the %s backend that %s configures is not", safetext.Name(flags.path), safetext.Name(settings.Overridden), project.FileName))
	}
	t, err := o.targetOf(ctx, p, flags.path, settings, messages)
	if err == nil {
		t.Locker = o.waiting(t.Locker, flags.wait)
	}
	return t, err
}

// waiting makes a locker wait this long for a lock that is held.
func (o *stateOpener) waiting(locker lease.Locker, wait time.Duration) lease.Locker {
	if wait <= 0 {
		return locker
	}
	return &lease.WaitingLocker{Locker: locker, For: wait, Waiting: func(refused error) {
		o.Err.Note(fmt.Sprintf("waiting %s at most: %s", wait, safetext.Name(refused.Error())))
	}}
}

// targetOf opens the state that settings describe. database is the path from --state, if any.
func (o *stateOpener) targetOf(ctx context.Context, p *project.Project, database string, settings project.State, messages terminal.Screen) (*target, error) {
	times, err := lease.TimesOf(settings.LockTTL, settings.LockRenew)
	if err != nil {
		return nil, err
	}
	t := &target{database: database, settings: settings, Place: engine.Place{Partition: state.CommandLinePartition}}
	if err := o.openStore(ctx, p, t, messages); err != nil {
		return nil, err
	}
	t.Label = cmp.Or(settings.Shown, t.store.Label())
	if p.Profile != "" {
		t.Label += " (profile " + p.Profile + ")"
	}
	t.Identities = t.store
	t.Locker = &lease.StoreLocker{Records: t.store, Partition: t.Partition, Times: times}
	return t, nil
}

// preload starts to read the state for a plan, which takes about as long as the evaluation of its
// config. stop cancels the read and waits for it.
func (t *target) preload(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	t.preloaded = sync.OnceValues(func() (*state.Snapshot, error) { return t.Load(ctx) })
	var reading sync.WaitGroup
	reading.Go(func() { _, _ = t.preloaded() }) // loadForPlan gets the result
	return func() {
		cancel()
		reading.Wait()
	}
}

// loadForPlan returns the preloaded state, or loads it now.
func (t *target) loadForPlan(ctx context.Context) (*state.Snapshot, error) {
	if t.preloaded != nil {
		return t.preloaded()
	}
	return t.Load(ctx)
}

// owner returns the owner of the state's resources. The engine fills in the installation id. The nil
// UUID is a placeholder for reads before the first run; no resource is ever tagged with it.
func (t *target) owner() model.Owner {
	if t.stack != nil {
		return t.stack.ResourceOwner()
	}
	return model.Owner{Installation: uuid.Nil.String(), Partition: t.Partition}
}

// holder returns who holds the state's lock, or "" if it is free.
func (t *target) holder(ctx context.Context) (string, error) {
	holds, err := t.store.Holds(ctx, t.Partition)
	for _, hold := range holds {
		if !hold.Expired() {
			return hold.Holder, err
		}
	}
	return "", err
}

func (o *stateOpener) openStore(ctx context.Context, p *project.Project, t *target, messages terminal.Screen) error {
	s, stores := t.settings, state.Registry{sqlite.Driver(), postgres.Driver()}
	installation := state.CommandLineInstallation
	if t.stack != nil {
		installation = t.stack.Installation
	}
	// The driver is chosen by backend, not by the DSN's scheme. Otherwise a project file could open a
	// local database and bypass the checks of its path.
	store, err := stores.Open(ctx, s.Backend, state.Settings{
		Address: cmp.Or(s.DSN, s.Path), AddressFile: s.DSNFile, AddressVariable: project.EnvDSN,
		Schema: s.Schema, Installation: installation, NoMigration: t.stack != nil, LockSkewMargin: s.LockSkewMargin,
		Backup: legacyBackup(p, messages), Imported: legacySecretsConverter(p, t.database),
	})
	if err != nil {
		return err
	}
	t.Store, t.Stacks = store, store
	t.store, t.close = store, func() {
		if err := store.Close(); err != nil {
			o.log.Named("state").Warn("the state store could not be closed", zap.Error(err))
		}
	}
	return nil
}

// legacyBackup returns the hook that snapshots a state of an older release before it is converted (ST-23).
func legacyBackup(p *project.Project, messages terminal.Screen) func(context.Context, *state.Snapshot) error {
	return func(_ context.Context, s *state.Snapshot) error {
		path, err := writeTimestamped(s, p.InWorkingDir, false)
		if err != nil {
			return err
		}
		messages.Note("the state is of an older release and is converted; what it held is kept in " + filepath.Base(path))
		return nil
	}
}

// legacySecretsConverter returns the hook that converts the secrets of a release 0.3 state (ST-22).
// The secret settings are read only if it is called.
func legacySecretsConverter(p *project.Project, database string) func(context.Context, *state.Snapshot) error {
	return func(ctx context.Context, s *state.Snapshot) error {
		session, err := newSecretSession(p, database)
		if err != nil {
			return err
		}
		return engine.Imported(session, uuid.NewString)(ctx, s)
	}
}

// printBanner prints the state's label, which comes before all other output (cli.md 5).
func (t *target) printBanner(s terminal.Screen) {
	fmt.Fprintln(s, s.Styled(terminal.Faint, "state: "+safetext.Name(t.Label)))
}
