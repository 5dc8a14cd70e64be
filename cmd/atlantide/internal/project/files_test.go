package project

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// hostile creates a project, a file outside it, and links that lead to that file.
func hostile(t *testing.T) (root string) {
	t.Helper()
	dir := folder(t, map[string]string{"private": "sentinel", "home/x": "", "repo/" + FileName: "", "repo/sub/real": "real", "repo/folder/x": ""})
	root = filepath.Join(dir, "repo")
	for name, target := range map[string]string{
		"link": "../private", "absolute": filepath.Join(dir, "private"), "proc": "/proc/self/environ", "device": "/dev/zero", "input": "/dev/stdin",
		"up": "..", "inner": "sub/real", "innerdir": "sub", "chain": "link", "innerabsolute": filepath.Join(root, "sub/real"), "dangling": "../nowhere",
	} {
		must(t, os.Symlink(target, filepath.Join(root, name)))
	}
	must(t, syscall.Mkfifo(filepath.Join(root, "pipe"), 0o600))
	return root
}

// tricks are paths by which a project file could escape, with the expected errors.
var tricks = []struct{ reason, name, mentions string }{
	{"a file beside the project", "../private", "outside of the project"},
	{"the same on a way round", "sub/../../private", "outside of the project"},
	{"an absolute path", "/etc/passwd", "outside of the project"},
	{"this process's environment", "/proc/self/environ", "outside of the project"},
	{"a device that never ends", "/dev/zero", "outside of the project"},
	{"standard input, which waits", "/dev/stdin", "outside of the project"},
	{"a link out", "link", "a link"},
	{"an absolute link out", "absolute", "a link"},
	{"a link to a link out", "chain", "a link"},
	{"a link to the environment", "proc", "a link"},
	{"a link to a device", "device", "a link"},
	{"a link to standard input", "input", "a link"},
	{"a folder that leads out", "up/private", "a link"},
	{"a link that stays inside is one too", "inner", "a link"},
	{"so is one on the way", "innerdir/real", "a link"},
	{"a link that leads nowhere yet", "dangling", "a link"},
	{"a pipe that nobody writes to", "pipe", "a pipe"},
	{"a folder", "folder", "a folder"},
}

func TestProjectFileStaysInside(t *testing.T) {
	root := hostile(t)
	for _, surface := range []struct {
		name, text string // TRICK stands for the path
		use        func(*Project) error
		kind       model.Kind
	}{
		{"config", "config = 'TRICK'", func(p *Project) error { _, err := p.Config(""); return err }, model.AtlantideError},
		{"state", "state = 'TRICK'", func(p *Project) error { _, err := p.State("", noEnvironment); return err }, model.StateError},
		{"a state to migrate", "state = 'TRICK'", func(p *Project) error { return p.CheckLocalState() }, model.StateError},
		{"what lies beside it", "state = 'TRICK'", func(p *Project) error { _, err := p.Secrets("", noEnvironment); return err }, model.StateError},
		{"secrets_key", "secrets_key = 'TRICK'", func(p *Project) error { _, err := p.Secrets("", noEnvironment); return err }, model.SecretsError},
		{"secrets_store", "secrets_store = 'TRICK'", func(p *Project) error { _, err := p.Secrets("", noEnvironment); return err }, model.SecretsError},
		{"a profile's", "state = 'good.db'\n[profile.p]\nstate = 'TRICK'", func(p *Project) error { _, err := p.State("", noEnvironment); return err }, model.StateError},
	} {
		for _, trick := range tricks {
			t.Run(surface.name+"/"+trick.reason, func(t *testing.T) {
				must(t, os.WriteFile(filepath.Join(root, FileName), []byte(strings.ReplaceAll(surface.text, "TRICK", trick.name)), 0o600))
				profile := ""
				if surface.name == "a profile's" {
					profile = "p"
				}
				p, err := Open(root, profile)
				must(t, err)
				err = surface.use(p)
				if !model.IsKind(err, surface.kind) || model.ClassOf(err) != model.ClassUser || !strings.Contains(err.Error(), trick.mentions) || strings.Contains(err.Error(), "sentinel") {
					t.Errorf("%v; want a %s of the user that mentions %q", err, surface.kind, trick.mentions)
				}
			})
		}
	}
}

// Default paths are checked too, because an attacker can plant links there.
func TestDefaultPlacesStayInside(t *testing.T) {
	for _, c := range []struct {
		planted string
		use     func(*Project) error
	}{
		{defaultState, func(p *Project) error { _, err := p.State("", noEnvironment); return err }},
		{defaultKey, func(p *Project) error { _, err := p.Secrets("", noEnvironment); return err }},
		{defaultStore, func(p *Project) error { _, err := p.Secrets("", noEnvironment); return err }},
		{FileName, func(p *Project) error { _, err := Open(p.Root, ""); return err }},
	} {
		for _, target := range []string{"../private", "sub/real", "../nowhere", "/dev/stdin"} {
			root := hostile(t)
			p, err := Open(root, "")
			must(t, err)
			must(t, c.use(p))
			if c.planted == FileName {
				must(t, os.Remove(filepath.Join(root, FileName)))
			}
			must(t, os.Symlink(target, filepath.Join(root, c.planted)))
			if err := c.use(p); err == nil || !strings.Contains(err.Error(), "a link") || strings.Contains(err.Error(), "sentinel") {
				t.Errorf("%s that leads to %s: %v", c.planted, target, err)
			}
		}
	}
}

// A path from the command line may be anywhere, but must not escape through a link in the project.
func TestGivenPaths(t *testing.T) {
	root := hostile(t)
	p, err := Open(root, "")
	must(t, err)
	must(t, os.Symlink(filepath.Join(root, "../private"), filepath.Join(root, "../home/link")))
	for _, c := range []struct{ reason, given, text, mentions string }{
		{"a file of the project", "sub/real", "real", ""},
		{"a file elsewhere", "../private", "sentinel", ""},
		{"a link that lies elsewhere", "../home/link", "sentinel", ""},
		{"a link that stays inside", "inner", "real", ""},
		{"one that says so by an absolute path", "innerabsolute", "real", ""},
		{"a folder that does", "innerdir/real", "real", ""},
		{"a link out", "link", "", "leads out"},
		{"by an absolute path", filepath.Join(root, "link"), "", "leads out"},
		{"a link to a link out", "chain", "", "leads out"},
		{"a folder out", "up/private", "", "leads out"},
		{"the environment, where CI runs and prints", "proc", "", "leads out"},
		{"standard input", "input", "", "leads out"},
		{"a pipe", "pipe", "", "a pipe"},
		{"a pipe elsewhere", "../repo/pipe", "", "a pipe"},
		{"a device", "/dev/zero", "", "a device"},
		{"a folder of the project", "folder", "", "a folder"},
		{"a folder elsewhere", "../home", "", "a folder"},
		{"nothing", "nowhere", "", "no such file"},
	} {
		t.Run(c.reason, func(t *testing.T) {
			for what, read := range map[string]func() (string, error){
				"config": func() (string, error) { got, err := p.Config(c.given); return got.Text, err },
				"read":   func() (string, error) { got, err := p.Read("the artifact", c.given, 100); return string(got), err },
			} {
				text, err := read()
				if c.mentions != "" {
					refused(t, err, c.mentions)
				} else if err != nil {
					t.Errorf("%s: %v", what, err)
				}
				if text != c.text {
					t.Errorf("%s: %q", what, text)
				}
			}
			_, err := p.Inputs([]string{c.given}, nil)
			if c.mentions != "" {
				refused(t, err, "the var file", c.mentions)
			}
		})
	}
}

// What a shell opened for the command is read, as in --var-file <(…).
func TestPipeOfTheShell(t *testing.T) {
	reading, writing, err := os.Pipe()
	must(t, err)
	defer reading.Close()
	_, err = writing.WriteString("a = 1\n")
	must(t, err)
	must(t, writing.Close())
	p, err := Open(t.TempDir(), "")
	must(t, err)
	in, err := p.Inputs([]string{filepath.Join("/dev/fd", strconv.Itoa(int(reading.Fd())))}, nil)
	must(t, err)
	if in.Values["a"] != int64(1) {
		t.Errorf("%v", in.Values)
	}
}

func TestStays(t *testing.T) {
	root := hostile(t)
	p, err := Open(root, "")
	must(t, err)
	for _, c := range []struct {
		reason, given string
		stays         bool
	}{
		{"a new file", "new", true},
		{"a new file of a folder", "sub/new", true},
		{"a new file of a folder that is a link", "innerdir/new", true},
		{"elsewhere", "../home/new", true},
		{"a folder out", "up/home/new", false},
		{"a link out", "link", false},
		{"a link that stays", "inner", true},
	} {
		if err := p.CheckNoEscape(model.StateError, "the snapshot", c.given); (err == nil) != c.stays {
			t.Errorf("%s: %v", c.reason, err)
		}
		if _, err := p.State(c.given, noEnvironment); (err == nil) != c.stays {
			t.Errorf("%s, as a state: %v", c.reason, err)
		}
	}
}
