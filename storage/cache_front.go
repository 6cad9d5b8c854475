package storage

import (
	"hash/maphash"
	"math/rand/v2"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// frontTable points to the small entries that were used last. Ristretto's Set takes effect later, so one request
// would read a user's blocks from disk for each of their rooms. A hit here also takes no lock and allocates
// nothing. Each key has one bucket.
type frontTable []frontBucket

// frontBucket has several places, so that two frequent keys do not keep replacing each other. It fits a cache line.
//
// Writers may race, and leave a wrong hash or one key in two places. That costs only a miss, because a reader
// compares the entry's key and its versions.
type frontBucket [4]struct {
	hash  atomic.Uint64 // of the entry's key: it saves loading the entries of other keys
	entry atomic.Pointer[entry]
}

// smallEntry is the highest cost of an entry in the table.
const smallEntry = 1024

// newFrontTable returns a table for a cache of this size. Its entries are mostly the cache's own.
func newFrontTable(cacheBytes int64) frontTable {
	places := min(shardCount, cacheBytes/smallEntry)
	return make(frontTable, max(1, places/int64(len(frontBucket{}))))
}

// bucket returns the bucket of a key, and its hash.
func (c *cache) bucket(key *engine.Subject) (*frontBucket, uint64) {
	hash := maphash.Bytes(c.seed, key[:])
	return &c.front[hash%uint64(len(c.front))], hash
}

// get returns the entry of a key, or nil.
func (b *frontBucket) get(hash uint64, key *engine.Subject) *entry {
	for i := range b {
		if b[i].hash.Load() != hash {
			continue
		}
		e := b[i].entry.Load()
		if e != nil && e.key == *key {
			return e
		}
	}
	return nil
}

// put replaces the entry of a key. A new key takes a free place, or else a random one.
func (b *frontBucket) put(hash uint64, e *entry) {
	place := rand.N(len(b))
	for i := range b {
		if b[i].hash.Load() == hash {
			place = i
			break
		}
		if b[i].entry.Load() == nil {
			place = i
		}
	}
	b[place].entry.Store(e)
	b[place].hash.Store(hash)
}

func (b *frontBucket) remove(hash uint64) {
	for i := range b {
		if b[i].hash.Load() == hash {
			b[i].entry.Store(nil)
		}
	}
}

// find returns the entry of a key, never nil, and whether it is valid now.
func (c *cache) find(key *engine.Subject) (*entry, bool) {
	bucket, hash := c.bucket(key)
	if e := bucket.get(hash, key); e != nil {
		return e, c.isValid(e)
	}
	e, ok := c.get(new(*key)[:]) // a copy, so that only this case allocates
	if !ok || !c.isValid(e) {
		return e, false
	}
	if e.small {
		bucket.put(hash, e)
	}
	return e, true
}

// findEither is find for two keys of which usually one is cached. It asks Ristretto only if the table has neither.
func (c *cache) findEither(a, b *engine.Subject) (*entry, bool) {
	for _, key := range [...]*engine.Subject{a, b} {
		bucket, hash := c.bucket(key)
		if e := bucket.get(hash, key); e != nil && c.isValid(e) {
			return e, true
		}
	}
	if e, valid := c.find(a); valid {
		return e, true
	}
	return c.find(b)
}

func (c *cache) isValid(e *entry) bool { return !c.bypasses(e.deps[:]) && c.fresh(e.deps[:]) }

// set adds an entry for find.
func (c *cache) set(e *entry, cost int64) {
	bucket, hash := c.bucket(&e.key)
	e.small = cost <= smallEntry
	if e.small {
		bucket.put(hash, e)
	} else {
		bucket.remove(hash)
	}
	c.entries.Set(e.key[:], e, cost)
}

// forget removes an entry whose tags do not show that it is useless.
func (c *cache) forget(key engine.Subject) {
	bucket, hash := c.bucket(&key)
	bucket.remove(hash)
	c.entries.Del(key[:])
}
