package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"time"

	_ "modernc.org/sqlite" // the driver "sqlite"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/group"
	"github.com/atlantide-org/atlantide-operator/engine/state/legacy"
)

// Options of a Store.
type Options struct {
	// Path is the database file. The first write creates it with mode 0600; until then the store reads as empty.
	Path string
	// Installation owns the partitions that are made; "" = state.CommandLineInstallation.
	Installation string
	// Timeout limits one operation, including waits for other processes. The default of 40 s exceeds SQLite's busy
	// timeout, so that the more specific busy error is the one reported.
	Timeout time.Duration
	Now     func() time.Time // clock for lock expiry; nil = time.Now

	// Backup saves the content of a legacy file before the first locked write converts it. An error aborts the
	// conversion. If it is nil, a legacy file is read-only.
	Backup func(ctx context.Context, s *state.Snapshot) error
	// Imported converts the secrets of release 0.3; see legacy.Schema.
	Imported func(ctx context.Context, s *state.Snapshot) error
	// Observe is called after every committed transaction. It may be nil.
	Observe func()
}

// Store implements state.Backend. It is safe for concurrent use.
type Store struct {
	options Options
	legacy  legacy.Schema
	group   *group.Writer

	mu   sync.Mutex
	db   *sql.DB     // nil until the file is there
	file os.FileInfo // of the file that db has open
	// immutable reads the file if its directory is read-only. It is opened on demand.
	immutable *sql.DB
	// checked is set once the file has passed checkPlainTables.
	checked  bool
	prepared statements // of db; nil before the first commit
}

var _ state.Backend = (*Store)(nil)

// New returns a store for the file without opening it.
func New(o Options) *Store {
	if o.Installation == "" {
		o.Installation = state.CommandLineInstallation
	}
	if o.Timeout == 0 {
		o.Timeout = 40 * time.Second
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Observe == nil {
		o.Observe = func() {}
	}
	s := &Store{options: o}
	s.legacy = newLegacySchema(o)
	s.group = group.New(s.commit)
	return s
}

// Label implements state.Backend: the path of the file.
func (s *Store) Label() string { return s.options.Path }

// StackPartitions implements state.StackLister. No operator keeps its state in a file.
func (s *Store) StackPartitions(context.Context, string, int) ([]state.Partition, error) {
	return nil, nil
}

// Supersede implements state.Superseder. A file has no orphans.
func (s *Store) Supersede(context.Context, string) (bool, error) { return false, nil }

// Close closes the database.
func (s *Store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var err error
	for _, db := range []*sql.DB{s.db, s.immutable} {
		if db != nil {
			err = errors.Join(err, db.Close())
		}
	}
	s.db, s.immutable, s.checked, s.prepared = nil, nil, false, nil
	return err
}

// ownerOnly is the mode of the database file. SQLite copies it to the sidecar files.
const ownerOnly = 0o600

// open returns the database, or nil if the file does not exist and create is false.
func (s *Store) open(create bool) (*sql.DB, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.db != nil {
		return s.db, nil
	}
	info, err := os.Stat(s.options.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && !create:
		return nil, nil
	case errors.Is(err, fs.ErrNotExist):
		if err := makeFile(s.options.Path); err != nil {
			return nil, err
		}
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, errors.New("it is no file")
	}
	if s.file, err = os.Stat(s.options.Path); err != nil {
		return nil, err
	}
	if err := checkSidecars(s.options.Path); err != nil {
		return nil, err
	}
	s.db, err = sql.Open("sqlite", s.dsn())
	return s.db, err
}

// checkSameFile fails if the open file was replaced or removed. Other processes would then lock a different file and never
// see our writes.
func (s *Store) checkSameFile() error {
	s.mu.Lock()
	opened := s.file
	s.mu.Unlock()
	now, err := os.Stat(s.options.Path)
	if err == nil && os.SameFile(opened, now) {
		return nil
	}
	return stateError(model.ClassUser, nil, s.options.Path+" was replaced or removed while it was in use, and nothing more is written: bring it back from a backup, and look at what the last run did")
}

// makeFile creates an empty file without following a symlink (RF-25). It tolerates a concurrent creation.
func makeFile(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, ownerOnly)
	if errors.Is(err, fs.ErrExist) {
		if _, err := os.Stat(path); err == nil {
			return nil
		}
		return errors.New("it is a link that leads nowhere; remove it, or bring back what it leads to")
	}
	if err != nil {
		return err
	}
	return f.Close()
}

// dsn returns the connection string: WAL mode for concurrent readers, and commits that are durable on return.
func (s *Store) dsn() string {
	return s.uri(url.Values{"_txlock": {"immediate"}, "_pragma": {
		"busy_timeout(30000)", "journal_mode(WAL)", "synchronous(FULL)", "foreign_keys(1)", "trusted_schema(0)"}})
}

func (s *Store) uri(settings url.Values) string {
	path, err := filepath.Abs(s.options.Path)
	if err != nil {
		path = s.options.Path
	}
	return (&url.URL{Scheme: "file", Path: path, RawQuery: settings.Encode()}).String()
}

// errLegacySchema means that the file has the legacy schema.
var errLegacySchema = errors.New("the file has the older form")

// read runs body in a read transaction. It skips body if the file is missing or empty, and returns errLegacySchema for a
// legacy file.
func (s *Store) read(ctx context.Context, body func(ctx context.Context, tx *sql.Tx) error) error {
	db, err := s.open(false)
	if err != nil || db == nil {
		return err
	}
	return s.inTx(ctx, db, &sql.TxOptions{ReadOnly: true}, func(tx *sql.Tx) error {
		version, err := schemaVersion(ctx, tx)
		if err != nil {
			return err
		}
		if version == 0 {
			return s.refuseLegacy(ctx, tx)
		}
		if err := supported(version); err != nil {
			return err
		}
		return body(ctx, tx)
	})
}

// write migrates the file if needed and runs body in the same exclusive write transaction.
func (s *Store) write(ctx context.Context, body func(ctx context.Context, tx *sql.Tx) error) error {
	db, err := s.openWritable()
	if err != nil {
		return err
	}
	return s.writeTx(ctx, db, func(tx *sql.Tx) error {
		if err := s.upgrade(ctx, tx); err != nil {
			return err
		}
		return body(ctx, tx)
	})
}

func (s *Store) openWritable() (*sql.DB, error) {
	db, err := s.open(true)
	if err != nil {
		return nil, err
	}
	return db, s.checkSameFile()
}

func (s *Store) writeTx(ctx context.Context, db *sql.DB, body func(*sql.Tx) error) error {
	err := s.transact(ctx, db, nil, body)
	if err == nil {
		s.options.Observe()
	}
	return err
}

// upgrade migrates the tables. It returns errLegacySchema for a legacy file.
func (s *Store) upgrade(ctx context.Context, tx *sql.Tx) error {
	version, err := schemaVersion(ctx, tx)
	if err != nil {
		return err
	}
	if version == 0 {
		if err := s.refuseLegacy(ctx, tx); err != nil {
			return err
		}
	}
	return migrate(ctx, tx, version, s.options.Now())
}

// writeExisting is like write but does nothing if the file does not exist.
func (s *Store) writeExisting(ctx context.Context, body func(ctx context.Context, tx *sql.Tx) error) error {
	if db, err := s.open(false); err != nil || db == nil {
		return err
	}
	return s.write(ctx, body)
}

func (s *Store) refuseLegacy(ctx context.Context, tx *sql.Tx) error {
	older, err := s.legacy.Present(ctx, conn{tx})
	if err == nil && older {
		err = errLegacySchema
	}
	return err
}

func (s *Store) inTx(ctx context.Context, db *sql.DB, o *sql.TxOptions, body func(*sql.Tx) error) error {
	err := s.transact(ctx, db, o, body)
	if o == nil || !o.ReadOnly || !isReadOnlyDir(err) {
		return err
	}
	still, openErr := s.openImmutable()
	if openErr != nil || still == nil {
		return err
	}
	return s.transact(ctx, still, o, body)
}

func (s *Store) transact(ctx context.Context, db *sql.DB, o *sql.TxOptions, body func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, o)
	if err != nil {
		return err
	}
	if err = s.checkPlainTables(ctx, tx); err == nil {
		err = body(tx)
	}
	if err != nil {
		_ = tx.Rollback() // keep the original error
		return err
	}
	return tx.Commit()
}

// do runs ours, or older if the file has the legacy schema.
func (s *Store) do(ctx context.Context, what string, ours, older func(ctx context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.options.Timeout)
	defer cancel()
	err := retryWhileBusy(ctx, func(ctx context.Context) error {
		err := ours(ctx)
		if errors.Is(err, errLegacySchema) {
			if err = older(ctx); errors.Is(err, errConverted) {
				err = ours(ctx)
			}
		}
		return err
	})
	return failure(what+" in "+s.options.Path, err)
}

// retryWhileBusy retries operation while the database is busy, in which case it had no effect. SQLite normally waits by
// itself, but not when several processes switch a new file to WAL mode.
func retryWhileBusy(ctx context.Context, operation func(context.Context) error) error {
	const pause = 20 * time.Millisecond
	for {
		err := operation(ctx)
		if !isBusy(err) {
			return err
		}
		again := time.NewTimer(pause)
		select {
		case <-again.C:
		case <-ctx.Done():
			again.Stop()
			return err
		}
	}
}

// conn adapts a transaction to legacy.Conn.
type conn struct{ tx *sql.Tx }

func (c conn) Query(ctx context.Context, query string, each func(scan func(...any) error) error, args ...any) error {
	rows, err := c.tx.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		if err := each(rows.Scan); err != nil {
			return err
		}
	}
	return rows.Err()
}

func (c conn) Exec(ctx context.Context, query string, args ...any) (int64, error) {
	result, err := c.tx.ExecContext(ctx, query, args...)
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

func stateError(class model.Class, cause error, message string) error {
	return &model.Error{Kind: model.StateError, Class: class, Message: message, Cause: cause}
}
