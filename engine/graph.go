package engine

import (
	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/plan"
)

// Graph returns the dependency graph of a compilation. graph.Mermaid and graph.DOT render it as
// text, and package graph/draw as a picture.
func (e *Engine) Graph(c *ir.Compilation) (*graph.Graph, error) {
	return graph.Build(c.Document.Edges())
}

// Marks returns the planned action of each changing node, for rendering the graph.
func Marks(p *plan.Plan) map[string]graph.Mark {
	marks := map[string]graph.Mark{}
	for i := range p.Changes {
		c := &p.Changes[i]
		switch c.Action {
		case plan.Create:
			marks[c.NodeID] = graph.MarkCreate
		case plan.Update:
			marks[c.NodeID] = graph.MarkUpdate
		case plan.Replace:
			marks[c.NodeID] = graph.MarkReplace
		case plan.Delete:
			marks[c.NodeID] = graph.MarkDelete
		case plan.Noop:
		}
	}
	return marks
}
