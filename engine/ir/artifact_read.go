package ir

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// ArtifactLimits limits the input of ReadArtifact. A zero field selects the default.
type ArtifactLimits struct {
	MaxBytes int
	MaxNodes int
}

// ReadArtifact decodes and strictly validates a file written by Encode, and verifies its hash. Only the JSON layout and
// string escaping may vary. Any defect is an ArtifactError, except for a lone surrogate, which is an IRError (cli.md
// §15).
//
// It does not check that the graph is acyclic or that the providers are available.
func ReadArtifact(data []byte, limits ArtifactLimits) (*Artifact, error) {
	if most := limit(limits.MaxBytes, DefaultArtifactBytes); len(data) > most {
		return nil, malformed("the artifact has %d bytes, more than the %d that are read", len(data), most)
	}
	value, err := decodeJSON(data)
	if err != nil {
		return nil, err
	}
	a, err := artifactOf(value, limits)
	if err != nil {
		return nil, err
	}
	hash, err := a.Document.Hash()
	if err != nil {
		return nil, malformed("the artifact holds what no config compiles to: %w", err)
	}
	if hash != a.Hash {
		return nil, malformed("the artifact was changed after it was built: its IR has the hash %s, and it says %.80q; build it again", hash, a.Hash)
	}
	return a, nil
}

func artifactOf(value model.Value, limits ArtifactLimits) (*Artifact, error) {
	file, ok := value.(map[string]any)
	if !ok {
		return nil, malformed("the artifact is not a JSON object")
	}
	if err := formatIs(file, keyFormat, ArtifactFormat, "the artifact"); err != nil {
		return nil, err
	}
	r := &artifactReader{}
	r.keys("the artifact", file,
		[]string{keyFormat, keyIR, keyHash, keyPins, keyComponentPins, keyPolicies, keyOutputs}, []string{keyEnvs, keyEnvsDeclared, keyEnvironments})
	a := &Artifact{
		Hash:          r.text(file, keyHash, "the artifact"),
		Pins:          r.textMap(file, keyPins),
		ComponentPins: r.textMap(file, keyComponentPins),
		Policies:      r.policies(file),
		Outputs:       r.outputs(file),
		EnvsSelected:  r.texts(file, keyEnvs, "the artifact"),
		EnvsDeclared:  r.texts(file, keyEnvsDeclared, "the artifact"),
	}
	r.componentPins(a.ComponentPins)
	r.environments(a)
	a.Document = r.document(file, limit(limits.MaxNodes, DefaultArtifactNodes))
	r.outputReferences(a)
	r.environmentsOf(file, a)
	if r.err != nil {
		return nil, r.err
	}
	return a, nil
}

func formatIs(m map[string]any, key string, version int64, what string) error {
	switch got, given := m[key]; {
	case !given:
		return malformed("%s has no %s", what, key)
	case got != version:
		return malformed("%s has the %s %.40s, and this release reads %d; build it again", what, key, model.Repr(got), version)
	}
	return nil
}

// artifactReader extracts typed values and keeps the first error. Results are meaningless after an error.
type artifactReader struct{ err *model.Error }

func (r *artifactReader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = malformed(format, args...)
	}
}

// keys checks that m has every required key and no others except optional ones. An unknown key may be significant to
// the release that wrote it.
func (r *artifactReader) keys(what string, m map[string]any, required, optional []string) {
	for _, key := range required {
		if _, ok := m[key]; !ok {
			r.fail("%s has no %s", what, key)
		}
	}
	for _, key := range sortedKeys(m) {
		if !slices.Contains(required, key) && !slices.Contains(optional, key) {
			r.fail("%s has the key %+.80q, which this release does not know", what, key)
		}
	}
}

func (r *artifactReader) object(v any, what string) map[string]any {
	m, ok := v.(map[string]any)
	if !ok {
		r.fail("%s is not an object", what)
	}
	return m
}

func (r *artifactReader) list(v any, what string) []any {
	items, ok := v.([]any)
	if !ok {
		r.fail("%s is not a list", what)
	}
	return items
}

func (r *artifactReader) text(m map[string]any, key, what string) string {
	s, ok := m[key].(string)
	if !ok {
		r.fail("%s: %s is not a text", what, key)
	}
	return s
}

// flag reads a boolean, or returns false if the key is absent.
func (r *artifactReader) flag(m map[string]any, key, what string) bool {
	v, given := m[key]
	b, ok := v.(bool)
	if given && !ok {
		r.fail("%s: %s is not true or false", what, key)
	}
	return b
}

// texts reads a list of strings, or returns nil if the key is absent.
func (r *artifactReader) texts(m map[string]any, key, what string) []string {
	v, given := m[key]
	if !given {
		return nil
	}
	items := r.list(v, what+": "+key)
	texts := make([]string, len(items))
	for i, item := range items {
		var ok bool
		if texts[i], ok = item.(string); !ok {
			r.fail("%s: %s holds something that is not a text", what, key)
		}
	}
	return texts
}

func (r *artifactReader) textMap(m map[string]any, key string) map[string]string {
	members := r.object(m[key], key)
	texts := make(map[string]string, len(members))
	for name, item := range members {
		var ok bool
		if texts[name], ok = item.(string); !ok {
			r.fail("%s: the value of %+.80q is not a text", key, name)
		}
	}
	return texts
}

func (r *artifactReader) policies(file map[string]any) []PolicyBinding {
	items := r.list(file[keyPolicies], keyPolicies)
	bindings := make([]PolicyBinding, len(items))
	for i, item := range items {
		what := fmt.Sprintf("%s[%d]", keyPolicies, i)
		m := r.object(item, what)
		r.keys(what, m, []string{"name", "level", "params", "types"}, nil)
		bindings[i] = PolicyBinding{
			Name:   r.text(m, "name", what),
			Level:  r.text(m, "level", what),
			Params: r.object(m["params"], what+": params"),
		}
		if level := bindings[i].Level; level != "mandatory" && level != "advisory" {
			r.fail("%s: level is %+.80q, not mandatory or advisory", what, level)
		}
		if m["types"] != nil {
			bindings[i].Types = r.sorted(m, "types", what)
			if len(bindings[i].Types) == 0 {
				r.fail("%s: types is empty, and the policy would judge nothing", what)
			}
		}
		r.canonical(bindings[i].Params, what+": params")
	}
	return bindings
}

func (r *artifactReader) outputs(file map[string]any) []Output {
	members := r.object(file[keyOutputs], keyOutputs)
	outputs := make([]Output, 0, len(members))
	for _, key := range sortedKeys(members) {
		stack, _, ok := strings.Cut(key, ":")
		if !ok || !model.ValidName(stack) || len(key) > maxArtifactKey {
			r.fail("%s: %+.80q is not the name of a stack, a colon and a name", keyOutputs, key)
		}
		r.canonical(members[key], fmt.Sprintf("%s: %+.80q", keyOutputs, key))
		outputs = append(outputs, Output{Key: key, Value: members[key]})
	}
	return outputs
}

// outputReferences checks that every reference in an output names a node. The hash does not cover outputs, and an
// output that never resolves would silently keep its committed value (EX-19).
func (r *artifactReader) outputReferences(a *Artifact) {
	if r.err != nil {
		return
	}
	for _, o := range a.Outputs {
		for _, ref := range model.References(o.Value) {
			if a.Document.Node(ref.NodeID) == nil {
				r.fail("%s: %+.80q refers to %+.80q, which the artifact does not hold", keyOutputs, o.Key, ref.NodeID)
			}
		}
	}
}

// canonical checks that v has a canonical form, so that it can be digested.
func (r *artifactReader) canonical(v any, what string) {
	if _, err := CanonicalJSON(v); err != nil {
		r.fail("%s: %w", what, err)
	}
}

// sorted reads a list of strings that must be sorted and distinct.
func (r *artifactReader) sorted(m map[string]any, key, what string) []string {
	texts := r.texts(m, key, what)
	for i := 1; i < len(texts); i++ {
		if texts[i-1] >= texts[i] {
			r.fail("%s: %s is not sorted, or holds a text twice", what, key)
		}
	}
	return texts
}

// componentPins checks that each pin has a valid alias and commit.
func (r *artifactReader) componentPins(pins map[string]string) {
	for _, alias := range sortedKeys(pins) {
		if !model.ValidAlias(alias) || !model.ValidCommit(pins[alias]) {
			r.fail("%s: %+.80q with %+.80q is not the alias of a component with a commit", keyComponentPins, alias, pins[alias])
		}
	}
}

// environmentsOf sets the environment of each node and output: the one that the file gives, or else the declared
// environment with the same name as its stack (GR-25).
func (r *artifactReader) environmentsOf(file map[string]any, a *Artifact) {
	if r.err != nil {
		return
	}
	named := map[string]string{}
	if _, given := file[keyEnvironments]; given {
		named = r.textMap(file, keyEnvironments)
	}
	left := maps.Clone(named)
	of := func(key string) string {
		delete(left, key)
		stack := model.StackOf(key)
		switch environment, given := named[key]; {
		case given && (environment == stack || !slices.Contains(a.EnvsDeclared, environment)):
			r.fail("%s: %+.80q with %+.80q is not an environment that the config declares beside the one that the stack is called like", keyEnvironments, key, environment)
			return ""
		case given:
			return environment
		case slices.Contains(a.EnvsDeclared, stack):
			return stack
		}
		return ""
	}
	for i := range a.Outputs {
		a.Outputs[i].Environment = of(a.Outputs[i].Key)
	}
	for i := range a.Document.Nodes {
		a.Document.Nodes[i].Environment = of(a.Document.Nodes[i].ID)
	}
	for _, key := range sortedKeys(left) {
		r.fail("%s: %+.80q is neither a node nor an output of the artifact", keyEnvironments, key)
	}
}

// environments checks that the selected and declared environments are both present or both empty. Older releases
// recorded only the selected ones, and deploying such a file would delete the resources of the others.
func (r *artifactReader) environments(a *Artifact) {
	if n := max(len(a.EnvsSelected), len(a.EnvsDeclared)); n > maxArtifactEnvs {
		r.fail("the artifact names %d environments, more than the %d that are read; split the config", n, maxArtifactEnvs)
		return
	}
	if len(a.EnvsSelected) > 0 && len(a.EnvsDeclared) == 0 {
		r.fail("the artifact was built for the environments %+.200q and does not say which the config declares, so that a deploy would delete the others; "+
			"build it again, with the same --env", strings.Join(a.EnvsSelected, ", "))
	}
	if len(a.EnvsSelected) == 0 && len(a.EnvsDeclared) > 0 {
		r.fail("the artifact covers none of the environments that its config declares; build it again")
	}
	for _, list := range [][]string{a.EnvsSelected, a.EnvsDeclared} {
		for i, env := range list {
			if !model.ValidName(env) || i > 0 && list[i-1] >= env {
				r.fail("the artifact names the environments %+.200q, which are not distinct names in order", strings.Join(list, ", "))
				return
			}
		}
	}
	for _, env := range a.EnvsSelected {
		if !slices.Contains(a.EnvsDeclared, env) {
			r.fail("the artifact covers the environment %+.80q, which its config does not declare", env)
		}
	}
}
