package local

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Flush reaches the folder of a written file, and a failure is told to every later caller.
func TestFlushFailsForGood(t *testing.T) {
	root := t.TempDir()
	p, err := NewProject(root)
	if err != nil {
		t.Fatal(err)
	}
	session, _ := p.Open(t.Context(), nil, model.Credentials{}, OwnerOf("ns/p"))
	_, err = session.Types[typeFile].Create(t.Context(), &model.Request{Inputs: map[string]any{"path": "a/f", "content": "x"}})
	folder := filepath.Join(root, "a")
	if err := errors.Join(err, os.RemoveAll(folder), os.Symlink(root, folder)); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := session.Flush(t.Context()); err == nil || !strings.Contains(err.Error(), "leads through a link") {
			t.Errorf("flush: %v", err)
		}
	}
}
