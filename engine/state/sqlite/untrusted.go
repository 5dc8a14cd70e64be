package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
)

// A state file is untrusted, because it may come with a repository. Views, triggers, generated columns and expressions
// in indexes, defaults or checks can take unbounded time or memory, so they are rejected before the first read.

// unsafeObjectQuery finds the first such object. SQLite verifies the type and names of a sqlite_master row against its SQL, but
// not the root page of a trigger; a virtual table has no root page. The query avoids listing the columns of a view,
// which would make SQLite expand it.
const unsafeObjectQuery = `select o.type, o.name from sqlite_master o
	where lower(o.tbl_name) in ('schema_migrations', 'partitions', 'nodes', 'pending_destroys', 'outputs', 'meta', 'locks')
	and case
		when o.type not in ('table', 'index') or coalesce(o.rootpage, 0) = 0 then true
		when o.type = 'index' then exists (select 1 from pragma_index_xinfo(o.name) as x where x.cid = -2) or instr(lower(o.sql), 'where') > 0
		else exists (select 1 from pragma_table_xinfo(o.name) as c where c.hidden <> 0 or instr(c.dflt_value, '(') > 0)
			or instr(replace(lower(o.sql), 'check (epoch <= epoch_minted)', ''), 'check') > 0
	end
	order by o.type not in ('view', 'trigger')
	limit 1`

// checkPlainTables rejects a file whose tables are not plain tables. The check runs once per open file.
func (s *Store) checkPlainTables(ctx context.Context, tx *sql.Tx) error {
	s.mu.Lock()
	checked := s.checked
	s.mu.Unlock()
	if checked {
		return nil
	}
	var kind, name string
	switch err := tx.QueryRowContext(ctx, unsafeObjectQuery).Scan(&kind, &name); {
	case errors.Is(err, sql.ErrNoRows):
	case err != nil:
		return err
	case kind == "table", kind == "index":
		return stateError(model.ClassUser, nil, fmt.Sprintf("the %s '%s' of the state file is virtual or computes something, which no release makes: whoever made the file may run what they like, so restore it from a backup", kind, sourcetree.Shown(name)))
	default:
		return stateError(model.ClassUser, nil, fmt.Sprintf("the state file has a %s '%s' where only tables are read, which no release makes: drop it, or restore the file from a backup", kind, sourcetree.Shown(name)))
	}
	s.mu.Lock()
	s.checked = true
	s.mu.Unlock()
	return nil
}

// checkSidecars rejects sidecar files (-wal, -shm, -journal) that are not regular files, since a repository may have
// planted them. SQLite itself would report a symlink as a permission error, and block on a FIFO.
func checkSidecars(path string) error {
	path = sidecarBase(path)
	for _, suffix := range []string{"-wal", "-shm", "-journal"} {
		info, err := os.Lstat(path + suffix)
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return err
		case !info.Mode().IsRegular():
			return stateError(model.ClassUser, nil, fmt.Sprintf("%s belongs to the state file and must be a file, not a link or a device: remove it", sourcetree.Shown(path+suffix)))
		}
	}
	return nil
}

// sidecarBase returns the path that SQLite names the sidecar files after: the database's, with symlinks resolved.
func sidecarBase(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}
