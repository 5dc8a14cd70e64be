package ir

import (
	"strconv"
	"strings"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Check validates the artifact against the registered providers: its pinned versions must be compatible, and every node
// must be valid under the current schemas. A missing provider or type is a RegistryError; any other problem is an
// ArtifactError.
func (a *Artifact) Check(schemas *model.Schemas) error {
	for _, name := range sortedKeys(a.Pins) {
		provider := schemas.Provider(name)
		if provider == nil {
			return unregistered("the artifact needs the provider %+.80q, which is not registered here; install it", name)
		}
		if !compatible(a.Pins[name], provider.Version) {
			return malformed("the artifact was built with version %.40q of the provider %s, and %s is here, which is not compatible; "+
				"install a compatible one or build it again", a.Pins[name], name, provider.Version)
		}
	}
	if err := a.checkPins(); err != nil {
		return err
	}
	for i := range a.Document.Nodes {
		n := &a.Document.Nodes[i]
		t := schemas.Type(n.Type)
		switch {
		case t == nil:
			return unregistered("the artifact holds %s, whose type %s is not registered here", n.ID, n.Type)
		case t.Unsupported != "":
			return unregistered("the artifact holds %s, and %s cannot be declared: %s", n.ID, n.Type, t.Unsupported)
		case t.Kind != n.Kind:
			return malformed("the artifact holds %s as a %s, and its type is a %s", n.ID, n.Kind, t.Kind)
		}
		if v := t.CheckProperties(n.Properties); v != nil {
			return malformed("the artifact holds %s, whose %+.80q %s", n.ID, v.Path, v.Text)
		}
	}
	return a.checkReferences(schemas)
}

// checkReferences verifies that every reference in nodes and outputs names a field of its target's type. The types of
// all nodes must have been checked.
func (a *Artifact) checkReferences(schemas *model.Schemas) error {
	for i := range a.Document.Nodes {
		n := &a.Document.Nodes[i]
		for _, field := range sortedKeys(n.Properties) {
			if ref, ok := a.dangling(n.Properties[field], schemas); ok {
				return malformed("the artifact holds %s, whose %+.80q refers to %+.80q of %+.80q, which has none", n.ID, field, ref.Output, ref.NodeID)
			}
		}
	}
	for _, o := range a.Outputs {
		if ref, ok := a.dangling(o.Value, schemas); ok {
			return malformed("the artifact has the output %+.80q, which refers to %+.80q of %+.80q, which has none", o.Key, ref.Output, ref.NodeID)
		}
	}
	return nil
}

// dangling returns the first reference in v to a missing node or field.
func (a *Artifact) dangling(v model.Value, schemas *model.Schemas) (model.Reference, bool) {
	for _, ref := range model.References(v) {
		if n := a.Document.Node(ref.NodeID); n == nil || schemas.Type(n.Type).Field(ref.Output) == nil {
			return ref, true
		}
	}
	return model.Reference{}, false
}

// checkPins verifies that the pins match the providers and versions of the nodes. The hash covers the nodes but not the
// pins.
func (a *Artifact) checkPins() error {
	named := a.Document.pinned()
	for i := range a.Document.Nodes {
		n := &a.Document.Nodes[i]
		if pin, given := a.Pins[n.Provider]; !given || pin != n.ProviderVersion {
			return malformed("the artifact pins version %.40q of the provider %s, and %s was compiled with %.40q; build it again",
				pin, n.Provider, n.ID, n.ProviderVersion)
		}
	}
	for _, name := range sortedKeys(a.Pins) {
		if _, used := named[name]; !used {
			return malformed("the artifact pins the provider %s, which no node of it needs; build it again", name)
		}
	}
	return nil
}

func unregistered(format string, args ...any) *model.Error {
	return model.Errorf(model.RegistryError, model.ClassUser, format, args...)
}

// compatible reports whether a config compiled with version pinned of a provider can run with version running (DF-25).
// That requires the same major version and no downgrade; before 1.0, the same version.
func compatible(pinned, running string) bool {
	p, okPinned := version(pinned)
	r, okRunning := version(running)
	switch {
	case !okPinned || !okRunning:
		return false
	case p[0] == 0 || r[0] == 0:
		return p == r
	case p[0] != r[0]:
		return false
	case p[1] != r[1]:
		return p[1] < r[1]
	default:
		return p[2] <= r[2]
	}
}

// version parses a three-part version (providers.md 1.1).
func version(text string) (v [3]uint64, ok bool) {
	parts := strings.Split(text, ".")
	if len(text) > 64 || len(parts) != len(v) {
		return v, false
	}
	for i, part := range parts {
		n, err := strconv.ParseUint(part, 10, 32)
		if err != nil || strconv.FormatUint(n, 10) != part {
			return v, false
		}
		v[i] = n
	}
	return v, true
}
