package report

import (
	"io"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// PrintResources prints a table of resource types.
func PrintResources(s terminal.Screen, types []*model.ResourceType) error {
	rows := make([][]string, len(types))
	for i, t := range types {
		rows[i] = []string{t.Name, t.Provider, t.Kind, support(t)}
	}
	return s.Table([]string{"TYPE", "PROVIDER", "KIND", "SUPPORT"}, rows, nil)
}

// PrintResourcesJSON is PrintResources as JSON.
func PrintResourcesJSON(w io.Writer, types []*model.ResourceType) error {
	list := make([]listedResource, len(types))
	for i, t := range types {
		list[i] = listedResource{Type: t.Name, Provider: t.Provider, Kind: t.Kind, Support: support(t), Doc: t.Doc}
	}
	return jsondoc.Print(w, resourcesDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true, Resources: list})
}

type resourcesDocument struct {
	SchemaVersion int              `json:"schema_version"`
	OK            bool             `json:"ok"`
	Resources     []listedResource `json:"resources"`
}

type listedResource struct {
	Type     string `json:"type"`
	Provider string `json:"provider"`
	Kind     string `json:"kind"`
	Support  string `json:"support"`
	Doc      string `json:"doc"`
}

// support says how much this release can do with a type.
func support(t *model.ResourceType) string {
	switch {
	case t.Unsupported != "":
		return "none"
	case t.PlanOnly != "":
		return "plan-only"
	}
	return "full"
}
