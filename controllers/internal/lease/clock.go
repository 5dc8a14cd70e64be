package lease

import (
	"time"

	"k8s.io/utils/clock"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
)

// lockClock returns the monotonic and the wall clock, both of which a lock is checked against (LS-12).
func (l *Leases) lockClock() lease.Clock { return dualClock{l.options.Clock, l.options.Wall} }

type dualClock struct {
	clock clock.Clock
	wall  func() time.Time
}

func (h dualClock) Now() time.Time { return h.clock.Now() }

func (h dualClock) Wall() time.Time { return h.wall() }

func (h dualClock) NewTimer(d time.Duration) lease.Timer { return h.clock.NewTimer(d) }
