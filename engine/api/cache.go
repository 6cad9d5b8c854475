package api

import (
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/dgraph-io/ristretto/v2"

	"github.com/klatch-chat/klatch/engine"
)

// responseCache holds what only HTTP needs: whole responses, each for one reader (cache_responses.go), and
// compressed bodies by their validator (cache_compress.go).
//
// Whatever fails in it, a request still receives a correct response. The exception would be the entry of
// another key, so it compares keys. Failures are logged.
type responseCache struct {
	entries entryStore         // nil: it caches nothing
	figures *ristretto.Metrics // of entries
	log     *slog.Logger

	hits, misses, bypassed, failed atomic.Uint64
}

// entryStore is Ristretto, except in tests.
type entryStore interface {
	Get(key string) (*cacheEntry, bool)
	SetWithTTL(key string, e *cacheEntry, cost int64, ttl time.Duration) bool
	Wait() // until Get returns what was set
	Close()
}

// cacheEntry is a response or a compressed body. It is immutable.
type cacheEntry struct {
	key    string
	body   []byte
	links  string
	stored time.Time
	marks  []engine.Mark
	page   *publishedPage // shares body and marks
}

const (
	entryTTL      = time.Minute // only frees memory: no entry is ever served stale
	entryOverhead = 512         // estimated bytes
	typicalCost   = 4 << 10     // of an entry, for the number of counters
)

// source says where a response came from, for X-Cache.
type source string

const (
	hit    source = "HIT"
	miss   source = "MISS"
	bypass source = "BYPASS"
)

// newResponseCache returns a cache of a number of bytes. With none it caches nothing.
func newResponseCache(bytes int64, log *slog.Logger) (*responseCache, error) {
	if bytes <= 0 {
		return &responseCache{log: log}, nil
	}
	entries, err := ristretto.NewCache(&ristretto.Config[string, *cacheEntry]{
		NumCounters: max(1000, 10*bytes/typicalCost),
		MaxCost:     bytes,
		BufferItems: 64,
		Metrics:     true,
	})
	if err != nil {
		return nil, fmt.Errorf("make the response cache: %w", err)
	}
	return &responseCache{entries: entries, figures: entries.Metrics, log: log}, nil
}

func (c *responseCache) close() {
	if c.entries != nil {
		c.entries.Close()
	}
}

// get returns the entry of a key, or nil.
func (c *responseCache) get(key string) *cacheEntry {
	if c.entries == nil {
		return nil
	}
	defer c.recoverFailure()
	e, found := c.entries.Get(key)
	if !found || e.key != key {
		return nil
	}
	return e
}

// set may keep an entry. It can be found a moment later: see wait.
func (c *responseCache) set(e *cacheEntry) {
	if c.entries == nil {
		return
	}
	defer c.recoverFailure()
	const markBytes = 16
	cost := entryOverhead + len(e.key) + cap(e.body) + cap(e.marks)*markBytes
	c.entries.SetWithTTL(e.key, e, int64(cost), entryTTL)
}

// wait returns when the entries that were set before can be found.
func (c *responseCache) wait() {
	if c.entries != nil {
		c.entries.Wait()
	}
}

// recoverFailure recovers from a panic of the cache, so that the caller finds nothing.
func (c *responseCache) recoverFailure() {
	v := recover()
	if v == nil {
		return
	}
	n := c.failed.Add(1)
	if n&(n-1) == 0 { // log the first, second, fourth and so on, because a broken cache fails at each request
		c.log.Error("the response cache failed: responses are read from the store", "err", v, "failures", n)
	}
}

// count counts a response by its source. Routes that use no cache have none.
func (c *responseCache) count(from source) {
	switch from {
	case hit:
		c.hits.Add(1)
	case miss:
		c.misses.Add(1)
	case bypass:
		c.bypassed.Add(1)
	}
}

// refusesCache reports whether the client refuses cached responses (RFC 9111, 5.2.1).
func refusesCache(r *http.Request) bool {
	for _, line := range r.Header["Cache-Control"] {
		for d := range directives(line) {
			if d == "no-cache" || d == "no-store" {
				return true
			}
		}
	}
	return false
}
