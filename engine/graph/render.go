package graph

import (
	"fmt"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/safetext"
)

// Mark highlights a node in a rendering.
type Mark string

// Marks for the planned action of a node.
const (
	MarkCreate  Mark = "create"
	MarkUpdate  Mark = "update"
	MarkReplace Mark = "replace"
	MarkDelete  Mark = "delete"
)

// markStyle is the style of a mark. Destructive actions are also dashed, for colour-blind readers.
type markStyle struct {
	mark         Mark
	fill, stroke string
	dashed       bool
}

var markStyles = []markStyle{
	{MarkCreate, "#dcf5de", "#1f7a33", false},
	{MarkUpdate, "#fff3cd", "#8a6d00", false},
	{MarkReplace, "#ffe2cc", "#b34a00", true},
	{MarkDelete, "#fadadd", "#b3202c", true},
}

// Mermaid renders the graph as Mermaid, with one subgraph per stack (cli.md §11). marks is keyed by id. A marked node
// that is not in the graph, such as one to be deleted, is labelled with its full id. Marks only append lines to the
// unmarked output.
func Mermaid(g *Graph, marks map[string]Mark) string {
	var b strings.Builder
	b.WriteString("graph LR")
	stacks := 0
	for i, id := range g.ids {
		stack := model.StackOf(id)
		if i == 0 || model.StackOf(g.ids[i-1]) != stack {
			if i > 0 {
				b.WriteString("\n  end")
			}
			fmt.Fprintf(&b, "\n  subgraph cluster%d[%s]", stacks, mermaidText(stack))
			stacks++
		}
		fmt.Fprintf(&b, "\n    n%d[%s]", i, mermaidText(model.ShortID(id)))
	}
	if len(g.ids) > 0 {
		b.WriteString("\n  end")
	}
	for i, deps := range g.deps {
		for _, dep := range deps {
			fmt.Fprintf(&b, "\n  n%d --> n%d", dep, i)
		}
	}
	others := g.markedOnly(marks)
	for i, id := range others {
		fmt.Fprintf(&b, "\n  n%d[%s]", len(g.ids)+i, mermaidText(id))
	}
	g.mermaidMarks(&b, slices.Concat(g.ids, others), marks)
	return b.String()
}

func (g *Graph) mermaidMarks(b *strings.Builder, ids []string, marks map[string]Mark) {
	for _, c := range markStyles {
		var names []string
		for i, id := range ids {
			if marks[id] == c.mark {
				names = append(names, fmt.Sprintf("n%d", i))
			}
		}
		if len(names) == 0 {
			continue
		}
		dashes := ""
		if c.dashed {
			dashes = ",stroke-dasharray:5 3"
		}
		fmt.Fprintf(b, "\n  classDef %s fill:%s,stroke:%s%s", c.mark, c.fill, c.stroke, dashes)
		fmt.Fprintf(b, "\n  class %s %s", strings.Join(names, ","), c.mark)
	}
}

// DOT renders the graph in Graphviz's DOT language, naming nodes by id (cli.md §11). marks is as for Mermaid, and only
// adds lines before the closing brace.
func DOT(g *Graph, marks map[string]Mark) string {
	var b strings.Builder
	b.WriteString("digraph atlantide {\n  rankdir=LR;\n  node [shape=box];\n")
	for i, id := range g.ids {
		fmt.Fprintf(&b, "  %s;\n", dotText(id))
		for _, dep := range g.deps[i] {
			fmt.Fprintf(&b, "  %s -> %s;\n", dotText(g.ids[dep]), dotText(id))
		}
	}
	for _, id := range slices.Concat(g.ids, g.markedOnly(marks)) {
		for _, c := range markStyles {
			if marks[id] != c.mark {
				continue
			}
			style := "filled"
			if c.dashed {
				style = "filled,dashed"
			}
			fmt.Fprintf(&b, "  %s [style=\"%s\", fillcolor=\"%s\", color=\"%s\"];\n", dotText(id), style, c.fill, c.stroke)
		}
	}
	b.WriteString("}")
	return b.String()
}

// markedOnly returns the sorted ids that are marked but not in the graph.
func (g *Graph) markedOnly(marks map[string]Mark) []string {
	var others []string
	for id := range marks {
		if !g.Has(id) {
			others = append(others, id)
		}
	}
	slices.Sort(others)
	return others
}

// mermaidText quotes and escapes a label. Ids from a config need no escaping, but ids from state can contain anything.
func mermaidText(s string) string { return `"` + mermaidEscapes.Replace(safetext.Name(s)) + `"` }

// mermaidEscapes neutralizes what Mermaid would interpret in a label: quotes, entities, HTML, Markdown, formulas, line
// breaks, and directives, which take effect anywhere in a diagram.
var mermaidEscapes = strings.NewReplacer(
	`"`, "#quot;", "#", "#35;", "&", "#amp;", "<", "#lt;", ">", "#gt;", "`", "#96;", "$", "#36;", `\`, "#92;", "%", "#37;", "{", "#123;", "}", "#125;",
)

// dotText quotes s for DOT, where a backslash starts an escape and an ampersand an entity.
func dotText(s string) string { return `"` + dotEscapes.Replace(safetext.Name(s)) + `"` }

var dotEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "&", "&amp;")
