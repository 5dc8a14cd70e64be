// Package observation keeps what a controller has seen of its objects between reconciles.
//
// Observations only save work: they are lost with the process, and no result may depend on
// having one (O-14). The package must never know what is observed.
package observation

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// Cache holds one observation per object. The zero value is ready, and safe for concurrent use.
type Cache[T any] struct {
	mu   sync.Mutex
	seen map[types.NamespacedName]T
}

// Get returns the observation of an object, if there is one.
func (c *Cache[T]) Get(key types.NamespacedName) (T, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	seen, ok := c.seen[key]
	return seen, ok
}

// Put replaces the observation of an object.
func (c *Cache[T]) Put(key types.NamespacedName, seen T) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seen == nil {
		c.seen = map[types.NamespacedName]T{}
	}
	c.seen[key] = seen
}

// Forget drops the observation of an object.
func (c *Cache[T]) Forget(key types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.seen, key)
}
