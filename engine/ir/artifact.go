package ir

import (
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Artifact is a compiled config in the form of one portable file, built in one place and deployed in another (cli.md
// §15). It contains secret handles but never secret values.
type Artifact struct {
	Document *Document
	Hash     string            // hex SHA-256 of Document.Canonical
	Pins     map[string]string // provider → version, of every provider that a node names
	// ComponentPins maps each component alias to its commit in the lock file at build time. It is informational;
	// nothing is fetched from it.
	ComponentPins map[string]string
	Policies      []PolicyBinding // in declaration order
	Outputs       []Output        // sorted by key
	EnvsDeclared  []string        // sorted; empty when the config declares none
	EnvsSelected  []string        // sorted; what the file covers
}

// ArtifactFormat is the version of the file's layout.
const ArtifactFormat = 1

// Limits of an artifact, for writing and reading.
const (
	// DefaultArtifactBytes is the default maximum file size.
	DefaultArtifactBytes = 64 << 20
	// DefaultArtifactNodes is the default maximum number of nodes.
	DefaultArtifactNodes = 100_000

	// maxArtifactDepth limits nesting. It is the depth that a state store accepts for a value, plus room for the file's
	// own structure.
	maxArtifactDepth = 1024
	// maxArtifactValues limits the memory that a small file can demand: "[]," is three bytes in the file but about
	// sixty in memory, and `{"a":1},` about four hundred. checkDecodedSize enforces it.
	maxArtifactValues = 3_000_000
	// maxArtifactKey is the length of a node id and of an output's key in bytes.
	maxArtifactKey = 1024
	// maxArtifactEnvs limits the lists of environments, which reading and planning search once per entry, node and output.
	maxArtifactEnvs = 1000
)

// Keys of the file.
const (
	keyFormat        = "format_version"
	keyIR            = "ir"
	keyHash          = "ir_hash"
	keyPins          = "provider_pins"
	keyComponentPins = "component_pins"
	keyPolicies      = "policies"
	keyOutputs       = "outputs"
	keyEnvs          = "envs"
	keyEnvsDeclared  = "envs_declared"
	keyEnvironments  = "environments"
)

// NewArtifact returns the artifact of a compilation. It contains the evaluated result but not the inputs.
func NewArtifact(c *Compilation, componentPins map[string]string) *Artifact {
	return &Artifact{
		Document:      c.Document,
		Hash:          c.Hash,
		Pins:          c.Pins,
		ComponentPins: componentPins,
		Policies:      c.Policies,
		Outputs:       slices.SortedFunc(slices.Values(c.Outputs), func(a, b Output) int { return strings.Compare(a.Key, b.Key) }),
		EnvsDeclared:  c.EnvsDeclared,
		EnvsSelected:  c.EnvsSelected,
	}
}

// Compilation converts the artifact to a compilation for planning. order lists every node after its dependencies.
func (a *Artifact) Compilation(order []string) (*Compilation, error) {
	hashes, err := Hashes(a.Document, order)
	if err != nil {
		return nil, malformed("%w", err)
	}
	return &Compilation{
		Document:     a.Document,
		Hash:         a.Hash,
		Hashes:       hashes,
		Outputs:      a.Outputs,
		Policies:     a.Policies,
		EnvsDeclared: a.EnvsDeclared,
		EnvsSelected: a.EnvsSelected,
		Pins:         a.Pins,
	}, nil
}

// Encode encodes the artifact deterministically. It fails if the result would exceed maxBytes; 0 selects the default.
func (a *Artifact) Encode(maxBytes int) ([]byte, error) {
	file := a.file()
	count := artifactWriter{limit: limit(maxBytes, DefaultArtifactBytes), counting: true}
	if err := count.value(file, 0); err != nil { // measure first, before allocating the output
		return nil, err
	}
	w := artifactWriter{limit: count.limit, out: make([]byte, 0, count.size())}
	if err := w.value(file, 0); err != nil {
		return nil, err
	}
	return w.out, nil
}

// file returns the whole file as a value.
func (a *Artifact) file() map[string]any {
	outputs := make(map[string]any, len(a.Outputs))
	for _, o := range a.Outputs {
		outputs[o.Key] = o.Value
	}
	policies := make([]any, len(a.Policies))
	for i := range a.Policies {
		policies[i] = a.Policies[i].stored()
	}
	file := map[string]any{
		keyFormat:        int64(ArtifactFormat),
		keyIR:            a.Document.Stored(),
		keyHash:          a.Hash,
		keyPins:          a.Pins,
		keyComponentPins: a.ComponentPins,
		keyPolicies:      policies,
		keyOutputs:       outputs,
	}
	if len(a.EnvsDeclared) > 0 {
		file[keyEnvs] = a.EnvsSelected
		file[keyEnvsDeclared] = a.EnvsDeclared
	}
	if environments := a.environments(); len(environments) > 0 {
		file[keyEnvironments] = environments
	}
	return file
}

// environments maps node ids and output keys to their environments, where these differ from the stack name (GR-25).
func (a *Artifact) environments() map[string]string {
	environments := map[string]string{}
	note := func(key, environment string) {
		if environment != "" && environment != model.StackOf(key) {
			environments[key] = environment
		}
	}
	for _, o := range a.Outputs {
		note(o.Key, o.Environment)
	}
	for i := range a.Document.Nodes {
		note(a.Document.Nodes[i].ID, a.Document.Nodes[i].Environment)
	}
	return environments
}

func (b *PolicyBinding) stored() map[string]any {
	var types any
	if b.Types != nil {
		types = slices.Sorted(slices.Values(b.Types))
	}
	params := b.Params
	if params == nil {
		params = map[string]any{}
	}
	return map[string]any{"name": b.Name, "level": b.Level, "types": types, "params": params}
}

// pinned returns the provider versions that the nodes were compiled with.
func (d *Document) pinned() map[string]string {
	pins := map[string]string{}
	for i := range d.Nodes {
		pins[d.Nodes[i].Provider] = d.Nodes[i].ProviderVersion
	}
	return pins
}

// malformed returns an ArtifactError.
func malformed(format string, args ...any) *model.Error {
	return model.Errorf(model.ArtifactError, model.ClassUser, format, args...)
}

func limit(given, otherwise int) int {
	if given == 0 {
		return otherwise
	}
	return given
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
