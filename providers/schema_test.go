package providers_test

import (
	"encoding/json"
	"os"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// generated are the schemas in schema.json.
func generated(t *testing.T) *model.Schemas {
	t.Helper()
	data, err := os.ReadFile("schema.json")
	if err != nil {
		t.Fatal(err)
	}
	var all []*model.ProviderSchema
	if err := json.Unmarshal(data, &all); err != nil {
		t.Fatal(err)
	}
	schemas, err := model.NewSchemas(all...)
	if err != nil {
		t.Fatal(err)
	}
	return schemas
}

func TestSchemaFileIsCurrent(t *testing.T) {
	patterns := cmp.Comparer(func(a, b regexp.Regexp) bool { return a.String() == b.String() })
	projectFolder := cmpopts.IgnoreFields(model.Address{}, "Roots")
	if diff := cmp.Diff(builtIn(t).Providers(), generated(t).Providers(), patterns, projectFolder); diff != "" {
		t.Errorf("schema.json is not current (-want +got); run: make generate\n%s", diff)
	}
}
