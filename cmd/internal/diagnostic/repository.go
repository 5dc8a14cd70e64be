package diagnostic

import (
	"os"
	"path/filepath"
)

// Repository converts file names to the repository-relative paths that code hosts expect.
type Repository struct {
	working string // the working directory, where file names in diagnostics start
	root    string // the repository's root, or working outside a repository
}

// CurrentRepository finds the nearest folder in or above the working directory that has a .git folder
// or, in a worktree, a .git file.
func CurrentRepository() Repository {
	working, err := os.Getwd()
	if err != nil {
		return Repository{}
	}
	for dir := working; ; dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return Repository{working: working, root: dir}
		}
		if dir == filepath.Dir(dir) {
			return Repository{working: working, root: working}
		}
	}
}

// path returns a slash-separated path: relative to the root if the file is inside, else absolute.
func (r Repository) path(file string) (path string, inside bool) {
	absolute := file
	if !filepath.IsAbs(file) {
		absolute = filepath.Join(r.working, file)
	}
	rel, err := filepath.Rel(r.root, absolute)
	if err != nil || !filepath.IsLocal(rel) {
		return filepath.ToSlash(absolute), false
	}
	return filepath.ToSlash(rel), true
}
