// Package client owns what every request to AWS passes through: credentials, the rate limit,
// retries, the guard of the lock, and the translation of errors (providers.md 1.8 to 1.10).
//
// SDK clients are cheap, so each operation makes its own from Account.Config and nothing that
// holds a credential outlives a run. Connections and rate limits belong to the process-wide Pool.
// The package must never know a resource type.
package client

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	awshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"
	"golang.org/x/time/rate"
)

// Pool holds what all runs of a process share. It is safe for concurrent use.
type Pool struct {
	options Options

	mu       sync.Mutex
	limiters map[limitKey]*limiter
}

// Options configure a Pool. A zero field takes its default.
type Options struct {
	// Version is sent in the user agent, as "atlantide/VERSION".
	Version string
	// RequestsPerSecond is the most that one service of one account and region gets in any second.
	RequestsPerSecond float64
	// RequestTimeout bounds one try of a request, the body of the response included; 2 minutes.
	RequestTimeout time.Duration
	// Backoff is the longest delay before the first retry; 1 second. All later delays, and the
	// intervals of waiters, are multiples of it.
	Backoff time.Duration
	// Jitter draws from [0, 1).
	Jitter func() float64
	// HTTPClient sends the requests.
	HTTPClient aws.HTTPClient
}

// DefaultRequestsPerSecond is the default of Options.RequestsPerSecond.
const DefaultRequestsPerSecond = 50

const (
	connectTimeout  = 10 * time.Second
	idleConnections = 64 // per host; open ones are unlimited, so no request waits behind the guard
	maxLimiters     = 4096
)

// NewPool returns a pool. It makes no request and needs no credentials.
func NewPool(o Options) *Pool {
	o.Version = cmp.Or(o.Version, "devel")
	o.RequestsPerSecond = cmp.Or(o.RequestsPerSecond, DefaultRequestsPerSecond)
	o.RequestTimeout = cmp.Or(o.RequestTimeout, 2*time.Minute)
	o.Backoff = cmp.Or(o.Backoff, time.Second)
	if o.Jitter == nil {
		o.Jitter = rand.Float64
	}
	if o.HTTPClient == nil {
		o.HTTPClient = awshttp.NewBuildableClient().
			WithDialerOptions(func(d *net.Dialer) { d.Timeout = connectTimeout }).
			WithTransportOptions(func(t *http.Transport) { t.MaxIdleConnsPerHost = idleConnections })
	}
	return &Pool{options: o, limiters: map[limitKey]*limiter{}}
}

// limitKey is what AWS counts requests by. The endpoint is part of it because an emulator can
// claim any account id.
type limitKey struct{ endpoint, account, region, service string }

// limiter paces the requests of one limitKey. The bucket is the configured ceiling; the SDK's
// adaptive mode lowers the rate below it after a throttled request and raises it again.
type limiter struct {
	bucket   *rate.Limiter
	adaptive aws.RetryerV2
}

func (p *Pool) limiter(key limitKey) *limiter {
	p.mu.Lock()
	defer p.mu.Unlock()
	if known := p.limiters[key]; known != nil {
		return known
	}
	if len(p.limiters) >= maxLimiters { // forget those that are idle
		maps.DeleteFunc(p.limiters, func(_ limitKey, l *limiter) bool { return l.bucket.Tokens() >= float64(l.bucket.Burst()) })
	}
	// The burst and the refill of one second add up to the limit.
	limit := p.options.RequestsPerSecond
	made := &limiter{bucket: rate.NewLimiter(rate.Limit(0.9*limit), max(1, int(0.1*limit))), adaptive: retry.NewAdaptiveMode()}
	if key.account == "" {
		// Signing in is counted for all tenants together; one who is throttled must not slow the others.
		made.adaptive = retry.NewStandard()
	}
	p.limiters[key] = made
	return made
}
