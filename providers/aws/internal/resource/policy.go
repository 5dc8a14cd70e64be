package resource

import (
	"context"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/providers/aws/internal/policydoc"
)

// Document is a policy that is stored as a whole on another object, such as a role or a bucket.
type Document interface {
	Get(ctx context.Context) (string, error)
	Put(ctx context.Context, document string) error
	Delete(ctx context.Context) error
}

// Policy returns the type that keeps its input "statements" in a Document. It has no outputs.
func Policy(bind func(*Call) Document) Type {
	return Type{Upsert: true, Untagged: true, Bind: func(c *Call) Object { return policy{bind(c), c} }}
}

type policy struct {
	Document
	call *Call
}

func (p policy) Create(ctx context.Context) (model.Outputs, error) { return p.Update(ctx) }

func (p policy) Update(ctx context.Context) (model.Outputs, error) {
	return nil, p.Put(ctx, policydoc.Encode(p.call.Inputs["statements"]))
}

func (p policy) CheckOwner(ctx context.Context) error {
	live, err := p.Read(ctx)
	if err != nil {
		return err
	}
	return p.call.CheckAttempt(func(inputs map[string]any) bool { return policydoc.Equal(live["statements"], inputs["statements"]) })
}

func (p policy) Read(ctx context.Context) (model.Observed, error) {
	document, err := p.Get(ctx)
	if err != nil {
		return nil, err
	}
	statements, err := policydoc.Statements(document)
	return model.Observed{"statements": statements}, err
}
