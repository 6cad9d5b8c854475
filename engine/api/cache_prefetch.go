package api

import (
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// prefetcher reads pages in advance: a user who pages back probably wants the next older page
// as well. Few reads run at once. Further ones are skipped, because they are only a guess.
type prefetcher struct {
	places  chan struct{}
	running sync.WaitGroup

	mu     sync.Mutex
	closed bool
}

const maxPrefetches = 2

// prefetchPause follows a read that had to wait: such a node has no CPU for guesses.
const prefetchPause = 250 * time.Millisecond

func newPrefetcher() *prefetcher { return &prefetcher{places: make(chan struct{}, maxPrefetches)} }

// try runs read in another goroutine, unless maxPrefetches reads are running.
func (r *prefetcher) try(read func()) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return false
	}
	select {
	case r.places <- struct{}{}:
	default:
		return false
	}
	r.running.Go(func() {
		defer func() { <-r.places }()
		read()
	})
	return true
}

func (r *prefetcher) close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.running.Wait()
}

// prefetch reads a view that may be requested next into the cache.
func (c *responses) prefetch(route string, v view, user engine.ID, ttl time.Duration) {
	if c.entryStore == nil {
		return
	}
	k, at := c.look(route, v, user)
	if k != nil {
		return
	}
	c.prefetcher.try(func() {
		var none *cacheEntry
		defer c.guard(&none)
		if _, err := c.fill(at, v, user, ttl); err == nil {
			c.prefetched.Add(1)
		}
	})
}
