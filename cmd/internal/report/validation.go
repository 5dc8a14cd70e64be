package report

import (
	"fmt"
	"io"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Validation is a config that compiles.
type Validation struct {
	*ir.Compilation

	Config   string // the file name as it is shown
	Warnings []model.Diagnostic
}

// Summary describes the config in one line.
func (v *Validation) Summary() string {
	text := fmt.Sprintf("%s — %d resource(s)", safetext.Name(v.Config), len(v.Document.Nodes))
	if len(v.EnvsSelected) > 0 {
		text += fmt.Sprintf(", %d environment(s) [%s]", len(v.EnvsSelected), strings.Join(v.EnvsSelected, ", "))
	}
	return text + ", no cycles"
}

// PrintJSON prints the document of the validate command.
func (v *Validation) PrintJSON(w io.Writer) error {
	return jsondoc.Print(w, validateDocument{
		SchemaVersion: jsondoc.SchemaVersion, OK: true, Config: v.Config, Resources: len(v.Document.Nodes),
		Envs:        newEnvironments(v.EnvsDeclared, v.EnvsSelected),
		Diagnostics: jsondoc.Diagnostics(v.Warnings),
	})
}

type validateDocument struct {
	SchemaVersion int                  `json:"schema_version"`
	OK            bool                 `json:"ok"`
	Config        string               `json:"config"`
	Resources     int                  `json:"resources"`
	Envs          environments         `json:"envs"`
	Diagnostics   []jsondoc.Diagnostic `json:"diagnostics,omitempty"`
}

type environments struct {
	Declared []string `json:"declared"`
	Selected []string `json:"selected"`
}

func newEnvironments(declared, selected []string) environments {
	return environments{Declared: append([]string{}, declared...), Selected: append([]string{}, selected...)}
}
