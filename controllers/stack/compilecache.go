package stack

import (
	"container/list"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/atlantide-org/atlantide-operator/engine/ir"
)

// compiled is the result of compiling a configuration: a compilation or a deterministic error.
type compiled struct {
	sourceDigest string
	key          compileKey
	compilation  *ir.Compilation
	err          error
	filesSize    int64 // bytes of the source files that the compilation keeps in memory
}

// compileKey identifies all inputs of an evaluation.
type compileKey [sha256.Size]byte

// newCompileKey hashes the inputs and limits of an evaluation. Length prefixes make the encoding
// unambiguous.
func newCompileKey(uid types.UID, sourceDigest string, inputs []byte, envs []string, tags map[string]string, limits ...int64) compileKey {
	var bytes []byte
	for _, part := range []string{string(uid), sourceDigest, string(inputs), fmt.Sprintf("%q %q", envs, tags)} { // fmt sorts the keys
		bytes = append(binary.BigEndian.AppendUint64(bytes, uint64(len(part))), part...)
	}
	for _, limit := range limits {
		bytes = binary.BigEndian.AppendUint64(bytes, uint64(limit))
	}
	return sha256.Sum256(bytes)
}

// compileCacheBytes is the capacity of the compile cache.
const compileCacheBytes = 64 << 20

// compileCache holds compile results, so that a Stack that is retried, waiting or invalid is not
// evaluated again. The language is pure, so an eviction only costs time.
//
// When it is full, the namespace that uses most loses its least recently used entry, so one tenant
// cannot flush the others.
type compileCache struct {
	limit int64

	mu         sync.Mutex
	size       int64
	entries    map[types.NamespacedName]*list.Element
	namespaces map[string]*namespaceLRU
}

// namespaceLRU lists a namespace's *compileCacheEntry values, least recently used first.
type namespaceLRU struct {
	list.List
	size int64
}

type compileCacheEntry struct {
	stack types.NamespacedName
	compiled
	size int64
}

func newCompileCache(most int64) *compileCache {
	return &compileCache{limit: most, entries: map[types.NamespacedName]*list.Element{}, namespaces: map[string]*namespaceLRU{}}
}

// get returns the cached result for a key, or nil.
func (c *compileCache) get(stack types.NamespacedName, of compileKey) *compiled {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.entries[stack]
	if e == nil || e.Value.(*compileCacheEntry).key != of {
		return nil
	}
	c.namespaces[stack.Namespace].MoveToBack(e)
	known := e.Value.(*compileCacheEntry).compiled
	return &known
}

// put replaces the cached result of a Stack.
func (c *compileCache) put(stack types.NamespacedName, what *compiled) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[stack]; e != nil {
		if e.Value.(*compileCacheEntry).key == what.key {
			return
		}
		c.remove(e)
	}
	entry := &compileCacheEntry{stack: stack, compiled: *what, size: weightOf(what)}
	s := c.namespaces[stack.Namespace]
	if s == nil {
		s = &namespaceLRU{}
		c.namespaces[stack.Namespace] = s
	}
	c.entries[stack] = s.PushBack(entry)
	s.size += entry.size
	c.size += entry.size
	c.evict(c.limit)
}

// drop forgets a Stack.
func (c *compileCache) drop(stack types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[stack]; e != nil {
		c.remove(e)
	}
}

// Size implements membudget.Cache.
func (c *compileCache) Size() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.size
}

// Evict implements membudget.Cache.
func (c *compileCache) Evict(bytes int64) (freed int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.size
	c.evict(before - bytes)
	return before - c.size
}

// evict removes entries until the cache is within the given size.
func (c *compileCache) evict(most int64) {
	for c.size > max(most, 0) {
		var largest *namespaceLRU
		for _, s := range c.namespaces {
			if largest == nil || s.size > largest.size {
				largest = s
			}
		}
		c.remove(largest.Front())
	}
}

func (c *compileCache) remove(e *list.Element) {
	entry := e.Value.(*compileCacheEntry)
	s := c.namespaces[entry.stack.Namespace]
	s.Remove(e)
	s.size -= entry.size
	c.size -= entry.size
	delete(c.entries, entry.stack)
	if s.Len() == 0 {
		delete(c.namespaces, entry.stack.Namespace)
	}
}

// entryWeight is the overhead of one entry, in bytes.
const entryWeight = 512

// weightOf estimates the bytes that a compilation keeps in memory.
func weightOf(c *compiled) int64 {
	weight := entryWeight + c.compilation.HeapSize() + c.filesSize
	if c.err != nil {
		weight += int64(len(c.err.Error()))
	}
	return weight
}
