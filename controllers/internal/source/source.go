// Package source turns what a Stack's spec.source names into the files of one
// configuration, with the digest that identifies them.
//
// It must never know how a configuration is compiled.
package source

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io/fs"
	"maps"
	"slices"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/model/sourcetree"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Source is where a Stack's configuration comes from. A new kind implements it and is added to
// Resolver.Of, and to WatchedKinds if it reads objects of the cluster.
type Source interface {
	// Kind names the kind of source in a plan record.
	Kind() string
	// Ref names the declared target: which object, branch or file.
	Ref() string
	// Version changes whenever the content may have changed while the Stack did not. Every
	// reconcile calls it, so it reads what Watch names from a cache.
	Version(ctx context.Context, cache client.Reader) (string, error)
	// Resolve identifies the present content. It is called before every phase of a run, so it
	// leaves downloads to Tree.Load. A source that cannot be used as it stands is an
	// InvalidError; one that cannot be read just now is a transient error.
	Resolve(ctx context.Context, live client.Reader) (*Tree, error)
	// Watch names the objects whose changes must wake the Stack.
	Watch() []Object
}

// Resolver holds what the sources of one controller share.
type Resolver struct {
	Flux  *Flux
	Blobs state.Blobs // the bytes of Artifacts
}

// Of returns the source that an object of a namespace declares, or an InvalidError.
func (r Resolver) Of(namespace string, declared v1alpha1.StackSource) (Source, error) {
	var named []Source
	if spec := declared.Inline; spec != nil {
		named = append(named, inlineSource{spec})
	}
	if ref := declared.ConfigMapRef; ref != nil {
		named = append(named, configMapSource{types.NamespacedName{Namespace: namespace, Name: ref.Name}, ref.Entrypoint})
	}
	if ref := declared.SourceRef; ref != nil {
		from, err := r.Flux.source(namespace, ref)
		if err != nil {
			return nil, err
		}
		named = append(named, from)
	}
	if ref := declared.ArtifactRef; ref != nil {
		named = append(named, artifactSource{key: types.NamespacedName{Namespace: namespace, Name: ref.Name}, blobs: r.Blobs})
	}
	if len(named) != 1 {
		return nil, invalid("spec.source must have exactly one of inline, configMapRef, sourceRef and artifactRef")
	}
	return named[0], nil
}

// WatchedKinds lists the kinds of object that Watch can name, except Artifacts and those of Flux.Events.
func WatchedKinds() []schema.GroupVersionKind { return []schema.GroupVersionKind{configMapKind()} }

// Object is an object of the cluster that a source reads.
type Object struct {
	Kind schema.GroupVersionKind
	Key  types.NamespacedName
}

// String identifies the object in an index.
func (o Object) String() string { return o.Kind.GroupKind().String() + "/" + o.Key.String() }

// Tree identifies a configuration's folder at one revision.
type Tree struct {
	Entrypoint string // path of the file that is evaluated
	// Digest is "sha256:" and 64 hex digits. Trees with equal digests have the same files and
	// the same entrypoint.
	Digest string
	// Revision names the content for people: a commit, or else the digest.
	Revision string
	// Version is Source.Version as of this tree. It is set by sources whose version can return to
	// an earlier value, for which a version read from a lagging cache would hide a change.
	Version string
	// Stale is a transient error if the source still serves earlier content because it has not
	// fetched what it declares. It matters to a caller that reads the source only once.
	Stale error
	// Load reads the files, with the same errors as Source.Resolve, and those of reserve.
	Load func(ctx context.Context, reserve Reserve) (*Files, error)
}

// Reserve is called with the total number of bytes that a load is about to hold in memory. An
// error ends the load.
type Reserve func(total int64) error

// Files is the content of a Tree.
type Files struct {
	FS       fs.FS
	Text     string // of the entrypoint
	Artifact []byte // a compiled configuration, in place of Text; FS is nil if it reads no files
	HeapSize int64  // bytes that stay in memory as long as FS does
}

// build makes the tree of texts that are in memory already.
func build(files map[string]string, entrypoint, where string, limit int) (*Tree, error) {
	total := 0
	for _, name := range slices.Sorted(maps.Keys(files)) {
		total += len(files[name])
		if !utf8.ValidString(files[name]) {
			return nil, invalid("file '%s' of %s is not valid UTF-8", name, where)
		}
	}
	if total > limit {
		return nil, invalid("the files of %s hold %d bytes; at most %d are allowed", where, total, limit)
	}
	if _, ok := files[entrypoint]; !ok {
		return nil, invalid("%s has no file '%s', which its entrypoint names", where, entrypoint)
	}
	sum := digest(files, entrypoint)
	return &Tree{Entrypoint: entrypoint, Digest: sum, Revision: sum, Load: func(context.Context, Reserve) (*Files, error) {
		return &Files{FS: sourcetree.Texts(files), Text: files[entrypoint], HeapSize: int64(total)}, nil
	}}, nil
}

// digest hashes the files and the entrypoint. Length prefixes make the encoding unambiguous.
func digest(files map[string]string, entrypoint string) string {
	h := sha256.New()
	put := func(text string) {
		var length [8]byte
		binary.BigEndian.PutUint64(length[:], uint64(len(text)))
		h.Write(length[:])
		h.Write([]byte(text))
	}
	put(entrypoint)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		put(name)
		put(files[name])
	}
	return ir.DigestPrefix + hex.EncodeToString(h.Sum(nil))
}

// ErrMissing is in the chain of the error about a source object that is not there. It is
// transient, because objects that are applied together arrive in any order.
var ErrMissing = errors.New("does not exist")

// ErrUnavailable is in the chain of the error about a source that exists but cannot be read just now.
var ErrUnavailable = errors.New("is unavailable")

// InvalidError marks what the user has to change in the Stack's source or inputs, as
// opposed to in the configuration itself.
type InvalidError struct{ cause *model.Error }

func (e InvalidError) Error() string { return e.cause.Error() }
func (e InvalidError) Unwrap() error { return e.cause }

func invalid(format string, args ...any) error {
	return InvalidError{model.Errorf(model.AtlantideError, model.ClassUser, format, args...)}
}

func transient(format string, args ...any) error {
	return model.Errorf(model.AtlantideError, model.ClassTransient, format, args...)
}
