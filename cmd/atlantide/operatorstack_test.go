package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"
	. "github.com/onsi/gomega"

	"github.com/atlantide-org/atlantide-operator/engine/secrets"
	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/postgres"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
	"github.com/atlantide-org/atlantide-operator/hack/devenv"
)

// operatorProject enters a project on an operator's database, and returns the operator's store.
func operatorProject(t *testing.T, settings string) *postgres.Store {
	t.Helper()
	dsn := devenv.Database(t)
	t.Chdir(t.TempDir())
	write(t, "atlantide.toml", settings+"config = 'main.py'\n[state]\nbackend = 'postgres'\ndsn = '"+dsn+"'\n")
	operator, err := postgres.Open(t.Context(), dsn, postgres.Options{Installation: "cluster"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = operator.Close() })
	return operator
}

func wantCommand(t *testing.T, command string, code int, says string) {
	t.Helper()
	if stdout, stderr, got := atlantide(t.Context(), strings.Fields(command)...); got != code || !strings.Contains(stdout+stderr, says) {
		t.Errorf("%s: exit code %d, want %d and %q:\n%s%s", command, got, code, says, stdout, stderr)
	}
}

func TestRefreshAndImportLeaveAStacksRunAndFilesAlone(t *testing.T) {
	g := NewWithT(t)
	operator, web := operatorProject(t, ""), uuid.NewString()
	write(t, "main.py", "from atlantide.providers.local import Null\nNull('n')\n")
	g.Expect(operator.EnsurePartition(t.Context(), web, "team", "web")).To(Succeed())
	run := statetest.TakeEpoch(t, operator, web, "a-run")
	file := &state.Row{ID: "s:local.File:f", Type: "local.File", Provider: "local", Status: state.StatusCreated, Properties: map[string]any{"path": "f"}}
	g.Expect(operator.Commit(t.Context(), web, run, state.Batch{PutRows: []*state.Row{file}})).To(Succeed())

	wantCommand(t, "refresh --stack team/web", exitOK, "not checked")
	wantCommand(t, "refresh --write --stack team/web", exitError, "a-run")
	wantCommand(t, "import * --stack team/web", exitError, "a-run")
	g.Expect(operator.CheckFence(t.Context(), web, run)).To(Succeed())
	g.Expect(operator.ClearHolder(t.Context(), web, run)).To(Succeed())

	wantCommand(t, "refresh --write --prune --stack team/web", exitOK, "no drift")
	wantCommand(t, "import * --stack team/web", exitError, "only the operator")
	wantCommand(t, "import * --default-tag a=b", exitError, "give --stack")
	wantCommand(t, "import * --default-tag a --stack team/web", exitError, "KEY=VALUE")
	g.Expect(operator.Serial(t.Context(), web)).To(BeEquivalentTo(1))
	g.Expect(operator.Holds(t.Context(), web)).To(BeEmpty())
}

func TestOnlyTheOperatorsKeySealsForAStack(t *testing.T) {
	g := NewWithT(t)
	key := operatorKey{file: secrets.KeyFile{Path: filepath.Join(t.TempDir(), "key")}, id: "theirs"}
	g.Expect(key.Make()).Error().To(MatchError(ContainSubstring("operator's sealing key")))
	g.Expect(key.file.Path).NotTo(BeAnExistingFile())
	ring, err := key.file.Make()
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(key.Make()).Error().To(MatchError(ContainSubstring("operator's sealing key")))
	key.id = ring.IDs()[0]
	g.Expect(key.Make()).NotTo(BeNil())
}
