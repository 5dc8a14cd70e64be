package progress

import (
	"bytes"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/apply"
)

// On a terminal the line follows the run and is erased at the end.
func TestProgress(t *testing.T) {
	var out bytes.Buffer
	l := New(terminal.Screen{Writer: &out, Width: 30}, 1)
	for _, e := range []apply.Event{
		{Phase: "run_start"}, {Phase: "node_start", NodeID: "s:t.T:a"},
		{Phase: apply.EventProgress, NodeID: "s:t.T:a", Detail: map[string]any{"message": "booting"}}, {Phase: "node_finish", NodeID: "s:t.T:a"},
		{Phase: "node_start", NodeID: "s:t.T:" + strings.Repeat("long", 20)}, {Phase: "rollback_start"}, {Phase: "rollback_node", NodeID: "s:t.T:a"}, {Phase: "run_finish"},
	} {
		l.Handle(e)
	}
	lines := strings.Split(out.String(), "\r\x1b[K")
	want := []string{"", "0/1 done, 1 at work: t.T:a", "0/1 done, t.T:a: booting", "1/1 done", "1/1 done, 1 at work: t.T:lon…", "0 rolled back, 1 at work: t.…", "1 rolled back, 1 at work: t.…", ""}
	if diff := cmp.Diff(want, lines); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	out.Reset()
	l = New(terminal.Screen{Writer: &out}, 0)
	l.Handle(apply.Event{Phase: "node_start", NodeID: "s:t.T:a"})
	if out.Len() > 0 {
		t.Errorf("%q is written where nobody looks", out.String())
	}
}

func TestWaitingNodeStaysVisible(t *testing.T) {
	var out bytes.Buffer
	l := New(terminal.Screen{Writer: &out, Width: 80}, 3)
	for _, step := range []struct{ reason, phase, node, message, want string }{
		{"a node starts", "node_start", "a", "", "0/3 done, 1 at work: t.T:a"},
		{"it waits", apply.EventProgress, "a", "creating", "0/3 done, t.T:a: creating"},
		{"another start does not hide the wait", "node_start", "b", "", "0/3 done, t.T:a: creating"},
		{"the latest message wins", apply.EventProgress, "b", "deleting", "0/3 done, t.T:b: deleting"},
		{"the earlier wait shows again", "node_finish", "b", "", "1/3 done, t.T:a: creating"},
		{"a failure ends the wait", "node_fail", "a", "", "2/3 done"},
	} {
		out.Reset()
		l.Handle(apply.Event{Phase: step.phase, NodeID: "s:t.T:" + step.node, Detail: map[string]any{"message": step.message}})
		if got := out.String(); got != clearLine+step.want {
			t.Errorf("%s: got %q, want %q", step.reason, got, step.want)
		}
	}
}
