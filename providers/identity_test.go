package providers_test

import (
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws"
	"github.com/atlantide-org/atlantide-operator/providers/local"
	"github.com/atlantide-org/atlantide-operator/providers/random"
)

// TestEveryTypeSaysWhatItsObjectsAreToldBy: by a name, by several inputs, by an id that the
// provider hands out, or by nothing, where nothing stands outside of the state. A type that
// says nothing may be made beside itself (PL-11).
func TestEveryTypeSaysWhatItsObjectsAreToldBy(t *testing.T) {
	files, err := local.NewProject(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	inStateAlone := []string{"local.Null", "local.SourceFile"}
	for _, schema := range []*model.ProviderSchema{files.Schema(), aws.New(nil).Schema(), random.New(rand.Reader, time.Now).Schema()} {
		for _, typ := range schema.Types {
			identity := typ.IdentityFields()
			for _, name := range identity {
				if f := typ.Field(name); f == nil || f.Mutability != model.Immutable {
					t.Errorf("%s is told by %s, which is no immutable input", typ.Name, name)
				}
			}
			made := schema.Name == "random" || slices.Contains(inStateAlone, typ.Name)
			if typ.Kind != model.KindResource || typ.Unsupported != "" {
				continue
			}
			if says := len(identity) > 0 || typ.IdentityField != ""; says == made {
				t.Errorf("%s: identity %v, identity field '%s'", typ.Name, identity, typ.IdentityField)
			}
		}
	}
}
