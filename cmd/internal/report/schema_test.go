package report

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/atlantide-org/atlantide-operator/cmd/internal/terminal"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

func TestPrintSchema(t *testing.T) {
	str := model.FieldType{Kind: model.KindString}
	rule := model.FieldType{Kind: model.KindNested, Nested: &model.NestedType{Name: "Rule", Doc: "A rule.", Fields: []model.Field{
		{Name: "to", Required: true, Type: model.FieldType{Kind: model.KindUnion, Alternatives: []model.FieldType{str, {Kind: model.KindList, Elem: &str}}}},
	}}}
	gate := &model.ResourceType{Name: "p.Gate", Doc: "A gate.\x1b", PlanOnly: "it cannot be applied yet", Fields: []model.Field{
		{Name: "mode", Type: model.FieldType{OneOf: []string{"a", "b"}}, Default: "a", Mutability: model.Immutable},
		{Name: "in", Type: model.FieldType{Kind: model.KindList, Elem: &rule, Nullable: true}},
		{Name: "out", Type: model.FieldType{Kind: model.KindMap, Elem: &rule}, Required: true},
		{Name: "key", Type: str, Mutability: model.Computed, Sensitive: true},
	}}
	const want = `p.Gate: A gate.\x1b
FIELD  TYPE               MUTABILITY  REQUIRED  DEFAULT  SENSITIVE
mode   'a' | 'b'          immutable   no        'a'      no
in     list[Rule] | None  mutable     no        None     no
out    dict[str, Rule]    mutable     yes       -        no
key    str                computed    no        -        yes

Rule: A rule.
FIELD  TYPE             MUTABILITY  REQUIRED  DEFAULT  SENSITIVE
to     str | list[str]  -           yes       -        no

note: it cannot be applied yet
`
	var out strings.Builder
	if err := PrintSchema(terminal.Screen{Writer: &out}, gate); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
