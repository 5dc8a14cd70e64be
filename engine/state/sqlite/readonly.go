package sqlite

import (
	"database/sql"
	"errors"
	"net/url"
	"os"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// isReadOnlyDir reports whether a read failed because SQLite cannot create its WAL index in the file's directory.
func isReadOnlyDir(err error) bool {
	e, ok := errors.AsType[*sqlite.Error](err)
	return ok && (e.Code() == sqlite3.SQLITE_READONLY_DIRECTORY || e.Code() == sqlite3.SQLITE_READONLY_CANTINIT)
}

// openImmutable opens the file as immutable, for a user who can write neither it nor its directory. It returns nil if a
// non-empty WAL file exists, because the main file alone is then out of date.
func (s *Store) openImmutable() (*sql.DB, error) {
	if journal, err := os.Stat(sidecarBase(s.options.Path) + "-wal"); err == nil && journal.Size() > 0 {
		return nil, nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.immutable != nil {
		return s.immutable, nil
	}
	settings := url.Values{"mode": {"ro"}, "immutable": {"1"}, "_pragma": {"trusted_schema(0)"}}
	var err error
	s.immutable, err = sql.Open("sqlite", s.uri(settings))
	return s.immutable, err
}
