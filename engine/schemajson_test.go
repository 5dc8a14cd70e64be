package engine_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/atlantide-org/atlantide-operator/engine/lang"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// A schema that has crossed a process border compiles configs as the original does.
func TestDecodedSchemasCompileTheVectorsAlike(t *testing.T) {
	d := newDesk(t).withAll()
	decoded := d.decodedSchemas()
	files, err := filepath.Glob("testdata/conformance/vectors/*/infra.py")
	if err != nil {
		t.Fatal(err)
	}
	compared := 0
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if text := string(data); strings.Contains(text, "atlantide.providers") {
			d.wantSameWith(decoded, text)
			compared++
		}
	}
	if compared < 100 {
		t.Errorf("only %d vectors were compared", compared)
	}
}

// decodedSchemas are those of the desk, written as JSON and read again.
func (d *desk) decodedSchemas() *model.Schemas {
	d.Helper()
	var all []*model.ProviderSchema
	for _, p := range d.engine.Registry.Schemas().Providers() {
		data, err := json.Marshal(p)
		if err != nil {
			d.Fatal(err)
		}
		decoded, err := model.DecodeSchema(data)
		if err != nil {
			d.Fatal(err)
		}
		all = append(all, decoded)
	}
	schemas, err := model.NewSchemas(all...)
	if err != nil {
		d.Fatal(err)
	}
	return schemas
}

// wantSameWith requires the same hash and outputs, or the same refusal, from other schemas.
func (d *desk) wantSameWith(other *model.Schemas, text string) {
	d.Helper()
	outcome := func(schemas *model.Schemas) string {
		c, err := lang.Compile(d.Context(), lang.Source{Filename: "infra.py", Text: text}, lang.Options{Schemas: schemas})
		if err != nil {
			return fmt.Sprint(model.KindOf(err), err)
		}
		return fmt.Sprint(c.Hash, c.Outputs)
	}
	if want, got := outcome(d.engine.Registry.Schemas()), outcome(other); got != want {
		d.Errorf("%s\ngives %s\nwant  %s", text, got, want)
	}
}
