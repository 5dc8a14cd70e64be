package providers_test

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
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

// Fields are printable by default, so a new type must not forget to mark its free text.
func TestFreeTextIsOpaque(t *testing.T) {
	freeText := []string{"content", "environment", "statements", "assume_role_policy", "description", "comment", "records"}
	var check func(owner string, fields []model.Field)
	check = func(owner string, fields []model.Field) {
		for _, f := range fields {
			if want := f.Mutability != model.Computed && slices.Contains(freeText, f.Name); f.Opaque != want {
				t.Errorf("%s.%s: opaque is %t", owner, f.Name, f.Opaque)
			}
			for inner := &f.Type; inner != nil; inner = inner.Elem {
				if inner.Nested != nil {
					check(inner.Nested.Name, inner.Nested.Fields)
				}
			}
		}
	}
	for _, provider := range builtIn(t).Providers() {
		for _, resource := range provider.Types {
			check(resource.Name, resource.Fields)
		}
	}
}
