package builtin_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/providers/builtin"
)

func TestZeroOptionsRegisterEveryProvider(t *testing.T) {
	registry, err := builtin.NewRegistry(builtin.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"aws", "local", "random"} {
		if _, ok := registry.Provider(name); !ok {
			t.Errorf("provider %s is missing", name)
		}
	}
}

// The linter sees direct imports only; this covers indirect ones.
func TestDoesNotLinkTheAWSSDK(t *testing.T) {
	deps, err := exec.Command("go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	for dep := range strings.FieldsSeq(string(deps)) {
		if strings.HasPrefix(dep, "github.com/aws/") {
			t.Errorf("the package depends on %s", dep)
		}
	}
}
