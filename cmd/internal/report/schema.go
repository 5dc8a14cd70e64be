package report

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/jsondoc"
	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// PrintSchema prints the fields of a resource type in declaration order (cli.md 11), and then
// those of the nested types that it uses.
func PrintSchema(s terminal.Screen, t *model.ResourceType) error {
	if err := printFields(s, t.Name, t.Doc, t.Fields, false); err != nil {
		return err
	}
	var nested []*model.NestedType
	for i := range t.Fields {
		nested = appendNested(nested, &t.Fields[i].Type)
	}
	for _, n := range nested {
		fmt.Fprintln(s)
		if err := printFields(s, n.Name, n.Doc, n.Fields, true); err != nil {
			return err
		}
	}
	if limitation := cmp.Or(t.Unsupported, t.PlanOnly); limitation != "" {
		fmt.Fprintln(s)
		s.Note(limitation)
	}
	return nil
}

// PrintSchemaJSON prints the whole declaration of a type, in the form of providers/schema.json.
func PrintSchemaJSON(w io.Writer, t *model.ResourceType) error {
	return jsondoc.Print(w, schemaDocument{SchemaVersion: jsondoc.SchemaVersion, OK: true, Type: t})
}

type schemaDocument struct {
	SchemaVersion int                 `json:"schema_version"`
	OK            bool                `json:"ok"`
	Type          *model.ResourceType `json:"type"`
}

func printFields(s terminal.Screen, name, doc string, fields []model.Field, nested bool) error {
	s.Message(safetext.Name(name)+":", terminal.Strong, doc)
	yesNo := map[bool]string{true: "yes", false: "no"}
	rows := make([][]string, len(fields))
	for i := range fields {
		f := &fields[i]
		mutability, err := f.Mutability.MarshalText()
		if err != nil {
			return err
		}
		if nested {
			mutability = []byte("-") // the enclosing field decides
		}
		rows[i] = []string{f.Name, typeName(&f.Type), string(mutability), yesNo[f.Required], defaultText(f), yesNo[f.Sensitive]}
	}
	return s.TableWithHeader([]string{"FIELD", "TYPE", "MUTABILITY", "REQUIRED", "DEFAULT", "SENSITIVE"}, rows)
}

func defaultText(f *model.Field) string {
	switch {
	case f.Required || f.Mutability == model.Computed:
		return "-"
	case f.Fill != nil:
		return "(from " + f.Fill.From + ")"
	}
	return model.Repr(f.Default)
}

var kindNames = map[model.TypeKind]string{
	model.KindString: "str", model.KindInt: "int", model.KindFloat: "float", model.KindBool: "bool",
	model.KindAny: "any", model.KindSecret: "SecretRef", model.KindList: "list", model.KindMap: "dict",
}

// typeName writes a type like an annotation in a config: list[str] | None.
func typeName(t *model.FieldType) string {
	var names []string
	switch {
	case len(t.OneOf) > 0:
		for _, value := range t.OneOf {
			names = append(names, model.Repr(value))
		}
	case t.Kind == model.KindUnion:
		for i := range t.Alternatives {
			names = append(names, typeName(&t.Alternatives[i]))
		}
	case t.Kind == model.KindNested:
		names = []string{t.Nested.Name}
	case t.Kind == model.KindList && t.Elem != nil:
		names = []string{"list[" + typeName(t.Elem) + "]"}
	case t.Kind == model.KindMap && t.Elem != nil:
		names = []string{"dict[str, " + typeName(t.Elem) + "]"}
	default:
		names = []string{kindNames[t.Kind]}
	}
	if t.Nullable {
		names = append(names, "None")
	}
	return strings.Join(names, " | ")
}

// appendNested appends the nested types within t, at any depth, that the list does not have yet.
func appendNested(list []*model.NestedType, t *model.FieldType) []*model.NestedType {
	for t.Elem != nil {
		t = t.Elem
	}
	if t.Nested == nil || slices.ContainsFunc(list, func(n *model.NestedType) bool { return n.Name == t.Nested.Name }) {
		return list
	}
	list = append(list, t.Nested)
	for i := range t.Nested.Fields {
		list = appendNested(list, &t.Nested.Fields[i].Type)
	}
	return list
}
