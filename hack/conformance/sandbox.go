package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/memory"
	"github.com/atlantide-org/atlantide-operator/providers/builtin"
	"github.com/atlantide-org/atlantide-operator/providers/local"
)

// sandbox is the environment of one case: a working directory with the case's files, an empty store, and an engine that
// uses both.
type sandbox struct {
	testCase  *testCase
	dir       string
	tree      *sourcetree.Folder // dir, as the config's own files
	engine    *engine.Engine
	store     state.Store
	locker    lease.Locker
	secrets   *vault
	partition string
	kept      map[string]*plan.Plan // by the name that a step gives
}

func newSandbox(c *testCase) (*sandbox, error) {
	dir, err := os.MkdirTemp("", "conformance-")
	if err != nil {
		return nil, err
	}
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return nil, err
	}
	if given := filepath.Join(c.dir, "files"); exists(given) {
		if err := os.CopyFS(dir, os.DirFS(given)); err != nil {
			return nil, err
		}
	}
	files, err := local.NewProject(dir)
	if err != nil {
		return nil, err
	}
	registry, err := builtin.NewRegistry(builtin.Options{Local: files})
	if err != nil {
		return nil, err
	}
	tree, err := sourcetree.OpenFolder(dir)
	if err != nil {
		return nil, err
	}
	vault, err := openVault(c.in)
	if err != nil {
		return nil, err
	}
	store := memory.New()
	w := &sandbox{testCase: c, dir: dir, tree: tree, store: store, secrets: vault, partition: "conformance", kept: map[string]*plan.Plan{}}
	w.locker = &locker{store: store, partition: w.partition}
	// A run seals nothing: what is sensitive stays plain, as at a command line without
	// key material.
	w.engine = &engine.Engine{Registry: registry, Parallelism: 1, Now: time.Now, NewID: rand.Text, PlainSecrets: true}
	return w, nil
}

func (w *sandbox) close() {
	_ = w.tree.Close()
	for _, dir := range []string{w.dir, w.secrets.dir} {
		_ = os.RemoveAll(dir) // a leftover in the temporary folder hurts nobody
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// compareSandbox compares files and state after a step. Absent keys are not compared. files and committed_outputs must
// match completely even in a partial case.
func (w *sandbox) compareSandbox(ctx context.Context, cmp *comparison, want map[string]any, partial bool) error {
	if expected, ok := want["files"]; ok {
		files, err := w.files()
		if err != nil {
			return err
		}
		cmp.equal("files", expected, files, false)
	}
	snapshot, err := w.store.Load(ctx, w.partition)
	if err != nil {
		return err
	}
	if err := w.open(snapshot); err != nil {
		return err
	}
	rows, err := columns(snapshot)
	if err != nil {
		return err
	}
	if expected, ok := want["state"]; ok {
		expected, err := withoutSecrets(expected, rows)
		if err != nil {
			return err
		}
		cmp.equal("state", expected, rows, partial)
	}
	if expected, ok := want["state_fields"]; ok {
		cmp.equal("state_fields", expected, rows, true)
	}
	if expected, ok := want["committed_outputs"]; ok {
		outputs := map[string]any{}
		for key, o := range snapshot.Outputs {
			outputs[key] = o.Value
		}
		return cmp.value("committed_outputs", expected, outputs)
	}
	return nil
}

// open unseals the values in s, because vectors give plain values.
func (w *sandbox) open(s *state.Snapshot) error {
	session, err := w.secrets.session(w.partition)
	if err != nil {
		return err
	}
	for _, row := range s.Rows {
		for field, v := range row.Outputs {
			if row.Outputs[field], err = session.Unseal(v, row.RowUID, field); err != nil {
				return err
			}
		}
	}
	for key, o := range s.Outputs {
		if o.Value, err = session.Unseal(o.Value, key, ""); err != nil {
			return err
		}
		s.Outputs[key] = o
	}
	return nil
}

// files returns the whole working directory: path → text, an empty folder as "NAME/" → null.
func (w *sandbox) files() (map[string]any, error) {
	files := map[string]any{}
	err := filepath.WalkDir(w.dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == w.dir {
			return err
		}
		name, err := filepath.Rel(w.dir, path)
		if err != nil {
			return err
		}
		name = filepath.ToSlash(name)
		if !entry.IsDir() {
			text, err := os.ReadFile(path)
			files[name] = string(text)
			return err
		}
		children, err := os.ReadDir(path)
		if len(children) == 0 {
			files[name+"/"] = nil
		}
		return err
	})
	return files, err
}

// columns returns the rows as decoded JSON, in the columns that the vectors compare.
func columns(s *state.Snapshot) (map[string]any, error) {
	rows := map[string]any{}
	for id, r := range s.Rows {
		rows[id] = map[string]any{
			"type": r.Type, "provider": r.Provider, "provider_version": r.ProviderVersion, "input_hash": r.InputHash,
			"outputs": object(r.Outputs), "properties": object(r.Properties),
			"dependencies": texts(r.Dependencies), "depends_on": texts(r.DependsOn),
			"prevent_destroy": r.PreventDestroy, "status": r.Status, "ref_digests": textMap(r.RefDigests),
		}
	}
	decoded, err := tree(rows)
	if err != nil {
		return nil, err
	}
	return decoded.(map[string]any), nil
}

func object(m map[string]any) map[string]any {
	if m == nil {
		return map[string]any{}
	}
	return m
}

// withoutSecrets removes implementation-specific values from the expected rows: secret digests, and salted reference
// digests, of which only the keys are compared.
func withoutSecrets(want any, got map[string]any) (map[string]any, error) {
	rows, ok := want.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("the expected state is no map")
	}
	out := make(map[string]any, len(rows))
	for id, row := range rows {
		columns, _ := row.(map[string]any)
		columns = without(columns, "secret_digests")
		if digests, ok := columns["ref_digests"].(map[string]any); ok {
			columns["ref_digests"] = unsalted(digests, got[id])
		}
		out[id] = columns
	}
	return out, nil
}

func unsalted(want map[string]any, row any) map[string]any {
	out := without(want)
	columns, _ := row.(map[string]any)
	digests, _ := columns["ref_digests"].(map[string]any)
	for field, digest := range out {
		text, _ := digest.(string)
		if given, ok := digests[field]; ok && strings.HasPrefix(text, "salted:") {
			out[field] = given
		}
	}
	return out
}

func (w *sandbox) owner() model.Owner {
	return model.Owner{Installation: "conformance", Partition: w.partition}
}
