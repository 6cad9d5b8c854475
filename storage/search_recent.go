package storage

import (
	"sync"

	"github.com/klatch-chat/klatch/engine"
)

// recentPosts keeps the newest posts as they were committed, so that the indexer need not read them
// from disk. One that it misses is read.
type recentPosts struct {
	mu   sync.Mutex
	ring []*engine.Event
}

const (
	recentShare = 1024 // bytes of a tail for each post that is kept
	recentSize  = 512  // of a post that is kept, as encoded
)

func newRecentPosts(limit int) *recentPosts {
	return &recentPosts{ring: make([]*engine.Event, 1+limit/recentShare)}
}

func (r *recentPosts) add(posts map[engine.ID]*engine.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range posts {
		if len(e.Data) <= recentSize {
			r.ring[e.Seq%uint64(len(r.ring))] = e
		}
	}
}

func (r *recentPosts) clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.ring)
}

// take returns a post, or nil, and forgets it.
func (r *recentPosts) take(o engine.Origin, seq uint64) (*engine.Event, *engine.Posted) {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := &r.ring[seq%uint64(len(r.ring))]
	e := *at
	if e == nil || e.Origin != o || e.Seq != seq {
		return nil, nil
	}
	*at = nil
	p, _ := e.Payload.(*engine.Posted)
	return e, p
}
