// Package draw renders a graph as an image. It is separate from package graph so that only programs that draw link the
// layout engine.
//
// It must never accept DOT from an untrusted source, because DOT can refer to files.
package draw

import (
	"bytes"
	"context"

	"github.com/goccy/go-graphviz"

	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/graph/draw/internal/cachedir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// go-graphviz is initialised by now, so TMPDIR can be restored.
func init() { //nolint:gochecknoinits // see cachedir
	_ = cachedir.Leave() // cannot fail for a value read from the environment
}

// Size limits of a drawn graph. Layout takes seconds at these sizes, grows faster than linearly and cannot be
// cancelled. A larger image would be unreadable anyway.
const (
	MaxNodes = 500
	MaxEdges = 1000
)

// SVG renders the output of graph.DOT as SVG, deterministically. A graph that is too large is an AtlantideError that
// suggests an alternative.
func SVG(ctx context.Context, g *graph.Graph, marks map[string]graph.Mark) (svg []byte, err error) {
	if err := drawable(g, marks); err != nil {
		return nil, err
	}
	engine, err := graphviz.New(ctx)
	if err != nil {
		return nil, failed(err)
	}
	defer engine.Close()
	drawing, err := graphviz.ParseBytes([]byte(graph.DOT(g, marks)))
	if err != nil {
		return nil, failed(err)
	}
	defer drawing.Close()
	var out bytes.Buffer
	if err := engine.Render(ctx, drawing, graphviz.SVG, &out); err != nil {
		return nil, failed(err)
	}
	return out.Bytes(), nil
}

func drawable(g *graph.Graph, marks map[string]graph.Mark) error {
	nodes, edges := len(g.IDs()), 0
	for _, id := range g.IDs() {
		edges += len(g.Deps(id))
	}
	for id := range marks {
		if !g.Has(id) {
			nodes++
		}
	}
	if nodes <= MaxNodes && edges <= MaxEdges {
		return nil
	}
	return model.Errorf(model.AtlantideError, model.ClassUser,
		"the graph has %d nodes and %d edges, and a picture at most %d and %d; take its text (dot or mermaid) or draw one environment",
		nodes, edges, MaxNodes, MaxEdges)
}

func failed(err error) error {
	return model.Errorf(model.AtlantideError, model.ClassUnknown, "the picture could not be drawn: %w", err)
}
