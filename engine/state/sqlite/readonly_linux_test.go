package sqlite

import (
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// asStranger lets this test see the file system as somebody who owns nothing of it.
func asStranger(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		return // modes hold for everybody but root
	}
	const nobody = 65534
	runtime.LockOSThread()
	if err := syscall.Setfsuid(nobody); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := syscall.Setfsuid(0); err != nil {
			t.Fatal(err)
		}
		runtime.UnlockOSThread()
	})
}

func chmod(t *testing.T, path string, mode os.FileMode) {
	t.Helper()
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
}

// What a reader may not write he may read, unless a part of it lies in a journal.
func TestReadOnlyFolder(t *testing.T) {
	for _, c := range []struct {
		reason string
		open   bool // another process writes the file
	}{{"nobody writes", false}, {"somebody writes", true}} {
		t.Run(c.reason, func(t *testing.T) {
			dir := t.TempDir()
			chmod(t, filepath.Dir(dir), 0o755) // it is for its owner alone
			t.Cleanup(func() { chmod(t, dir, 0o755) })
			writer := open(t, filepath.Join(dir, "state.db"))
			row := &state.Row{ID: "s:local.Null:a", Type: "local.Null", Provider: "local", Status: state.StatusCreated}
			if err := writer.Commit(t.Context(), partition, take(t, writer, "run"), state.Batch{PutRows: []*state.Row{row}}); err != nil {
				t.Fatal(err)
			}
			if !c.open {
				if err := writer.Close(); err != nil {
					t.Fatal(err)
				}
			}
			chmod(t, writer.options.Path, 0o444)
			chmod(t, dir, 0o555)
			reader := open(t, writer.options.Path)
			asStranger(t)
			got, err := reader.Load(t.Context(), partition)
			if c.open {
				if !model.IsKind(err, model.StateError) {
					t.Errorf("%+v, %v: what the journal has is missing", got, err)
				}
				return
			}
			if err != nil || got.Rows[row.ID] == nil {
				t.Fatalf("%+v, %v", got, err)
			}
			if err := reader.Commit(t.Context(), partition, model.Fence{Epoch: 9}, state.Batch{}); !model.IsKind(err, model.StateError) {
				t.Errorf("a write: %v", err)
			}
		})
	}
}

// SQLite keeps the WAL file beside the target of a symlink, not beside the link.
func TestImmutableOpenFindsTheWALBehindASymlink(t *testing.T) {
	writer := open(t, filepath.Join(t.TempDir(), "state.db"))
	take(t, writer, "run")
	link := filepath.Join(t.TempDir(), "link.db")
	if err := os.Symlink(writer.options.Path, link); err != nil {
		t.Fatal(err)
	}
	if db, err := open(t, link).openImmutable(); db != nil || err != nil {
		t.Errorf("a file with a non-empty WAL was opened as immutable (error: %v)", err)
	}
}
