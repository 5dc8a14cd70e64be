package source

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
)

// Limits of an inline source. The API server enforces most of them at admission; they are
// checked again because a stored Stack may be older than the schema.
const (
	MaxInlineFiles = 64
	MaxInlineBytes = 64 << 10
)

// inlineSource is spec.source.inline. The Stack's generation covers every change of it.
type inlineSource struct{ spec *v1alpha1.InlineSource }

func (inlineSource) Kind() string { return "inline" }

func (s inlineSource) Ref() string { return s.spec.Entrypoint }

func (inlineSource) Version(context.Context, client.Reader) (string, error) { return "", nil }

func (inlineSource) Watch() []Object { return nil }

func (s inlineSource) Resolve(context.Context, client.Reader) (*Tree, error) {
	if len(s.spec.Files) > MaxInlineFiles {
		return nil, invalid("spec.source.inline.files holds %d files; at most %d are allowed", len(s.spec.Files), MaxInlineFiles)
	}
	files := make(map[string]string, len(s.spec.Files))
	for name, text := range s.spec.Files {
		files[name] = string(text)
	}
	return build(files, s.spec.Entrypoint, "spec.source.inline", MaxInlineBytes)
}
