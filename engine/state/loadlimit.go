package state

import (
	"context"
	"errors"

	"github.com/atlantide-org/atlantide-operator/engine/model"
)

// ErrLoadLimit means that loading a partition needs more memory than LimitLoad allows.
var ErrLoadLimit = errors.New("the state is larger than there is room for")

type loadLimitKey struct{}

// LimitLoad returns a context that limits the memory of a snapshot loaded with it, in bytes. The limit is enforced
// while reading because the size is not known before: decoded JSON can be fifty times larger than its text.
func LimitLoad(ctx context.Context, bytes int64) context.Context {
	return context.WithValue(ctx, loadLimitKey{}, bytes)
}

// LoadMeter tracks the memory used by one Load.
type LoadMeter struct {
	limited bool
	left    int64
}

// MeterLoad returns a meter for the limit in ctx. If there is no limit, Take never fails.
func MeterLoad(ctx context.Context) *LoadMeter {
	left, limited := ctx.Value(loadLimitKey{}).(int64)
	return &LoadMeter{limited, left}
}

// Take charges bytes. Once the limit is exceeded it returns a StateError that wraps ErrLoadLimit.
func (m *LoadMeter) Take(bytes int64) error {
	m.left -= bytes
	if m.limited && m.left < 0 {
		return model.Errorf(model.StateError, model.ClassTransient, "%w", ErrLoadLimit)
	}
	return nil
}
