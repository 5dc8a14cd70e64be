package ir

import (
	"fmt"
	"slices"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Declared returns the position of a node's declaration. It returns the zero Place if that is unknown, as for a node
// from an artifact.
func (c *Compilation) Declared(id string) model.Place {
	if c == nil || c.Document == nil {
		return model.Place{}
	}
	i := c.Document.index(id)
	if i < 0 || i >= len(c.Origins) {
		return model.Place{}
	}
	return c.Origins[i]
}

// Warn adds a warning unless it is a duplicate. Its text names the file only if that is not config, the main file.
func (c *Compilation) Warn(config string, d model.Diagnostic) {
	text := d.Message
	if d.Line > 0 {
		text = fmt.Sprintf("line %d, col %d: %s", d.Line, d.Col, d.Message)
		if d.File != config {
			text = d.File + ", " + text
		}
	}
	if d.Hint != "" {
		text += "; " + d.Hint
	}
	if !slices.Contains(c.Warnings, text) {
		c.Warnings = append(c.Warnings, text)
		c.Diagnostics = append(c.Diagnostics, d)
	}
}

// WithPositions adds positions to an error that concerns nodes and has none yet. The first node's declaration becomes its
// position and the others become related locations. Other errors are returned unchanged.
func (c *Compilation) WithPositions(err error) error {
	e, ok := err.(*model.Error) //nolint:errorlint // what is wrapped has its place in the text of its wrapper
	if !ok || e.Line > 0 {
		return err
	}
	nodes := e.Nodes
	if len(nodes) == 0 && e.NodeID != "" {
		nodes = []string{e.NodeID}
	}
	located := *e
	located.Related = slices.Clone(e.Related)
	for _, id := range nodes {
		at := c.Declared(id)
		switch {
		case at.Line == 0:
		case located.Line == 0:
			located.File, located.Line, located.Col, located.Source = at.File, at.Line, at.Col, at.Source
		case len(located.Related) < model.MaxRelated:
			located.Related = append(located.Related, model.Related{Place: at, Message: id + " is declared here"})
		}
	}
	return &located
}
