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
	"maps"
	"slices"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/engine/ir"
	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Source is where a Stack's configuration comes from. A new kind implements it and is added to
// Of, and to WatchedKinds if it reads objects of the cluster.
type Source interface {
	// Kind names the kind of source in a plan record.
	Kind() string
	// Ref names the declared target: which object, branch or file.
	Ref() string
	// Version changes whenever the content may have changed while the Stack did not. Every
	// reconcile calls it, so it reads only the cached metadata of what Watch names.
	Version(ctx context.Context, cache client.Reader) (string, error)
	// Resolve reads the content. A source that cannot be used as it stands is an InvalidError;
	// one that cannot be read just now is a transient error.
	Resolve(ctx context.Context, live client.Reader) (*Tree, error)
	// Watch names the objects whose changes must wake the Stack.
	Watch() []Object
}

// Of returns the source that a Stack names, or an InvalidError.
func Of(stack *v1alpha1.Stack) (Source, error) {
	var named []Source
	if spec := stack.Spec.Source.Inline; spec != nil {
		named = append(named, inlineSource{spec})
	}
	if ref := stack.Spec.Source.ConfigMapRef; ref != nil {
		named = append(named, configMapSource{types.NamespacedName{Namespace: stack.Namespace, Name: ref.Name}, ref.Entrypoint})
	}
	if len(named) != 1 {
		return nil, invalid("spec.source must have exactly one of inline and configMapRef")
	}
	return named[0], nil
}

// WatchedKinds lists the kinds of object that Watch can name.
func WatchedKinds() []schema.GroupVersionKind { return []schema.GroupVersionKind{configMapKind()} }

// Object is an object of the cluster that a source reads.
type Object struct {
	Kind schema.GroupVersionKind
	Key  types.NamespacedName
}

// String identifies the object in an index.
func (o Object) String() string { return o.Kind.GroupKind().String() + "/" + o.Key.String() }

// Tree is a configuration's folder.
type Tree struct {
	Files      map[string]string
	Entrypoint string // a key of Files
	// Digest is "sha256:" and 64 hex digits over the names, the texts and the
	// entrypoint; equal folders have equal digests wherever they are kept.
	Digest string
}

// Text of the file that is evaluated.
func (t *Tree) Text() string { return t.Files[t.Entrypoint] }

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
	return &Tree{Files: files, Entrypoint: entrypoint, Digest: digest(files, entrypoint)}, nil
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

// InvalidError marks what the user has to change in the Stack's source or inputs, as
// opposed to in the configuration itself.
type InvalidError struct{ cause *model.Error }

func (e InvalidError) Error() string { return e.cause.Error() }
func (e InvalidError) Unwrap() error { return e.cause }

func invalid(format string, args ...any) error {
	return InvalidError{model.Errorf(model.AtlantideError, model.ClassUser, format, args...)}
}
