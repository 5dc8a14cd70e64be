package local

import (
	"os"
	"path"
	"path/filepath"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Reserved is a file or directory tree that no config may read, write or delete. Paths outside the project directory
// are ignored, since they are unreachable anyway.
type Reserved struct {
	Path   string   // absolute, or relative to the project directory; need not exist
	Beside []string // name suffixes of its sidecar files, which are reserved too
}

// reserve records each path and its sidecar files, both as given and with symlinks resolved. Sidecar files are created
// next to the resolved path.
func (p *project) reserve(all []Reserved) {
	p.reserved = map[string]bool{}
	for _, r := range all {
		full := r.Path
		if !filepath.IsAbs(full) {
			full = filepath.Join(p.roots[0], full)
		}
		for _, name := range []string{full, resolveSymlinks(full, maxLinks)} {
			p.reserveOne(name)
			for _, suffix := range r.Beside {
				p.reserveOne(name + suffix)
			}
		}
	}
}

func (p *project) reserveOne(full string) {
	if rel, inside := model.PathWithin(p.roots, full); inside && rel != "." {
		p.reserved[rel] = true
	}
}

// reservedFor returns the reserved path that equals or contains rel.
func (p project) reservedFor(rel string) (own string, found bool) {
	for at := rel; at != "."; at = path.Dir(at) {
		if p.reserved[at] {
			return at, true
		}
	}
	return "", false
}

// maxLinks is the maximum number of dangling symlinks to follow.
const maxLinks = 40

// resolveSymlinks resolves the symlinks in an absolute path, even if the target does not exist yet.
func resolveSymlinks(full string, links int) string {
	if target, err := filepath.EvalSymlinks(full); err == nil {
		return target
	}
	dir := filepath.Dir(full)
	if dir == full || links == 0 {
		return full
	}
	target, err := os.Readlink(full)
	switch {
	case err != nil:
		return filepath.Join(resolveSymlinks(dir, links), filepath.Base(full))
	case filepath.IsAbs(target):
		return resolveSymlinks(target, links-1)
	}
	if behind, err := filepath.EvalSymlinks(dir); err == nil {
		dir = behind
	}
	return resolveSymlinks(filepath.Join(dir, target), links-1)
}
