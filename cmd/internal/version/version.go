// Package version reports the version of the running program. It is the module version that
// the Go toolchain records from the git tag or commit. A build outside a checkout can set it:
//
//	go build -ldflags "-X github.com/atlantide-org/atlantide-operator/cmd/internal/version.override=1.2.3"
package version

import (
	"cmp"
	"runtime/debug"
	"strings"
)

// override is set by the linker only.
var override string

// development is the version of a build that records none, such as a test binary.
const development = "0.0.0-dev"

// String returns the semantic version, without a leading "v".
func String() string {
	var module string
	if info, ok := debug.ReadBuildInfo(); ok {
		module = info.Main.Version
	}
	return choose(override, module)
}

func choose(linked, module string) string {
	if module == "(devel)" {
		module = ""
	}
	return strings.TrimPrefix(cmp.Or(linked, module, development), "v")
}
