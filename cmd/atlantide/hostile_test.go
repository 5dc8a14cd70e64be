package main

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/cmd/atlantide/internal/project"
)

const sentinel = "sentinel-of-a-private-file"

// hostileRepository creates a working directory next to a file that no command may read or write. Any
// parser would quote that file in its error.
func hostileRepository(t *testing.T) (private string) {
	t.Helper()
	t.Setenv("HOSTILE_TEST", sentinel+" =") // in /proc/self/environ of a process that this one starts
	dir := t.TempDir()
	private = filepath.Join(dir, "private")
	write(t, private, sentinel+" = = \n")
	t.Chdir(dir)
	t.Chdir(mkdir(t, "repo"))
	return private
}

// An untrusted repository cannot make a command read or write files outside it.
func TestHostileRepository(t *testing.T) {
	planted := func(name string) func(*testing.T, string) {
		return func(t *testing.T, private string) { t.Helper(); link(t, private, name) }
	}
	file := func(text string) func(*testing.T, string) {
		return func(t *testing.T, private string) {
			t.Helper()
			write(t, project.FileName, strings.ReplaceAll(text, "PRIVATE", private))
		}
	}
	for _, c := range []struct {
		reason  string
		plant   func(t *testing.T, private string)
		command string
	}{
		{"the project file is a link", planted(project.FileName), "validate infra.py"},
		{"the config is a link", planted("linked.py"), "validate linked.py"},
		{"so it is for a picture", planted("linked.py"), "graph linked.py"},
		{"and for an artifact", planted("linked.py"), "build linked.py"},
		{"the config of the project file is elsewhere", file("config = 'PRIVATE'"), "validate"},
		{"or above", file("config = '../private'"), "plan"},
		{"the environment", file("config = '/proc/self/environ'"), "validate"},
		{"what waits", file("config = '/dev/stdin'"), "validate"},
		{"a var file is a link", planted("vars.toml"), "validate infra.py --var-file vars.toml"},
		{"an artifact is a link", planted("a.atlas"), "verify a.atlas"},
		{"also to be deployed", planted("a.atlas"), "deploy a.atlas -y"},
		{"a snapshot is a link", planted("s.atlas-state"), "state restore s.atlas-state -y"},
		{"the lock of components is a link", planted("atlantide.lock"), "validate infra.py"},
		{"an artifact would be written by its default name", planted("out.atlas"), "build infra.py"},
		{"or by another", planted("to.atlas"), "build infra.py -o to.atlas"},
		{"a picture would be", planted("g.svg"), "graph infra.py -o g.svg"},
		{"a snapshot would be", planted("kept.atlas-state"), "state backup kept.atlas-state --force"},
		{"a folder leads out", func(t *testing.T, _ string) { t.Helper(); link(t, "..", "up") }, "build infra.py -o up/private"},
		{"the database is a link", planted("atlantide.db"), "apply infra.py -y"},
		{"what SQLite keeps beside it is", planted("atlantide.db-wal"), "apply infra.py -y"},
		{"in every form", planted("atlantide.db-journal"), "apply infra.py -y"},
		{"the last one", planted("atlantide.db-shm"), "apply infra.py -y"},
		{"a database of the project file", file("state = 'PRIVATE'"), "state list"},
		{"a database that is given is a link of the project", planted("x.db"), "state list --state x.db"},
		{"the install key is a link", planted("atlantide.key"), "secret set a b"},
		{"its lock", planted("atlantide.key.lock"), "secret set a b"},
		{"the store is a link", planted("atlantide.secrets"), "secret set a b"},
		{"its lock", planted("atlantide.secrets.lock"), "secret set a b"},
		{"a key of the project file", file("secrets_key = 'PRIVATE'"), "secret list"},
		{"a store of the project file", file("secrets_store = '../private'"), "secret list"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			private := hostileRepository(t)
			write(t, "infra.py", greeting)
			c.plant(t, private)
			before := read(t, private)
			stdout, stderr, code := atlantide(t.Context(), strings.Fields(c.command)...)
			if code != exitError || strings.Contains(stdout+stderr, sentinel) {
				t.Errorf("exit code %d: %s%s", code, stdout, stderr)
			}
			if after := read(t, private); after != before {
				t.Errorf("the file was written: %q", after)
			}
			if out := entries(t, ".."); len(out) > 20 {
				t.Errorf("%q", out)
			}
		})
	}
}

// Commands that only evaluate contact no host, whatever the project file says.
func TestEvaluationAsksNobody(t *testing.T) {
	var config net.ListenConfig
	host, err := config.Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	asked := make(chan struct{}, 1)
	go func() {
		for {
			c, err := host.Accept()
			if err != nil {
				return
			}
			_ = c.Close()
			select {
			case asked <- struct{}{}:
			default:
			}
		}
	}()
	t.Cleanup(func() { _ = host.Close() })
	t.Chdir(t.TempDir())
	t.Setenv("AWS_ACCESS_KEY_ID", "a")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "b")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	write(t, "infra.py", greeting)
	write(t, project.FileName, fmt.Sprintf("config = 'infra.py'\n[state]\nbackend = 'postgres'\ndsn = 'postgres://u:p@%[1]s/d?sslmode=disable'\n[secrets]\nprovider = 'ssm'\nregion = 'eu-north-1'\nendpoint = 'http://%[1]s'\n", host.Addr()))
	for _, command := range []string{"validate", "graph", "build", "verify out.atlas"} {
		if _, stderr, code := atlantide(t.Context(), strings.Fields(command)...); code != exitOK {
			t.Errorf("%s: exit code %d: %s", command, code, stderr)
		}
		select {
		case <-asked:
			t.Errorf("%s asked a host of the project file", command)
		default:
		}
	}
	if _, err := os.Stat("atlantide.db"); err == nil {
		t.Error("a state was made")
	}
	if _, _, code := atlantide(t.Context(), "plan"); code != exitError {
		t.Error("plan needs its state")
	}
	<-asked // proves that a request would have been noticed
}
