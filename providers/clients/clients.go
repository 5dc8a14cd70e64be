// Package clients owns the API clients that a provider keeps from one run to the next, so that
// connections and learned rate limits are used again and never by another tenant (providers.md 1.10).
//
// It must never know a particular API.
package clients

import (
	"sync"

	lru "github.com/hashicorp/golang-lru/v2"
)

// Cache holds the clients that were used last. It is safe for concurrent use. A client that is
// dropped is not closed, since a run may still hold it.
type Cache[C any] struct {
	mu      sync.Mutex
	clients *lru.Cache[Key, C]
}

// Key is everything that two runs must have in common to share a client.
type Key struct {
	Tenant                   string // model.Owner.Namespace
	Account, Region, Service string
	// Config is a digest of the settings and the identity that the client is made with. Two roles
	// in one account have different rights, and a client of rotated credentials must not be found.
	Config string
}

// New is a cache of at most size clients, and of at least one.
func New[C any](size int) *Cache[C] {
	clients, _ := lru.New[Key, C](max(size, 1)) // it refuses only a size below 1
	return &Cache[C]{clients: clients}
}

// Get is the client of a key; build makes one where there is none. Everybody waits for build,
// so it must do no I/O, and the client must keep nothing that ends with a run: credentials
// are handed to it with each request, for they belong to the session.
func (c *Cache[C]) Get(key Key, build func() C) C {
	c.mu.Lock()
	defer c.mu.Unlock()
	client, ok := c.clients.Get(key)
	if !ok {
		client = build()
		c.clients.Add(key, client)
	}
	return client
}
