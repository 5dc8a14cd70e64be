package project

import (
	"path/filepath"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// The backends of a state (cli.md 2).
const (
	BackendLocal    = "local"
	BackendPostgres = "postgres"
)

// EnvDSN is the environment variable for the DSN, used if the project file sets none.
const EnvDSN = "ATLANTIDE_STATE_DSN"

// State holds the location of the state and the settings of its lock.
type State struct {
	Backend string
	Path    string // of the local database, absolute
	Shown   string // Path as the state's label shows it (cli.md 5)
	DSN     string // of a postgres backend
	DSNFile string // the untrusted project file that DSN came from; empty if it came from the environment
	Schema  string // "" = the store's default
	// Overridden is the remote backend that --state overrides, if any.
	Overridden string

	LockTTL, LockRenew *time.Duration // nil = not set
	LockSkewMargin     *time.Duration // nil = not set
	NodeTimeout        time.Duration  // 0 = not set
}

// State returns the state settings. given is the path from --state; unless empty, it overrides the project file.
func (p *Project) State(given string, getenv func(string) string) (State, error) {
	table, _ := p.settings.table("state")
	s := State{Backend: BackendLocal, LockTTL: table.seconds("lock_ttl"), LockRenew: table.seconds("lock_renew_interval"), LockSkewMargin: table.seconds("lock_skew_margin")}
	if margin := s.LockSkewMargin; margin != nil && *margin < 0 {
		return s, model.Errorf(model.StateError, model.ClassUser, "[state] lock_skew_margin in %s is %s and must not be negative", p.File, *margin)
	}
	if timeout := table.seconds("node_timeout"); timeout != nil {
		if *timeout <= 0 {
			return s, model.Errorf(model.StateError, model.ClassUser, "[state] node_timeout in %s is %s and must be positive", p.File, *timeout)
		}
		s.NodeTimeout = *timeout
	}
	backend, ok := table.text("backend")
	if !ok {
		if table["dsn"] != nil || table["schema"] != nil {
			return s, model.Errorf(model.StateError, model.ClassUser, "[state] in %s has a dsn or a schema and no backend; set backend to '%s', or to '%s' to leave them unused", p.File, BackendPostgres, BackendLocal)
		}
		backend = BackendLocal
	}
	if given != "" {
		s.Path, s.Shown = p.Abs(given), given
		if backend != BackendLocal {
			s.Overridden = backend
		}
		return s, p.CheckNoEscape(model.StateError, "the local database", given)
	}
	s.Backend = backend
	switch backend {
	case BackendLocal:
		s.Path = p.LocalState()
		s.Shown = s.Path
		return s, p.CheckLocalState()
	case BackendPostgres:
		err := p.postgresState(&s, table, getenv)
		return s, err
	default:
		return s, model.Errorf(model.StateError, model.ClassUser, "[state] backend '%s' in %s is unknown; there are: %s, %s", sourcetree.Shown(backend), p.File, BackendLocal, BackendPostgres)
	}
}

// CheckLocalState refuses a configured or default local database that is not a regular file inside the project.
func (p *Project) CheckLocalState() error {
	what := "the local database"
	if name, ok := p.settings.text("state"); ok && name != "" {
		what = "state in " + p.File + ":"
	}
	return p.checkInside(model.StateError, what, p.LocalState(), "name a database that lies elsewhere with --state")
}

// LocalState returns the absolute path of the project's local database, whichever backend is selected.
func (p *Project) LocalState() string {
	name, ok := p.settings.text("state")
	if !ok || name == "" {
		name = defaultState
	}
	return p.fromRoot(name)
}

func (p *Project) postgresState(s *State, table section, getenv func(string) string) error {
	s.DSN, _ = table.text("dsn")
	if s.DSN == "" {
		s.DSN = getenv(EnvDSN)
	} else {
		s.DSNFile = p.File
	}
	if s.DSN == "" {
		return model.Errorf(model.StateError, model.ClassUser, "[state] backend 'postgres' needs a dsn: set it in %s, or %s in the environment", p.File, EnvDSN)
	}
	s.Schema, _ = table.text("schema")
	return nil
}

// seconds reads a duration in seconds, clamped to one year. It returns nil if the key is not set.
func (s section) seconds(key string) *time.Duration {
	const most = 365 * 24 * 60 * 60
	var number float64
	switch v := s[key].(type) {
	case int64:
		number = float64(v)
	case float64:
		number = v
	default:
		return nil
	}
	if number != number { // NaN
		return nil
	}
	d := time.Duration(max(-most, min(number, most)) * float64(time.Second))
	return &d
}

// Parallelism returns the configured limit on concurrent provider operations, or 0 if it is not set.
func (p *Project) Parallelism() (int, error) {
	n, ok := p.settings["parallelism"].(int64)
	if !ok {
		return 0, nil
	}
	if n < 1 || n > MaxParallelism {
		return 0, userErrorf("parallelism in %s must be from 1 to %d, not %d", p.File, MaxParallelism, n)
	}
	return int(n), nil
}

// MaxParallelism is the largest allowed parallelism.
const MaxParallelism = 256

// InWorkingDir returns the absolute path of a file in the working directory.
func (p *Project) InWorkingDir(name string) string { return filepath.Join(p.working, name) }
