// Package cachedir keeps go-graphviz from loading machine code written by another user. During initialisation,
// go-graphviz caches its compiled module under a fixed name in the system's temporary directory, where any local user
// can plant it, and it has no option to change that. This package points TMPDIR at a private directory until Leave is
// called.
//
// Go initialises packages in import path order as far as dependencies allow. This package imports only the standard
// library and therefore runs before go-graphviz. A test enforces that.
package cachedir

import (
	"os"
	"path/filepath"
)

// variable is the environment variable for the temporary directory, on systems where users share one.
const variable = "TMPDIR"

var before, wasSet = os.LookupEnv(variable)

// Point TMPDIR at the user's cache directory. If there is none, use the null device, which disables caching.
func init() { //nolint:gochecknoinits // what it comes before is an init
	dir, err := os.UserCacheDir()
	if err == nil {
		dir = filepath.Join(dir, "atlantide")
		err = os.MkdirAll(dir, 0o700)
	}
	if err != nil {
		dir = os.DevNull
	}
	_ = os.Setenv(variable, dir) // fails only for an invalid name or value
}

// Leave restores TMPDIR.
func Leave() error {
	if !wasSet {
		return os.Unsetenv(variable)
	}
	return os.Setenv(variable, before)
}
