package plan

import (
	"slices"
	"sync"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Secrecy tells what is a secret because of what it is made from: what a type declares
// sensitive, what a handle or a sensitive output stands in, and every output that is derived
// from such an input, through any number of nodes. It looks at what is declared and at what
// is recorded, and takes for a secret what is one on either side. It is safe for concurrent
// use, and asks nobody for a value. nil knows of no secret but a handle.
type Secrecy struct {
	schemas  *model.Schemas
	document *ir.Document // nil: nothing is declared
	snapshot *state.Snapshot

	once   sync.Once
	secret map[model.Reference]bool // outputs that something reads
}

// NewSecrecy is the secrecy of what a document declares, which may be nil, over a snapshot.
func NewSecrecy(schemas *model.Schemas, document *ir.Document, snapshot *state.Snapshot) *Secrecy {
	return &Secrecy{schemas: schemas, document: document, snapshot: snapshot}
}

// Secrecy is that of the plan's own sides.
func (p *Plan) Secrecy() *Secrecy { return p.secrecy }

// Value reports whether v, which a config says or a row records, is made from a secret.
func (s *Secrecy) Value(v any) bool {
	if s == nil {
		return model.HoldsSecret(v)
	}
	return s.reads(v, s.Output)
}

// Output reports whether an output of a node is a secret; of a type that is not known, each is.
func (s *Secrecy) Output(ref model.Reference) bool {
	if s == nil {
		return false
	}
	s.once.Do(s.propagate)
	secret, read := s.secret[ref]
	return secret || !read && s.isSecretOutput(ref, s.Value)
}

// Derived reports whether an output, or an input that comes back as one, is a secret because
// of the properties that its node is made with. secret tells of a property.
func Derived(schema *model.ResourceType, name string, properties map[string]any, secret func(any) bool) bool {
	return slices.ContainsFunc(schema.Sources(name, properties), func(input string) bool {
		v := properties[input]
		return !blank(v) && (toSeal(schema.Field(input)) || secret(v))
	})
}

// blank reports whether an input says nothing: a sensitive field that is left out holds no
// secret.
func blank(v any) bool {
	switch v := v.(type) {
	case nil:
		return true
	case string:
		return v == ""
	case []any:
		return len(v) == 0
	case map[string]any:
		return len(v) == 0
	}
	return false
}

// reads reports whether v holds a handle of a secret, or of an output that is one; output tells
// of the references in it. It stops at the first.
func (s *Secrecy) reads(v any, output func(model.Reference) bool) bool {
	switch v := v.(type) {
	case []any:
		return slices.ContainsFunc(v, func(item any) bool { return s.reads(item, output) })
	case map[string]any:
		if len(v) == 1 {
			if ref, ok := model.AsReference(v); ok {
				return output(ref)
			}
			if key, ok := model.AsStackOutput(v); ok {
				committed := s.snapshot.Outputs[key]
				return committed.Sensitive || model.HoldsSealed(committed.Value)
			}
			if _, ok := model.AsSecretRef(v); ok {
				return true
			}
		}
		for _, item := range v {
			if s.reads(item, output) {
				return true
			}
		}
	}
	return false
}

// propagate decides about all outputs that anything reads, from those that are secret by
// themselves to those that are derived from them: in time linear in what is declared and
// recorded. Both sides together may have cycles.
func (s *Secrecy) propagate() {
	s.secret = map[model.Reference]bool{}
	if s.schemas == nil {
		return
	}
	var listed, found []model.Reference
	s.eachProperties(func(properties map[string]any) {
		for _, v := range properties {
			eachReference(v, func(ref model.Reference) {
				if _, known := s.secret[ref]; !known {
					s.secret[ref] = false
					listed = append(listed, ref)
				}
			})
		}
	})
	readers := map[model.Reference][]model.Reference{} // output → outputs that are derived from it
	for _, ref := range listed {
		secret := s.isSecretOutput(ref, func(v any) bool {
			return s.reads(v, func(source model.Reference) bool {
				readers[source] = append(readers[source], ref)
				return false
			})
		})
		if secret {
			s.secret[ref] = true
			found = append(found, ref)
		}
	}
	for len(found) > 0 {
		ref := found[len(found)-1]
		found = found[:len(found)-1]
		for _, reader := range readers[ref] {
			if !s.secret[reader] {
				s.secret[reader] = true
				found = append(found, reader)
			}
		}
	}
}

// eachReference gives the references in v, in no order.
func eachReference(v any, give func(model.Reference)) {
	switch v := v.(type) {
	case []any:
		for _, item := range v {
			eachReference(item, give)
		}
	case map[string]any:
		if ref, ok := model.AsReference(v); ok {
			give(ref)
			return
		}
		for _, item := range v {
			eachReference(item, give)
		}
	}
}

// eachProperties gives the properties of all nodes, declared and recorded.
func (s *Secrecy) eachProperties(give func(properties map[string]any)) {
	if s.document != nil {
		for i := range s.document.Nodes {
			give(s.document.Nodes[i].Properties)
		}
	}
	for _, row := range s.snapshot.Rows {
		give(row.Properties)
	}
	for _, entry := range s.snapshot.Pending {
		give(entry.Row.Properties)
	}
}

// isSecretOutput looks at the node of an output, declared and recorded: what its type says, how it lies
// in the state, and what it is made with, of which secret tells.
func (s *Secrecy) isSecretOutput(ref model.Reference, secret func(any) bool) bool {
	if s.schemas == nil {
		return false
	}
	schema := s.schemas.Type(model.TypeOf(ref.NodeID))
	if schema == nil || toSeal(schema.Field(ref.Output)) {
		return true
	}
	if f := schema.Field(ref.Output); f != nil && f.FromSource {
		return false // it lies sealed all the same, as it is hidden
	}
	if s.document != nil {
		if n := s.document.Node(ref.NodeID); n != nil && Derived(schema, ref.Output, n.Properties, secret) {
			return true
		}
	}
	recorded := func(row *state.Row) bool {
		return model.IsSealed(row.Outputs[ref.Output]) || Derived(schema, ref.Output, row.Properties, secret)
	}
	if row := s.snapshot.Rows[ref.NodeID]; row != nil && recorded(row) {
		return true
	}
	entry := s.snapshot.Pending[ref.NodeID]
	return entry != nil && recorded(entry.Row)
}
