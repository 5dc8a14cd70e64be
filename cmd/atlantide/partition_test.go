package main

import (
	"os"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/state"
	"github.com/atlantide-org/atlantide-operator/engine/state/postgres"
	"github.com/atlantide-org/atlantide-operator/engine/state/statetest"
)

func TestStateOfAnOperator(t *testing.T) {
	d := remoteDesk(t, "")
	operator, err := postgres.Open(t.Context(), d.target.settings.DSN, postgres.Options{Installation: "cluster"})
	if err != nil {
		t.Fatal(err)
	}
	defer operator.Close()
	var orphan string
	for _, name := range []string{"web", "db", "db"} {
		var serial int64
		orphan, serial = statetest.FilledPartition(t, operator, "team-a", name, 1)
		statetest.EndPartition(t, operator, orphan, serial, state.EndedOrphaned)
	}
	web, _ := statetest.FilledPartition(t, operator, "team-a", "web", 3)
	running := statetest.TakeEpoch(t, operator, web, "a run")
	listed := "team-a/web (4 node(s), live partition " + web + ")"
	for _, c := range []struct {
		reason, command string
		code            int
		says            string
	}{
		{"it does not look empty", "list", exitError, listed},
		{"nor is an empty backup made", "backup", exitError, "--stack NAMESPACE/NAME"},
		{"nor an empty copy", "migrate --to-local copy.db -y", exitError, listed},
		{"the store can be checked", "check", exitOK, "connection"},
		{"a name means the live partition", "list --stack team-a/web", exitOK, "s:t:n2"},
		{"one node", "show s:t:n2 --stack team-a/web", exitOK, listed},
		{"a backup waits for no run", "backup --stack team-a/web", exitOK, "kept 4 node(s)"},
		{"an unknown name", "list --stack web", exitError, listed},
		{"two orphans of a name", "list --stack team-a/db", exitError, orphan},
		{"one of them by id", "list --stack " + orphan, exitOK, "s:t:n0"},
		{"the key is not here", "show s:t:n2 -r --stack team-a/web", exitError, "operator's key"},
		{"nothing is changed", "rm s:t:n2 -y --stack team-a/web", exitError, "--stack"},
		{"no lock is broken", "unlock --all -y", exitError, "only the operator"},
	} {
		stdout, stderr, code := atlantide(t.Context(), strings.Fields("state "+c.command)...)
		if code != c.code || !strings.Contains(stdout+stderr, c.says) {
			t.Errorf("%s: exit code %d:\n%s%s", c.reason, code, stdout, stderr)
		}
	}
	if err := os.RemoveAll(".atlantis/components"); err != nil { // the fixture's are broken on purpose
		t.Fatal(err)
	}
	write(t, "own.py", "from atlantide.providers.local import Null\nNull('n')\n")
	for _, command := range []string{"plan own.py", "plan own.py --json", "apply own.py -y", "destroy -y", "refresh", "output"} {
		stdout, stderr, code := atlantide(t.Context(), strings.Fields(command)...)
		if code != exitError || !strings.Contains(stdout+stderr, listed) {
			t.Errorf("%s takes it for an empty state: exit code %d:\n%s%s", command, code, stdout, stderr)
		}
	}
	if err := operator.CheckFence(t.Context(), web, running); err != nil {
		t.Errorf("the operator's run was disturbed: %v", err)
	}
	record(t, d.target, d.recorded())
	if stdout, stderr, _ := atlantide(t.Context(), "state", "list"); !strings.Contains(stdout, stateFile) {
		t.Errorf("a state of the command line in the same schema: %s", stderr)
	}
}
