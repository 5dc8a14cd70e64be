package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestStateMv(t *testing.T) {
	onBothStores(t, func(d *stateFixture) {
		t := d.t
		const password, file = "demo:random.Password:main", "other:local.File:motd"
		record(t, d.target, d.recorded())
		before := d.load()
		d.run("mv-unknown", exitError, "mv", statePassword+"s", password, "-y")
		d.run("mv-type", exitError, "mv", statePassword, file, "-y")
		d.run("mv-malformed", exitError, "mv", statePassword, "\x1b[31mmain", "-y")
		d.run("mv-taken", exitError, "mv", statePassword, statePassword, "-y")
		d.run("mv-unasked", exitError, "mv", stateFile, file)
		d.run("mv-usage", exitError, "mv", statePassword)
		sameState(t, "refused", before, d.load())

		d.run("mv", exitOK, "mv", statePassword, password, "-y")
		d.run("mv-no-backup", exitOK, "mv", stateFile, file, "--no-backup", "-y")
		d.free()
		s := d.load()
		if len(s.Rows) != 3 || !s.Rows[file].PreventDestroy || !slices.Contains(s.Rows[file].Dependencies, password) || s.Outputs["demo:sum"].SourceNodes[0] != file {
			t.Errorf("guard, dependency or source did not follow: %+v, %+v", s.Rows[file], s.Outputs)
		}
		if stdout, stderr, _ := atlantide(t.Context(), "state", "show", password, "--reveal"); !strings.Contains(stdout, sealedText) {
			t.Errorf("the sealed value does not open: %s%s", stdout, stderr)
		}
		kept := snapshots(t)
		if len(kept) != 1 {
			t.Fatalf("snapshots: %v", kept)
		}
		mustRun(t, "state", "restore", kept[0], "--force", "-y")
		sameState(t, "the snapshot is the state before", before, d.load())
	})
}

// After a rename in the config and the same move, there is nothing to do.
func TestStateMvLeavesAnEmptyPlan(t *testing.T) {
	const config = `from atlantide.core import Lifecycle, SecretRef, Stack, output
from atlantide.providers.local import File, Null
from atlantide.providers.random import Password
with Stack("s", region="r"):
    p = Password("old")
    token = File("old", path="token", content=SecretRef("token"))
    copy = File("copy", path="copy", content=p.result, lifecycle=Lifecycle(ignore_changes=["path"]))
    Null("last", triggers={"copy": copy.checksum, "token": token.checksum})
    output("password", p.result)
`
	onBothStores(t, func(d *stateFixture) {
		t := d.t
		if err := os.RemoveAll(".atlantis"); err != nil {
			t.Fatal(err)
		}
		write(t, "before.py", config)
		write(t, "after.py", strings.ReplaceAll(config, `"old"`, `"a-new"`))
		mustRun(t, "secret", "set", "token", sealedText)
		mustRun(t, "apply", "before.py", "-y")
		mustRun(t, "state", "mv", "s:random.Password:old", "s:random.Password:a-new", "-y")
		mustRun(t, "state", "mv", "s:local.File:old", "s:local.File:a-new", "-y")
		mustRun(t, "plan", "after.py", "--detailed-exitcode")
	})
}
