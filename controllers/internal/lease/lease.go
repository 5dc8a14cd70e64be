// Package lease implements the operator's lock: one coordination.k8s.io Lease per Stack in the
// operator's namespace, and an epoch from the state store that fences every write (engine.md 6.7 to
// 6.11). The Lease provides waiting, takeover and mutual exclusion of provider calls. The epoch
// excludes stale state writes, whatever clocks and API servers do.
//
// It must never know what a run does, nor read remote clocks: a lease has expired
// when this process has seen the same record for its whole duration.
package lease

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/atlantide-org/atlantide-operator/engine/lease"
	"github.com/atlantide-org/atlantide-operator/engine/model"
	"github.com/atlantide-org/atlantide-operator/engine/state"
)

// Defaults of the operator; all are flags (ST-11).
const (
	DefaultTTL   = 60 * time.Second
	DefaultRenew = 20 * time.Second
	DefaultGrace = 10 * time.Second
)

// Options of Leases.
type Options struct {
	Client    coordination.LeasesGetter // with a rate limiter of its own; see NewClient
	Namespace string                    // the operator's
	Epochs    state.Epochs
	Identity  string // of the process, "{pod}_{pod UID}"

	TTL   time.Duration // how long a lease lasts without a renewal; 0 = DefaultTTL
	Renew time.Duration // between renewals; 0 = DefaultRenew
	Grace time.Duration // how long before the end of the TTL the holder stops; 0 = DefaultGrace
	// RequestTimeout bounds one request to the API server; 0 = Grace.
	RequestTimeout time.Duration

	Clock    clock.Clock                       // nil = the real one, whose times are monotonic
	Wall     func() time.Time                  // wall clock; nil = Clock without its monotonic reading
	NewRunID func() string                     // nil = 12 random hex digits
	Jitter   func(time.Duration) time.Duration // of the renewal interval; nil = up to a tenth shorter
}

// Leases creates the locks of Stacks. It is safe for concurrent use. It remembers other holders
// between attempts, so a caller waits for expiry simply by retrying.
type Leases struct {
	options Options

	mu         sync.Mutex
	partitions map[string]*local
}

// local is what this process knows of one partition.
type local struct {
	holder   string // the local run that holds or is acquiring the lock (LS-19)
	observed observation
}

// New checks the times (ST-11) and returns Leases.
func New(o Options) (*Leases, error) {
	o.TTL, o.Renew, o.Grace = orDefault(o.TTL, DefaultTTL), orDefault(o.Renew, DefaultRenew), orDefault(o.Grace, DefaultGrace)
	if o.TTL <= 0 || o.Renew <= 0 || o.Grace < 0 || o.Renew >= o.TTL-o.Grace {
		return nil, &model.Error{Kind: model.LockError, Class: model.ClassUser, Message: fmt.Sprintf(
			"lease times do not fit: ttl %s, renew %s, grace %s; ttl and renew must be positive and renew shorter than ttl minus grace", o.TTL, o.Renew, o.Grace)}
	}
	o.RequestTimeout = orDefault(o.RequestTimeout, o.Grace)
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	if o.Wall == nil {
		o.Wall = func() time.Time { return o.Clock.Now().Round(0) }
	}
	if o.NewRunID == nil {
		o.NewRunID = func() string { return uuid.NewString()[24:] }
	}
	if o.Jitter == nil {
		o.Jitter = func(d time.Duration) time.Duration { return d - rand.N(d/10+1) } //nolint:gosec // spreads requests, hides nothing
	}
	return &Leases{options: o, partitions: map[string]*local{}}, nil
}

func orDefault(d, otherwise time.Duration) time.Duration {
	if d == 0 {
		return otherwise
	}
	return d
}

// NewClient is a client for leases alone, with a rate limit of its own: a controller
// that is busy cannot starve renewals (operator.md 1.9).
func NewClient(config *rest.Config) (coordination.LeasesGetter, error) {
	c := rest.CopyConfig(config)
	c.RateLimiter, c.QPS, c.Burst = nil, 300, 600 // a run takes three requests, and its renewals
	client, err := kubernetes.NewForConfig(c)
	if err != nil {
		return nil, err
	}
	return client.CoordinationV1(), nil
}

// For is the lock of a Stack's partition.
func (l *Leases) For(stack types.NamespacedName, partition string) lease.Locker {
	return l.locker(stack, partition)
}

// Name is the name of a Stack's Lease.
func (l *Leases) Name(stack types.NamespacedName, partition string) string {
	return Name(stack, partition)
}

func (l *Leases) locker(stack types.NamespacedName, partition string) *locker {
	return &locker{Leases: l, partition: partition, stack: stack, leaseName: Name(stack, partition)}
}

// lockLocal takes the in-process lock of a partition (LS-19).
func (l *Leases) lockLocal(partition, holder string) (inside string, entered bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.entry(partition)
	if p.holder != "" {
		return p.holder, false
	}
	p.holder = holder
	return "", true
}

// unlockLocal releases the in-process lock. The observation of another holder is kept.
func (l *Leases) unlockLocal(partition string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.partitions[partition].holder = ""
	l.drop(partition)
}

// forget drops the observation of a deleted Lease.
func (l *Leases) forget(partition string) {
	l.observe(partition, observation{})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.drop(partition)
}

// drop removes an empty entry. The caller holds mu.
func (l *Leases) drop(partition string) {
	if p := l.partitions[partition]; p != nil && *p == (local{}) {
		delete(l.partitions, partition)
	}
}

// entry returns the entry of a partition, creating it if needed. The caller holds mu.
func (l *Leases) entry(partition string) *local {
	p := l.partitions[partition]
	if p == nil {
		p = &local{}
		l.partitions[partition] = p
	}
	return p
}

// observe records a read of the Lease and returns since when it has been unchanged.
func (l *Leases) observe(partition string, seen observation) (since time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.entry(partition)
	if seen.holder == "" { // nobody to wait for
		p.observed = observation{}
		return time.Time{}
	}
	if p.observed.record != seen.record {
		p.observed = seen
	}
	return p.observed.since
}
