package local

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// Provider implements providers.Provider.
type Provider struct {
	policy policy
	schema *model.ProviderSchema
	locks  stripes
}

func newProvider(p policy, roots ...string) *Provider {
	return &Provider{policy: p, schema: newSchema(roots), locks: newStripes()}
}

// policy decides which directory holds a node's files and which paths are allowed in it.
type policy interface {
	// validate checks all File nodes of one plan. Their inputs may still contain markers.
	validate(files []*model.Request) error
	// locate validates a resolved path and returns its location.
	locate(r *model.Request, path string) (*location, error)
}

// Schema returns the declaration of the types.
func (p *Provider) Schema() *model.ProviderSchema { return p.schema }

// Validate rejects the errors that can be detected at plan time.
func (p *Provider) Validate(_ context.Context, nodes []*model.Request) error {
	var files []*model.Request
	for _, r := range nodes {
		if r.Node.Type == typeFile {
			files = append(files, r)
		}
	}
	return p.policy.validate(files)
}

// Open needs no settings or credentials; the policy determines where files may go.
func (p *Provider) Open(context.Context, model.Settings, model.Credentials, model.Owner) (*model.Session, error) {
	f := files{p.policy, &p.locks, &flusher{}}
	return &model.Session{Occupied: f.occupied, Flush: f.flusher.flush, Types: map[string]model.Operations{
		typeFile:       f,
		typeSourceFile: sourceFiles{},
		typeNull:       nulls{},
	}}, nil
}

// failed wraps err in a ProviderError with the node, type and operation, and without host paths.
func failed(op string, r *model.Request, err error) error {
	if err == nil {
		return nil
	}
	class := model.ClassOf(err)
	e := model.Errorf(model.ProviderError, class, "local %s of '%s' failed: %w", op, r.Node.Type, withoutHostPath(err))
	e.Op, e.ResourceType, e.NodeID = op, r.Node.Type, r.Node.ID
	return e
}

// withoutHostPath strips the host path from an error.
func withoutHostPath(err error) error {
	var path *fs.PathError
	var link *os.LinkError
	switch {
	case errors.As(err, &path):
		return path.Err
	case errors.As(err, &link):
		return link.Err
	}
	return err
}

// refuse returns a ProviderError that the config's author can fix.
func refuse(format string, args ...any) error {
	return model.Errorf(model.ProviderError, model.ClassUser, format, args...)
}

// literal returns a string input if it is known at plan time.
func literal(r *model.Request, field string) (string, bool) {
	text, ok := r.Inputs[field].(string)
	return text, ok
}
