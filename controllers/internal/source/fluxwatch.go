package source

import (
	"context"
	"maps"
	"net/http"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	ctrlsource "sigs.k8s.io/controller-runtime/pkg/source"
)

// Flux gives one controller access to Flux sources. A kind is watched from the first time that
// a source names it, so the operator starts without Flux and needs no restart once it is installed.
type Flux struct {
	options   FluxOptions
	cache     cache.Cache
	live      client.Reader
	transport http.RoundTripper
	backoff   wait.Backoff // between the attempts of one download

	mu        sync.Mutex
	subscribe func(schema.GroupVersionKind, cache.Informer) error // nil until the controller starts
	watched   map[schema.GroupVersionKind]bool                    // false: named, but not watched yet
}

// FluxOptions is what the platform team allows.
type FluxOptions struct {
	// Servers are the base URLs from which archives may be downloaded.
	Servers []string
	// CrossNamespace allows references to the sources of any namespace.
	CrossNamespace bool
}

// discoveryInterval is how often a kind that is named but not installed is looked for.
const discoveryInterval = 5 * time.Second

// NewFlux returns a Flux, whose Events the controller must watch.
func NewFlux(informers cache.Cache, live client.Reader, options FluxOptions) *Flux {
	return &Flux{
		options: options, cache: informers, live: live, watched: map[schema.GroupVersionKind]bool{},
		// The servers are inside the cluster, so no proxy is used. The digest is of the compressed bytes.
		transport: &http.Transport{DisableCompression: true, IdleConnTimeout: time.Minute, MaxResponseHeaderBytes: 64 << 10},
		backoff:   wait.Backoff{Steps: 4, Duration: 100 * time.Millisecond, Factor: 2, Jitter: 0.2},
	}
}

// Events enqueues the users of a Flux object whenever it changes.
func (f *Flux) Events(usersOf func(context.Context, Object) []reconcile.Request) ctrlsource.Func {
	return func(ctx context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.subscribe = func(kind schema.GroupVersionKind, informer cache.Informer) error {
			enqueue := handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, changed client.Object) []reconcile.Request {
				return usersOf(ctx, Object{Kind: kind, Key: client.ObjectKeyFromObject(changed)})
			})
			return (&ctrlsource.Informer{Informer: informer, Handler: enqueue}).Start(ctx, queue)
		}
		go wait.UntilWithContext(ctx, f.watchMissingKinds, discoveryInterval)
		return nil
	}
}

func (f *Flux) watchMissingKinds(ctx context.Context) {
	f.mu.Lock()
	kinds := maps.Clone(f.watched)
	f.mu.Unlock()
	for kind, watched := range kinds {
		if !watched {
			_, _ = f.readerOf(ctx, kind) // the objects that name the kind show the error
		}
	}
}

// readerOf starts to watch a kind if necessary. It returns the cache, or the API server while the
// cache is being filled.
func (f *Flux) readerOf(ctx context.Context, kind schema.GroupVersionKind) (client.Reader, error) {
	informer, err := f.cache.GetInformer(ctx, emptyObject(kind), cache.BlockUntilSynced(false))
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.watched[kind] {
		// Subscribing fails only when the informer has stopped.
		f.watched[kind] = err == nil && f.subscribe != nil && f.subscribe(kind, informer) == nil
	}
	switch {
	case err != nil:
		return nil, err
	case !informer.HasSynced():
		return f.live, nil
	}
	return f.cache, nil
}
