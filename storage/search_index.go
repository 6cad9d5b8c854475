package storage

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/background"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/storage/search"
)

// The index belongs to this node alone: backups, dumps and rebuilds leave it out. A new node copies a
// peer's (snapshot_indexes.go). The key localSearch holds the version of the index.
const localSearch = "search"

var searchPrefix = append([]byte{kindLocal}, localSearch+"/"...)

// searchVersion is the version of the index: its format, and how texts are divided into words. An
// index of another version is deleted and made again.
const searchVersion = 6

// searchShare is the part of Options.Memory that a tail may take. There are two. Writing one takes
// as much again, and so do the recent posts.
const searchShare = 64

// maxTail bounds a tail however much memory there is, because a search scans it.
const maxTail = 4 << 20

const (
	indexStep       = 1024 // events between two looks at the position
	indexLazy       = 256  // events for which the indexer does not wake, unless somebody searches
	indexFar        = 50_000
	indexPause      = 250 * time.Millisecond // between two looks at an import that is being stored
	indexRetry      = 10 * time.Second       // the first pause after a failure
	indexRetryLimit = 2 * time.Minute
	indexWait       = engine.WaitLimit // how long a search waits for the index
)

// indexer follows the log, and indexes messages. One goroutine reads committed events into a tail
// in memory. When that is full, a second one writes it to a table, which Pebble ingests.
type indexer struct {
	s     *Store
	limit int // bytes of a tail
	wake  chan struct{}
	seen  atomic.Uint64 // Store.appended, when the indexer last looked
	posts *recentPosts
	renew chan chan error // asks for the tail to be read again: see search_erase.go

	writeFailure atomic.Pointer[error] // until the tail is written

	cancel context.CancelFunc
	ended  chan struct{} // closed when its goroutines have ended

	tables   sync.RWMutex // locked while a table is added, and the segments change with it
	segments []*search.Segment
	replaced bool       // by the index of a snapshot: the keys on disk are not those of the segments
	merging  sync.Mutex // held by the goroutine that merges segments
	merges   sync.WaitGroup

	mu       sync.Mutex
	current  *search.Tail
	writing  *search.Tail // full; nil: none
	position engine.Position
	moved    chan struct{} // closed when the position changes

	newest   atomic.Pointer[search.Tail] // see search_newest.go; nil: none
	newestAt engine.Position             // up to which that has been read

	imports map[engine.Origin]uint64 // how far the large ones were stored at the last step
	written chan error               // of the table that is being written; nil: none
}

// Index implements engine.Store.
func (s *Store) Index() {
	s.indexing.Lock()
	defer s.indexing.Unlock()
	if !s.readOnly && s.indexer.Load() == nil {
		s.startIndexerLocked()
	}
}

func (s *Store) startIndexerLocked() {
	x := &indexer{
		s: s, limit: s.searchMemory, wake: make(chan struct{}, 1), renew: make(chan chan error, 1), ended: make(chan struct{}),
		current: search.NewTail(), moved: make(chan struct{}), posts: newRecentPosts(s.searchMemory), imports: map[engine.Origin]uint64{},
	}
	ctx, cancel := context.WithCancel(context.Background())
	x.cancel = cancel
	s.indexer.Store(x)
	ctx, end, err := s.work.begin(ctx)
	if err != nil {
		close(x.ended)
		return
	}
	go func() {
		defer end()
		defer close(x.ended)
		background.Enter()
		x.run(ctx)
	}()
}

// suspendIndexer ends the indexer. resume starts another, which continues whatever index is on disk then.
func (s *Store) suspendIndexer() (resume func()) {
	s.indexing.Lock()
	x := s.indexer.Load()
	if x == nil {
		return s.indexing.Unlock
	}
	x.cancel()
	<-x.ended
	x.tables.Lock()
	x.replaced = true
	x.tables.Unlock()
	return func() {
		defer s.indexing.Unlock()
		s.startIndexerLocked()
	}
}

// Indexed implements engine.Store.
func (s *Store) Indexed() (done, all uint64) {
	x := s.indexer.Load()
	if x == nil {
		return 0, 0
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	at := s.Position()
	all = at.Behind(engine.Position{})
	return all - at.Behind(x.position), all
}

// committing receives the posts of a batch that has been synced, before others see it.
func (x *indexer) committing(posts map[engine.ID]*engine.Event) {
	if x != nil {
		x.posts.add(posts)
	}
}

// committed wakes the indexer when there is enough to do.
func (x *indexer) committed() {
	if x != nil && x.s.appended.Load()-x.seen.Load() >= indexLazy {
		x.rouse()
	}
}

func (x *indexer) rouse() {
	if x == nil {
		return
	}
	select {
	case x.wake <- struct{}{}:
	default:
	}
}

// tails returns the parts of the index that are in memory.
func (x *indexer) tails() []*search.Tail {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.writing != nil {
		return []*search.Tail{x.writing, x.current}
	}
	return []*search.Tail{x.current}
}

// open returns what a search reads: the parts in memory, those on disk, and an iterator over these.
func (x *indexer) open() (*search.Index, *iterator, error) {
	x.tables.RLock()
	defer x.tables.RUnlock()
	if x.replaced {
		return nil, nil, errInstalled
	}
	it, err := x.s.iter(searchPrefix)
	if err != nil {
		return nil, nil, err
	}
	return &search.Index{Tails: x.tails(), Segments: x.segments, Prefix: searchPrefix, Keys: it.Iterator}, it, nil
}

// await reports whether the index has reached a position. It waits a moment if little is missing.
func (x *indexer) await(ctx context.Context, p engine.Position) bool {
	ctx, cancel := context.WithTimeout(ctx, indexWait)
	defer cancel()
	for {
		x.mu.Lock()
		behind, moved := p.Behind(x.position), x.moved
		x.mu.Unlock()
		if behind == 0 {
			return true
		}
		if x.rouse(); behind > indexFar {
			return false
		}
		select {
		case <-moved:
		case <-x.ended:
			return false
		case <-ctx.Done():
			return false
		}
	}
}

func (x *indexer) reached(p engine.Position) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.position = p
	close(x.moved)
	x.moved = make(chan struct{})
}

func (x *indexer) run(ctx context.Context) {
	defer x.finish()
	loaded := false // without its position, the index would get everything twice
	report := progressLog{x: x}
	var pause time.Duration
	for ctx.Err() == nil {
		more, err := false, error(nil)
		if !loaded {
			err = x.load()
			loaded = err == nil
			if at := x.s.Position(); loaded && at.Behind(x.position) > indexFar {
				x.s.damage.met(x.beginNewest(at)) // the index meets the same events later, and reports their errors
			}
		}
		if loaded {
			x.renewTail(ctx)
			more, err = x.step(ctx)
		}
		report.step(err)
		x.s.damage.met(err)
		if err != nil {
			pause = retry.Next(pause, indexRetry, indexRetryLimit)
			x.pauseAfter(ctx, pause, err)
			continue
		}
		pause = 0
		if !more {
			select {
			case <-x.wake:
			case <-ctx.Done():
			}
		}
	}
}

// step indexes the next events of each origin, and reports whether there are more.
func (x *indexer) step(ctx context.Context) (more bool, err error) {
	x.seen.Store(x.s.appended.Load())
	begun := time.Now()
	target := x.s.Position()
	far := target.Behind(x.position) > indexFar
	if err := x.extendNewest(target); err != nil {
		x.newest.Store(nil)
		return false, err
	}
	postponed := false
	read := map[engine.Origin]uint64{}
	advance := func() { // not for each origin: it copies the position
		if len(read) > 0 {
			x.reached(x.position.Merge(engine.PositionOf(read)))
			clear(read)
		}
	}
	for origin, seq := range target.Beyond(x.position).All() {
		after := x.position.Seq(origin)
		if x.isArriving(origin, seq) {
			postponed = true
			continue
		}
		last, err := x.read(x.current, x.limit, origin, after, min(seq, after+indexStep))
		if last > after { // also after an error, or these events would be indexed twice
			read[origin] = last
		}
		if x.current.Size() >= x.limit { // also after an error: read adds nothing to a full tail
			advance()
			err = errors.Join(err, x.flush(ctx))
		}
		if err != nil {
			advance()
			return false, err
		}
		more = more || last < seq
	}
	switch advance(); {
	case postponed && !more:
		retry.Sleep(ctx, indexPause)
	case far && x.s.appended.Load() != x.seen.Load():
		retry.Sleep(ctx, 2*time.Since(begun)) // leaves the processor to those who post meanwhile
	}
	return more || postponed, nil
}

// isArriving reports whether an origin is a large import that has grown since the last step. It is indexed
// when it ends, so that the two do not compete for the processors.
func (x *indexer) isArriving(origin engine.Origin, seq uint64) bool {
	if !origin.Imported() || seq < indexFar || x.imports[origin] == seq {
		return false
	}
	x.imports[origin] = seq
	return true
}

// read indexes events of one origin, until the tail is full, and returns the last one. It reads the
// log for each event that is not among the recent posts, so that an old store, a new snapshot and the
// present are one case. It does not count as a query.
func (x *indexer) read(tail *search.Tail, limit int, origin engine.Origin, after, through uint64) (last uint64, err error) {
	log := documentReader{s: x.s, origin: origin}
	for last = after; last < through && tail.Size() < limit; last++ {
		if d, ok := x.posts.take(origin, last+1); ok {
			tail.Add(&d)
			continue
		}
		var d *search.Document
		if d, err = log.document(last + 1); err != nil {
			break
		}
		if d != nil {
			tail.Add(d)
		}
	}
	return last, log.close(err)
}

// progressLog logs the indexing of a store that has many messages without an index.
type progressLog struct {
	x     *indexer
	begun time.Time // zero: nothing to report
	last  time.Time
	err   bool
}

func (p *progressLog) step(err error) {
	log, now := p.x.s.log, time.Now()
	if err != nil {
		if !p.err && !errors.Is(err, context.Canceled) {
			log.Warn("could not read the log for the search index; trying again", "err", err)
		}
		p.err = true
		return
	}
	p.err = false
	done, all := p.x.s.Indexed()
	switch {
	case p.begun.IsZero() && all-done > indexFar:
		p.begun, p.last = now, now
		log.Info("indexing messages for search; results are incomplete until that finishes", "events", all-done)
	case !p.begun.IsZero() && all-done < indexStep:
		log.Info("the search index is complete", "events", all, "seconds", int(now.Sub(p.begun).Seconds()))
		p.begun = time.Time{}
	case !p.begun.IsZero() && now.Sub(p.last) >= indexRetry:
		log.Info("indexing messages for search", "done", done, "events", all)
		p.last = now
	}
}
