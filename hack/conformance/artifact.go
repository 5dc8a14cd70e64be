package main

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine"
	"github.com/atlantide-org/atlantide-operator/engine/graph"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
)

// compareGraph compares the texts of the graph.
func (w *sandbox) compareGraph(cmp *comparison, got *ir.Compilation) error {
	g, err := w.engine.Graph(got)
	if err != nil {
		return err
	}
	cmp.equal("mermaid", w.testCase.want["mermaid"], graph.Mermaid(g, nil), false)
	cmp.equal("dot", w.testCase.want["dot"], graph.DOT(g, nil), false)
	return nil
}

// compareArtifact compares the built artifact with the expected file, and checks that loading it restores the
// compilation. A vector has no expected file if its recording implementation could not store a handle in an output.
func (w *sandbox) compareArtifact(cmp *comparison, got *ir.Compilation) error {
	data, err := w.engine.Build(got, engine.BuildOptions{})
	if err != nil {
		return err
	}
	if checksum := w.testCase.want["artifact_sha256"]; checksum != nil {
		want, err := w.testCase.read("artifact.atlas")
		if err != nil {
			return err
		}
		cmp.equal("artifact.atlas", want, string(data), false)
		sum := sha256.Sum256(data)
		cmp.equal("artifact_sha256", checksum, hex.EncodeToString(sum[:]), false)
	}
	loaded, err := w.engine.LoadArtifact(data, engine.ArtifactOptions{})
	if err != nil {
		return err
	}
	return cmp.value("hashes of what is loaded", textMap(got.Hashes), textMap(loaded.Hashes))
}

// compiled returns the compilation that a step plans. For a deploy it builds an artifact, applies the step's tampering
// and loads the result.
func (w *sandbox) compiled(ctx context.Context, s step) (*ir.Compilation, error) {
	compilation, err := w.compile(ctx, s.Config, s.Inputs, s.Envs)
	if err != nil || s.Op != opDeploy {
		return compilation, err
	}
	data, err := w.engine.Build(compilation, engine.BuildOptions{})
	if err != nil {
		return nil, err
	}
	if data, err = tampered(data, s.Tamper); err != nil {
		return nil, err
	}
	return w.engine.LoadArtifact(data, engine.ArtifactOptions{Source: w.tree})
}

// tampered sets values at dotted paths in a JSON file. List elements are addressed by index, and missing objects are
// created.
func tampered(data []byte, values map[string]any) ([]byte, error) {
	if len(values) == 0 {
		return data, nil
	}
	var file map[string]any
	if err := decode(data, &file); err != nil {
		return nil, err
	}
	for path, value := range values {
		changed, err := put(file, strings.Split(path, "."), value)
		if err != nil {
			return nil, fmt.Errorf("tamper with %s: %w", path, err)
		}
		file = changed.(map[string]any)
	}
	return json.Marshal(file)
}

// put sets value at path within at and returns the result.
func put(at any, path []string, value any) (any, error) {
	if len(path) == 0 {
		return value, nil
	}
	switch at := at.(type) {
	case nil:
		return put(map[string]any{}, path, value)
	case map[string]any:
		below, err := put(at[path[0]], path[1:], value)
		at[path[0]] = below
		return at, err
	case []any:
		i, err := strconv.Atoi(path[0])
		if err != nil || i < 0 || i > len(at) {
			return at, fmt.Errorf("'%s' is no place in a list of %d", path[0], len(at))
		}
		if i == len(at) {
			at = append(at, nil)
		}
		at[i], err = put(at[i], path[1:], value)
		return at, err
	}
	return at, fmt.Errorf("'%s' is below something that holds nothing", path[0])
}
