package ir

import (
	"context"
	"io/fs"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Version of the IR document.
const Version = 1

// Node is one resource or data source of the IR (GR-2). Nil and empty slices are equivalent.
type Node struct {
	ID                  string
	Type                string
	Kind                string // model.KindResource or model.KindData
	Provider            string
	ProviderVersion     string
	Properties          map[string]any // symbolic; every non-computed field of the type
	Dependencies        []string       // ids whose outputs Properties read; sorted, distinct
	DependsOn           []string       // explicit ordering edges; sorted, distinct
	PreventDestroy      bool
	CreateBeforeDestroy bool
	IgnoreChanges       []string
	Aliases             []string
	// Environment names the environment that the node's stack was opened with, or is "" (GR-25). No hash depends on it.
	Environment string
}

// Document is the IR: nodes sorted by id, ids distinct.
type Document struct {
	Nodes []Node
}

// Output is a declared stack output.
type Output struct {
	Key         string // "{stack}:{name}"
	Value       any    // symbolic
	Environment string // see Node.Environment
}

// PolicyBinding is one enforce() of the config.
type PolicyBinding struct {
	Name   string
	Level  string   // "mandatory" or "advisory"
	Types  []string // nil = all types
	Params map[string]any
	// At is where the config declares it, zero when that is not known. No hash and no
	// stored byte depends on it.
	At model.Place
}

// Compilation is an evaluated config, with everything that planning needs.
type Compilation struct {
	Document     *Document
	Hash         string            // hex SHA-256 of Document.Canonical
	Hashes       map[string]string // node id → Merkle hash (GR-4)
	Outputs      []Output          // in declaration order, keys distinct
	Policies     []PolicyBinding   // in declaration order
	Inputs       map[string]any    // exactly the inputs that were read, defaults included
	InputTypes   map[string]string // input → Python type name of its default, if it has one
	EnvsDeclared []string          // sorted
	EnvsSelected []string          // sorted
	Pins         map[string]string // provider → version
	Warnings     []string
	Diagnostics  []model.Diagnostic // the same warnings, with their places
	// Origins are where the nodes are declared, in the order of the document's; nil when
	// that is not known. No hash and no stored byte depends on them.
	Origins []model.Place
	// Source is the tree that the config was compiled with; nil = none. Its providers
	// read the same one when the compilation is applied.
	Source fs.FS
	// LeftOut evaluates the config for the unselected environments and returns what they declare. It is nil if all are
	// selected or there is no config, as with an artifact.
	LeftOut func(ctx context.Context) (*Declared, error)
}

// Declared is the set of names declared by one or more evaluations.
type Declared struct {
	Stacks map[string]bool
	Keys   map[string]bool // ids of nodes and keys of outputs
}

// Add adds what a compilation declares.
func (d *Declared) Add(c *Compilation) {
	note := func(key string) { d.Keys[key], d.Stacks[model.StackOf(key)] = true, true }
	for i := range c.Document.Nodes {
		note(c.Document.Nodes[i].ID)
	}
	for _, o := range c.Outputs {
		note(o.Key)
	}
}
