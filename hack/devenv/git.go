package devenv

import (
	"context"
	"fmt"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// GitServer serves one repository, with the branch main, through git http-backend on loopback.
type GitServer struct {
	URL      string // to clone from
	Checkout string // the working copy that Push commits in
	server   *httptest.Server
}

// StartGitServer creates an empty repository and a working copy in dir.
func StartGitServer(ctx context.Context, dir string) (*GitServer, error) {
	program, err := exec.LookPath("git")
	if err != nil {
		return nil, err
	}
	if _, err := git(ctx, dir, "init", "--initial-branch=main", "--bare", "infra.git"); err != nil {
		return nil, err
	}
	if _, err := git(ctx, dir, "init", "--initial-branch=main", "checkout"); err != nil {
		return nil, err
	}
	checkout := filepath.Join(dir, "checkout")
	if _, err := git(ctx, checkout, "remote", "add", "origin", "../infra.git"); err != nil {
		return nil, err
	}
	server := httptest.NewServer(&cgi.Handler{
		Path: program, Args: []string{"http-backend"}, Env: []string{"GIT_PROJECT_ROOT=" + dir, "GIT_HTTP_EXPORT_ALL=1"},
	})
	return &GitServer{URL: server.URL + "/infra.git", Checkout: checkout, server: server}, nil
}

// Push writes files by path, commits and pushes them, and returns the commit's hash.
func (g *GitServer) Push(ctx context.Context, message string, files map[string]string) (string, error) {
	for name, text := range files {
		file := filepath.Join(g.Checkout, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			return "", err
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			return "", err
		}
	}
	for _, args := range [][]string{{"add", "--all"}, {"commit", "--message", message}, {"push", "--set-upstream", "origin", "main"}} {
		if _, err := git(ctx, g.Checkout, args...); err != nil {
			return "", err
		}
	}
	return git(ctx, g.Checkout, "rev-parse", "HEAD")
}

// Archive clones the repository over HTTP into the empty folder dir, and returns its files as a tar.gz, as Flux does.
func (g *GitServer) Archive(ctx context.Context, dir string) ([]byte, error) {
	for _, args := range [][]string{{"clone", "--depth=1", g.URL, "."}, {"archive", "--output=.git/head.tar.gz", "HEAD"}} {
		if _, err := git(ctx, dir, args...); err != nil {
			return nil, err
		}
	}
	return os.ReadFile(filepath.Join(dir, ".git", "head.tar.gz"))
}

// Close stops the server.
func (g *GitServer) Close() { g.server.Close() }

// git runs without the user's settings and environment, which could name hooks or another repository.
func git(ctx context.Context, dir string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", append([]string{"-c", "user.name=Demo", "-c", "user.email=demo@example.test"}, args...)...)
	cmd.Dir, cmd.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1"}
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: %s", args[0], err, out)
	}
	return strings.TrimSpace(string(out)), nil
}
