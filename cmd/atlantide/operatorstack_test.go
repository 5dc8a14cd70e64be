package main

import (
	"fmt"
	"os"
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
	"github.com/atlantide-org/atlantide-operator/providers/aws/awstest"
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

func TestImportFromOneStackIntoAnother(t *testing.T) {
	g := NewWithT(t)
	cloud := awstest.New(t)
	operator, first, second := operatorProject(t, "aws_endpoint = '"+cloud.URL+"'\n"), uuid.NewString(), uuid.NewString()
	g.Expect(operator.EnsurePartition(t.Context(), first, "team", "first")).To(Succeed())
	g.Expect(operator.EnsurePartition(t.Context(), second, "team", "second")).To(Succeed())
	write(t, "main.py", "from atlantide.providers.aws import SnsTopic\nSnsTopic('t', name='news', region='eu-west-1')\n")
	byHand := func(operation, parameters string) {
		g.Expect(cloud.Do(t.Context(), "eu-west-1", awstest.Call{Name: operation, Body: parameters})).Error().NotTo(HaveOccurred())
	}
	tag := func(n int, key, value string) string {
		return fmt.Sprintf("&Tags.member.%d.Key=%s&Tags.member.%[1]d.Value=%[3]s", n, key, value)
	}
	const id = "default:aws.SnsTopic:t"
	byHand("sns.CreateTopic", "Name=news"+tag(1, "team", "a")+tag(2, "atlantide:node", id)+tag(3, "atlantide:owner", "cluster/team/"+first))

	wantCommand(t, "import * --stack team/first", exitError, "drifted")
	wantCommand(t, "import * --stack team/first --default-tag team=a", exitOK, "1 adopted")
	wantCommand(t, "import * --stack team/second --default-tag team=a", exitError, "of Stack team/first")
	wantCommand(t, "import * --state own.db --allow-drift --dry-run", exitOK, `warning: it is marked as owned by "cluster/team/`)
	statetest.EndPartition(t, operator, first, 1, state.EndedOrphaned)
	wantCommand(t, "import * --stack team/second --default-tag team=a", exitOK, "1 adopted")
	wantCommand(t, "refresh --stack team/second", exitOK, "no drift")

	snapshot, err := operator.Load(t.Context(), second)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(snapshot.InstallationID).To(BeEmpty())
	byHand("sns.TagResource", fmt.Sprint("ResourceArn=", snapshot.Rows[id].Outputs["arn"], tag(1, "team", "b")))
	wantCommand(t, "refresh --write --stack team/second", exitOK, "1 drifted (state updated)")

	settings, err := os.ReadFile("atlantide.toml")
	g.Expect(err).NotTo(HaveOccurred())
	write(t, "atlantide.toml", strings.Replace(string(settings), cloud.URL, awstest.New(t).URL, 1))
	wantCommand(t, "refresh --write --prune --stack team/second", exitError, "made in account "+snapshot.Rows[id].Account)
}
