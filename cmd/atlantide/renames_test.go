package main

import (
	"os"
	"testing"
)

// Chained renames keep their objects in a local database, and a change of outputs alone counts as a
// change (DF-21, X-59).
func TestWhatAPlanFindsLeftToDo(t *testing.T) {
	t.Chdir(t.TempDir())
	const head = "from atlantide.core import Lifecycle, output\nfrom atlantide.providers.local import File, Null\n"
	const shifted = head + "File('two', path='1', content='x', lifecycle=Lifecycle(aliases=['one']))\n" +
		"File('three', path='2', content='x', lifecycle=Lifecycle(aliases=['two']))\nNull('n')\n"
	write(t, "was.py", head+"File('one', path='1', content='x')\nFile('two', path='2', content='x')\n")
	write(t, "shifted.py", shifted)
	write(t, "swapped.py", head+"File('two', path='2', content='x', lifecycle=Lifecycle(aliases=['three']))\n"+
		"File('three', path='1', content='x', lifecycle=Lifecycle(aliases=['two']))\n")
	write(t, "halfway.py", head+"File('spare', path='1', content='x', lifecycle=Lifecycle(aliases=['two']))\n"+
		"File('two', path='2', content='x', lifecycle=Lifecycle(aliases=['three']))\nNull('n')\n")
	write(t, "crossed.py", head+"File('three', path='1', content='x', lifecycle=Lifecycle(aliases=['spare']))\nFile('two', path='2', content='x')\nNull('n')\n")
	write(t, "output.py", shifted+"output('o', 'x')\n")
	for _, step := range []struct {
		reason string
		code   int
		args   []string
	}{
		{"two files are made", exitOK, []string{"apply", "was.py", "-y"}},
		{"the names shift, and one thing is new", exitPending, []string{"plan", "shifted.py", "--detailed-exitcode"}},
		{"which records the move", exitOK, []string{"apply", "shifted.py", "-y"}},
		{"nothing is left", exitOK, []string{"plan", "shifted.py", "--detailed-exitcode"}},
		{"a swap is refused", exitError, []string{"plan", "swapped.py"}},
		{"an output is something to do", exitPending, []string{"plan", "output.py", "--detailed-exitcode"}},
		{"without the flag it is a plan like any other", exitOK, []string{"plan", "output.py"}},
		{"it is recorded", exitOK, []string{"apply", "output.py", "-y"}},
		{"and done", exitOK, []string{"plan", "output.py", "--detailed-exitcode"}},
		{"one to retire is something to do as well", exitPending, []string{"plan", "shifted.py", "--detailed-exitcode"}},
		{"it is retired", exitOK, []string{"apply", "shifted.py", "-y"}},
		{"a shift is recorded although nothing else is to do", exitOK, []string{"apply", "halfway.py", "-y"}},
		{"so that a swap over a third name keeps both objects", exitOK, []string{"plan", "crossed.py", "--detailed-exitcode"}},
		{"everything is known and goes", exitOK, []string{"destroy", "-y"}},
	} {
		if stdout, stderr, got := atlantide(t.Context(), step.args...); got != step.code {
			t.Errorf("%s: exit code %d, want %d\n%s%s", step.reason, got, step.code, stdout, stderr)
		}
	}
	for _, path := range []string{"1", "2"} {
		if _, err := os.Stat(path); !os.IsNotExist(err) {
			t.Errorf("the file %s was left behind: %v", path, err)
		}
	}
}
