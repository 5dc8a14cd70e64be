package local

import (
	"path/filepath"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// NewProject returns the provider for the command line, with one directory for all owners. A path may be absolute or
// contain "..", as long as it stays inside dir. A path that is outside or reserved is rejected in the provider call,
// never at plan time (providers.md 6.2, 6.3 rule 10).
func NewProject(dir string, reserved ...Reserved) (*Provider, error) {
	absolute, err := filepath.Abs(dir)
	if err != nil {
		return nil, model.Errorf(model.ProviderError, model.ClassUser, "the project folder %s has no absolute path: %w", dir, err)
	}
	p := project{roots: []string{absolute}}
	if target, err := filepath.EvalSymlinks(absolute); err == nil && target != absolute {
		p.roots = append(p.roots, target)
	}
	p.reserve(reserved)
	return newProvider(p, p.roots...), nil
}

// project is the policy of the command line. roots holds the project directory as given and with symlinks resolved.
type project struct {
	roots    []string
	reserved map[string]bool // relative to the root, slashes, clean
}

func (p project) validate([]*model.Request) error { return nil }

func (p project) locate(_ *model.Request, path string) (*location, error) {
	if path == "" || strings.ContainsRune(path, 0) {
		return nil, refuse("path '%s' is empty or holds a NUL character", shown(path))
	}
	rel, inside := model.PathWithin(p.roots, path)
	switch {
	case !inside:
		return nil, refuse("path '%s' is outside the project folder", shown(path))
	case rel == ".":
		return nil, refuse("path '%s' is the project folder itself", shown(path))
	}
	if own, found := p.reservedFor(rel); found {
		return nil, refuse("path '%s' is reserved, since the project keeps '%s' for itself; "+
			"give the file another path, or take its node off the state if one is recorded there", shown(path), shown(own))
	}
	return &location{root: p.roots[0], path: rel, shown: path, keepMode: true}, nil
}
