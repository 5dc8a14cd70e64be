// Package local owns the provider "local": files under a root folder, texts of the
// config's own source tree, and Null, which makes nothing.
//
// Where files may go is a policy given at construction: the project folder of the
// command line (NewProject) or one confined folder per owner (NewTenants). Every
// access goes through os.Root, and a path that meets a link, a device or a pipe is
// refused (providers.md 6.3). The package must never know the engine or Kubernetes.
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
	return &Provider{policy: p, schema: declared(roots), locks: newStripes()}
}

// policy says which folder holds a node's files and which paths are good there.
type policy interface {
	// validate judges all File nodes of one plan; markers may be left in their inputs.
	validate(files []*model.Request) error
	// locate finds the place of a path that was resolved.
	locate(r *model.Request, path string) (*place, error)
}

// Schema is the declaration of the types.
func (p *Provider) Schema() *model.ProviderSchema { return p.schema }

// Validate refuses what is known to be wrong before anything runs.
func (p *Provider) Validate(_ context.Context, nodes []*model.Request) error {
	var files []*model.Request
	for _, r := range nodes {
		if r.Node.Type == typeFile {
			files = append(files, r)
		}
	}
	return p.policy.validate(files)
}

// Open needs neither settings nor credentials: where files may go is the policy's to say.
func (p *Provider) Open(context.Context, model.Settings, model.Credentials, model.Owner) (*model.Session, error) {
	f := files{p.policy, &p.locks, &flusher{}}
	return &model.Session{Occupied: f.occupied, Flush: f.flusher.flush, Types: map[string]model.Operations{
		typeFile:       f,
		typeSourceFile: sourceFiles{},
		typeNull:       nulls{},
	}}, nil
}

// failed gives an error of an operation its type, the operation and a text in which
// no folder of the machine is named.
func failed(op string, r *model.Request, err error) error {
	if err == nil {
		return nil
	}
	class := model.ClassOf(err)
	e := model.Errorf(model.ProviderError, class, "local %s of '%s' failed: %w", op, r.Node.Type, bare(err))
	e.Op, e.ResourceType, e.NodeID = op, r.Node.Type, r.Node.ID
	return e
}

// bare takes the operating system's path off an error.
func bare(err error) error {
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

// refuse is an error that the config's author can mend.
func refuse(format string, args ...any) error {
	return model.Errorf(model.ProviderError, model.ClassUser, format, args...)
}

// literal is the text of an input that is known at plan.
func literal(r *model.Request, field string) (string, bool) {
	text, ok := r.Inputs[field].(string)
	return text, ok
}
