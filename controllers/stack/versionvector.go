package stack

import (
	"cmp"
	"context"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/version"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
)

// resolve reads and compiles what a Stack declares, and notes each input in the version
// vector of the reconcile. An input that can change without the Stack belongs in reread too.
func (r *Reconciler) resolve(ctx context.Context, sc *scope) (*ir.Compilation, error) {
	from, err := r.Sources.OfStack(sc.stack)
	if err != nil {
		return nil, err
	}
	v := &sc.fingerprint.Vector
	v.SourceKind, v.SourceRef = from.Kind(), from.Ref()
	// The version is read before the content, so that a change in between is seen next time.
	if v.SourceVersion, err = from.Version(ctx, r.Client); err != nil {
		return nil, err
	}
	tree, err := from.Resolve(ctx, r.Live)
	if err != nil {
		return nil, err
	}
	v.SourceVersion = cmp.Or(tree.Version, v.SourceVersion)
	c, err := r.compile(ctx, sc, tree)
	if err != nil {
		return nil, err
	}
	v.Revision, v.SourceDigest, v.ArtifactDigest = tree.Revision, tree.Digest, digestPrefix+c.Hash
	inputs := c.Inputs
	if inputs == nil {
		inputs = map[string]any{}
	}
	digest, err := ir.PrefixedDigest(inputs)
	v.InputsDigest = withDestination(digest, sc.stack)
	return c, err
}

// freshness says where reread looks.
type freshness int

const (
	fromCache  freshness = iota // on the fast path, which makes no request
	fromServer                  // before a run and each of its phases (AP-14)
)

// reread returns v with the present values of its inputs in the cluster. What is derived from
// them, such as the artifact, is left as it is, and so is the serial, which a run moves itself.
func (r *Reconciler) reread(ctx context.Context, stack *v1alpha1.Stack, v version.Vector, where freshness) (version.Vector, error) {
	v = withStack(v, stack)
	from, err := r.Sources.OfStack(stack)
	if err != nil {
		return v, err
	}
	if where == fromCache {
		v.SourceVersion, err = from.Version(ctx, r.Client)
		return v, err
	}
	tree, err := from.Resolve(ctx, r.Live)
	if err != nil {
		return v, err
	}
	v.Revision, v.SourceDigest = tree.Revision, tree.Digest
	return v, nil
}

// withStack returns v with the UID and generation of a Stack.
func withStack(v version.Vector, stack *v1alpha1.Stack) version.Vector {
	v.UID, v.Generation = string(stack.UID), stack.Generation
	return v
}
