package lease

import (
	"time"

	"k8s.io/utils/clock"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
)

// hands returns the monotonic and the wall clock, both of which a lock is checked against (LS-12).
func (l *Leases) hands() lease.Clock { return hands{l.options.Clock, l.options.Wall} }

type hands struct {
	clock clock.Clock
	wall  func() time.Time
}

func (h hands) Now() time.Time { return h.clock.Now() }

func (h hands) Wall() time.Time { return h.wall() }

func (h hands) NewTimer(d time.Duration) lease.Timer { return h.clock.NewTimer(d) }
