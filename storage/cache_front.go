package storage

import (
	"hash/maphash"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// frontTable points to the small entries that were used last. Ristretto's Set takes effect later, so one request
// would read a user's blocks from disk for each of their rooms. A hit here also takes no lock and allocates
// nothing. Each key has one possible slot.
type frontTable []atomic.Pointer[entry]

// smallEntry is the highest cost of an entry in the table.
const smallEntry = 1024

// newFrontTable returns a table for a cache of this size. Its entries are mostly the cache's own.
func newFrontTable(cacheBytes int64) frontTable {
	return make(frontTable, min(shardCount, max(1, cacheBytes/smallEntry)))
}

func (c *cache) slot(key *engine.Subject) *atomic.Pointer[entry] {
	return &c.front[maphash.Bytes(c.seed, key[:])%uint64(len(c.front))]
}

// find returns the entry of a key, never nil, and whether it is valid now.
func (c *cache) find(key *engine.Subject) (*entry, bool) {
	valid := func(e *entry) bool { return !c.bypasses(e.deps[:]) && c.fresh(e.deps[:]) }
	slot := c.slot(key)
	if e := slot.Load(); e != nil && e.key == *key {
		return e, valid(e)
	}
	e, ok := c.get(new(*key)[:]) // a copy, so that only this case allocates
	if ok = ok && valid(e); ok && e.small {
		slot.Store(e)
	}
	return e, ok
}

// set adds an entry for find.
func (c *cache) set(e *entry, cost int64) {
	slot := c.slot(&e.key)
	if e.small = cost <= smallEntry; e.small {
		slot.Store(e)
	} else if old := slot.Load(); old != nil && old.key == e.key {
		slot.Store(nil)
	}
	c.entries.Set(e.key[:], e, cost)
}

// forget removes an entry whose tags do not show that it is useless.
func (c *cache) forget(key engine.Subject) {
	c.slot(&key).Store(nil)
	c.entries.Del(key[:])
}
