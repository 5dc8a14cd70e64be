package apply

import (
	"context"
	"errors"

	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/resolve"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// read calls the provider's Read and normalizes the result. It returns false if the resource does
// not exist.
func (s *sessions) read(ctx context.Context, row *state.Row, request *model.Request) (model.Observed, bool, error) {
	p, err := s.route(ctx, "read", row, request)
	if err != nil {
		return nil, false, failed(err, "read", row)
	}
	type reading struct {
		live  model.Observed
		found bool
	}
	ctx, cancel := context.WithTimeoutCause(ctx, s.timeout, errNodeTimeout)
	defer cancel()
	ctx, done := s.deadline(ctx, "read", row)
	defer done()
	got, _, err := callWithGrace(ctx, s.grace, func(ctx context.Context) (reading, error) {
		live, found, err := p.Read(ctx, request)
		return reading{live, found}, err
	})
	if err != nil {
		if errors.Is(context.Cause(ctx), errNodeTimeout) {
			err = model.Errorf(model.ProviderError, model.ClassTransient,
				"%s read of '%s' failed: it did not finish within %s: %w", row.Provider, row.Type, s.timeout, err)
		}
		return nil, false, failedCall(ctx, err, "read", row, request)
	}
	if !got.found {
		return nil, false, nil
	}
	live := make(model.Observed, len(got.live))
	for key, v := range got.live {
		if live[key], err = model.NormalizeJSON(v); err != nil {
			return nil, false, failed(model.Errorf(model.ProviderError, model.ClassUnknown,
				"%s read of '%s' reported '%s' in a form that is not JSON: %w", row.Provider, row.Type, key, err), "read", row)
		}
	}
	return live, true, nil
}

// recorded returns the values in a snapshot, unsealed. They also resolve secret handles if s can.
func (s Secrets) recorded(ctx context.Context, snapshot *state.Snapshot) resolve.Values {
	outputs := make(map[string]map[string]any, len(snapshot.Rows))
	for id, row := range snapshot.Rows {
		outputs[id], _ = s.plainOutputs(row) // outputs that cannot be decrypted are absent
	}
	values := resolve.Values{
		Output: resolve.Outputs(outputs),
		StackOutput: func(key string) (any, bool) {
			out, ok := snapshot.Outputs[key]
			if !ok || !model.IsSealed(out.Value) {
				return out.Value, ok
			}
			v, err := s.unseal(out.Value, key, "")
			return v, err == nil
		},
	}
	if s.Resolve != nil {
		values.Secret = func(ref model.SecretRef) (string, error) { return s.Resolve(ctx, ref) }
	}
	return values
}
