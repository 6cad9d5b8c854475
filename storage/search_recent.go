package storage

import (
	"sync"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/search"
)

// recentPosts keeps what the index needs of committed posts until the indexer takes it, so that the
// indexer need not read them from disk. A post that is long, has files or finds no space is not kept,
// and the indexer reads it. Pages exist only while they have posts, so an idle node pays next to nothing.
type recentPosts struct {
	limit int // of size

	mu    sync.Mutex
	pages map[recentKey]*recentPage
	size  int // bytes of the pages and the bodies
}

const (
	recentTails    = 1   // the limit, as a multiple of a tail's: by default 15,000 posts of 200 bytes
	recentBody     = 512 // bytes of the longest body that is kept
	recentPerPage  = 32  // events
	recentPageSize = 2 << 10
)

// recentKey names a page: that of an event is its sequence number divided by recentPerPage.
type recentKey struct {
	origin engine.Origin
	page   uint64
}

type recentPage struct {
	posts [recentPerPage]recentPost
	count int
}

type recentPost struct {
	room, author engine.ID
	stamp        engine.Stamp // 0: no post
	body         string
}

func newRecentPosts(tailSize int) *recentPosts {
	return &recentPosts{limit: recentTails * tailSize, pages: map[recentKey]*recentPage{}}
}

// add keeps the posts of a batch. It leaves out imports: the indexer postpones a large one, which
// would take all the space meanwhile.
func (r *recentPosts) add(posts map[engine.ID]*engine.Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range posts {
		if r.size >= r.limit {
			return
		}
		p, _ := e.Payload.(*engine.Posted)
		if p == nil || len(p.Files) > 0 || len(p.Body) > recentBody || e.Stamp == 0 || e.Origin.Imported() {
			continue
		}
		k := recentKey{e.Origin, e.Seq / recentPerPage}
		page := r.pages[k]
		if page == nil {
			page = &recentPage{}
			r.pages[k] = page
			r.size += recentPageSize
		}
		page.posts[e.Seq%recentPerPage] = recentPost{e.Room, e.User, e.Stamp, p.Body}
		page.count++
		r.size += len(p.Body)
	}
}

func (r *recentPosts) clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.pages)
	r.size = 0
}

// take returns the document of an event, if it is kept, and forgets it. Only take and clear free space, so
// the indexer must call take for every event that it passes.
func (r *recentPosts) take(o engine.Origin, seq uint64) (d search.Document, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	k := recentKey{o, seq / recentPerPage}
	page := r.pages[k]
	if page == nil || page.posts[seq%recentPerPage].stamp == 0 {
		return d, false
	}
	p := &page.posts[seq%recentPerPage]
	d, *p = search.Document{Room: p.room, Stamp: p.stamp, Author: p.author, Body: p.body}, recentPost{}
	r.size -= len(d.Body)
	if page.count--; page.count == 0 {
		delete(r.pages, k)
		r.size -= recentPageSize
	}
	return d, true
}
