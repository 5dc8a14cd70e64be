package artifact

import (
	"context"
	"errors"
	"time"

	"github.com/atlantide-org/atlantide-operator/api/v1alpha1"
	"github.com/atlantide-org/atlantide-operator/controllers/internal/membudget"
)

// reservation is the memory of one attempt. Each step sets the total that it needs.
type reservation struct {
	budget *membudget.Budget
	owner  membudget.Owner
	held   *membudget.Reservation // nil before the first resize
}

// memoryWait bounds a wait for memory, because two reservations that both grow could deadlock.
const memoryWait = 10 * time.Second

func newReservation(budget *membudget.Budget, a *v1alpha1.Artifact) *reservation {
	// No Stack has a slash in its name.
	return &reservation{budget: budget, owner: membudget.Owner{Namespace: a.Namespace, Name: "artifact/" + a.Name}}
}

func (m *reservation) resize(ctx context.Context, total int64) (err error) {
	ctx, cancel := context.WithTimeout(ctx, memoryWait)
	defer cancel()
	if m.held == nil {
		m.held, err = m.budget.Claim(ctx, m.owner, total)
	} else {
		m.held.Shrink(total)
		err = m.held.Grow(ctx, total)
	}
	switch {
	case errors.Is(err, membudget.ErrWaits):
		return transientErrorf("%w: it needs %d MiB, which others are using", err, total>>20)
	case err != nil:
		return userErrorf("the artifact is too large for this operator: %w; make it smaller, or ask the platform team for more (--memory-total)", err)
	}
	return nil
}

func (m *reservation) release() {
	m.budget.Leave(m.owner)
	if m.held != nil {
		m.held.Release()
	}
}
