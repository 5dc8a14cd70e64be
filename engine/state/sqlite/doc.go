// Package sqlite implements the local state store: one file that several processes on a machine can use concurrently.
// Its tables mirror those of the Postgres store, and its lock is a row in them.
//
// It must never know who holds the lock, the language, a provider or any file but its own.
//
// # Files
//
// File and schema:
//   - store.go: Store, opening the file, transactions and retries
//   - driver.go: the entry for state.Registry
//   - readonly.go: reading from a read-only directory
//   - untrusted.go: rejecting views, triggers and planted sidecar files
//   - migrate.go: running the SQL files in migrations/
//   - legacy.go: reading and converting the legacy schema
//   - health.go: health checks
//   - errors.go: classifying SQLite's errors
//
// State:
//   - read.go: Load and Serial
//   - commit.go: the fenced write
//   - statements.go: the prepared statements of a commit
//   - locks.go: the store-backed lock
//   - identity.go: the installation id
package sqlite
