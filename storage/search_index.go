package storage

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/search"
)

// The index belongs to this node alone: snapshots, dumps and rebuilds leave it out. The key
// localSearch holds the version of the index.
const localSearch = "search"

var searchPrefix = append([]byte{kindLocal}, localSearch+"/"...)

// searchVersion is the version of the index: its format, and how texts are divided into words. An
// index of another version is deleted and made again.
const searchVersion = 4

// searchShare is the part of Options.Memory that a tail may take. There are two, and writing one takes
// as much again.
const searchShare = 64

// maxTail bounds a tail however much memory there is, because a search scans it.
const maxTail = 4 << 20

const (
	indexStep  = 1024 // events between two looks at the position
	indexLazy  = 256  // events for which the indexer does not wake, unless somebody searches
	indexFar   = 50_000
	indexRetry = 10 * time.Second
	indexWait  = engine.WaitLimit // how long a search waits for the index
)

// indexer follows the log, and indexes messages. One goroutine reads committed events into a tail
// in memory. When that is full, a second one writes it to a table, which Pebble ingests.
type indexer struct {
	s     *Store
	limit int // bytes of a tail
	wake  chan struct{}
	seen  atomic.Uint64 // Store.appended, when the indexer last looked
	posts *recentPosts

	tables   sync.RWMutex // locked while a table is added, and the segments change with it
	segments []*search.Segment
	merging  sync.Mutex // held by the goroutine that merges segments
	merges   sync.WaitGroup

	mu       sync.Mutex
	current  *search.Tail
	writing  *search.Tail // full; nil: none
	position engine.Position
	moved    chan struct{} // closed when the position changes

	written chan error // of the table that is being written; nil: none
}

// Index implements engine.Searcher.
func (s *Store) Index() {
	x := &indexer{
		s: s, limit: s.searchMemory, wake: make(chan struct{}, 1),
		current: search.NewTail(), moved: make(chan struct{}), posts: newRecentPosts(s.searchMemory),
	}
	if s.readOnly || !s.indexer.CompareAndSwap(nil, x) {
		return
	}
	ctx, end, err := s.work.begin(context.Background())
	if err != nil {
		return
	}
	go func() {
		defer end()
		x.run(ctx)
	}()
}

// Indexed implements engine.Searcher.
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
	for ctx.Err() == nil {
		more, err := false, error(nil)
		if !loaded {
			err = x.load()
			loaded = err == nil
		}
		if loaded {
			more, err = x.step(ctx)
		}
		report.step(err)
		switch {
		case err != nil:
			wait(ctx, indexRetry)
		case !more:
			select {
			case <-x.wake:
			case <-ctx.Done():
			}
		}
	}
}

func wait(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}

// load reads which segments are on disk, and how far they go.
func (x *indexer) load() error {
	version, err := getOf(x.s.view(), localKey(localSearch))
	if err != nil {
		return err
	}
	if !bytes.Equal(version, []byte{searchVersion}) {
		return x.clear()
	}
	it, err := iterOf(x.s.view(), searchPrefix)
	if err != nil {
		return err
	}
	all, err := search.Load(searchPrefix, it)
	if err = done(it, err); err != nil || len(all) == 0 {
		return err
	}
	p, err := engine.ParsePosition(all[len(all)-1].Position)
	if err != nil {
		return err
	}
	x.tables.Lock()
	defer x.tables.Unlock()
	x.segments = all
	x.reached(p)
	return nil
}

// clear begins a new index.
func (x *indexer) clear() error {
	b := x.s.db.NewBatch()
	defer b.Close()
	lower, upper := bounds(searchPrefix)
	if err := errors.Join(b.DeleteRange(lower, upper, nil), b.Set(localKey(localSearch), []byte{searchVersion}, nil)); err != nil {
		return err
	}
	return b.Commit(pebble.Sync)
}

// step indexes the next events of each origin, and reports whether there are more.
func (x *indexer) step(ctx context.Context) (more bool, err error) {
	x.seen.Store(x.s.appended.Load())
	begun := time.Now()
	target := x.s.Position()
	far := target.Behind(x.position) > indexFar
	for origin, seq := range target.All() {
		after := x.position.Seq(origin)
		if after >= seq {
			continue
		}
		last, err := x.read(origin, after, min(seq, after+indexStep))
		if err != nil {
			return false, err
		}
		x.reached(x.position.With(origin, last))
		more = more || last < seq
		if x.current.Size() >= x.limit {
			if err := x.flush(ctx); err != nil {
				return false, err
			}
		}
	}
	if far && x.s.appended.Load() != x.seen.Load() {
		wait(ctx, 2*time.Since(begun)) // leaves the processor to those who post meanwhile
	}
	return more, nil
}

// read indexes events of one origin, until the tail is full, and returns the last one. It reads the
// log and not the batches of the committer, so that an old store, a new snapshot and the present
// are one case. It does not count as a query.
func (x *indexer) read(origin engine.Origin, after, through uint64) (last uint64, err error) {
	log, err := iterOf(x.s.view(), appendOrigin(nil, kindLog, origin))
	if err != nil {
		return after, err
	}
	posts, err := newProber(x.s.view())
	if err != nil {
		return after, done(log, err)
	}
	last = after
	for ok := log.SeekGE(logKey(origin, after+1)); ok && last < through && x.current.Size() < x.limit; ok = log.Next() {
		var v []byte
		if v, err = log.ValueAndErr(); err != nil {
			break
		}
		last++
		if e, p := x.posts.take(origin, last); p != nil {
			x.current.Add(&search.Document{Room: e.Room, Stamp: e.Stamp, Author: e.User, Body: p.Body, Files: len(p.Files) > 0})
		} else if d := documentOf(origin, v, posts); d != nil {
			x.current.Add(d)
		}
	}
	if err = done(posts, done(log, err)); err == nil && last == after {
		err = errLogGap
	}
	return last, err
}

// documentOf returns what to index of a log entry, if anything. What cannot be read is a finding of
// Check, and no reason to find nothing else.
func documentOf(origin engine.Origin, entry []byte, posts *prober) *search.Document {
	head, e, err := parseEntry(entry)
	if err != nil {
		return nil
	}
	d := &search.Document{Room: head.Room, Stamp: head.Stamp}
	switch head.Kind {
	case engine.KindPosted:
		v, err := posts.get(messageKey(head.Room, engine.MakeID(head.Stamp, origin), subPost))
		if err != nil || v == nil {
			return nil
		}
		p := &engine.Posted{}
		_, author, data, err := parsePost(v)
		if err != nil || decodeRecord(data, p) != nil {
			return nil
		}
		d.Author, d.Body, d.Files = author, p.Body, len(p.Files) > 0
	case engine.KindEdited:
		p := &engine.Edited{}
		if e == nil || decodeRecord(e.Data, p) != nil {
			return nil
		}
		// The post has the files, and is indexed by itself.
		d.Stamp, d.Author, d.Body = p.Message.Stamp(), e.User, p.Body
	default:
		return nil
	}
	return d
}

// flush begins to write the tail to a table, and starts a new one. It first waits until
// the previous table is written, so there are never more than two tails.
func (x *indexer) flush(ctx context.Context) error {
	if x.written != nil {
		select {
		case <-x.written:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	full, at := x.current, x.position
	x.mu.Lock()
	x.writing, x.current = full, search.NewTail()
	x.mu.Unlock()
	x.written = make(chan error, 1)
	go func() { x.written <- x.write(ctx, full, at) }()
	return nil
}

// finish waits for the tables that are being written.
func (x *indexer) finish() {
	if x.written != nil {
		<-x.written
	}
	x.merges.Wait()
}

// write writes a tail to disk, and drops it. If that fails, it tries again.
func (x *indexer) write(ctx context.Context, t *search.Tail, at engine.Position) error {
	for failed := false; ; {
		err := x.ingest("search.sst", func(w *sstable.Writer) (*search.Segment, error) {
			return t.Write(searchPrefix, x.lastSegment(), at.String(), w)
		}, func(s *search.Segment) {
			x.segments = append(slices.Clip(x.segments), s)
			x.mu.Lock()
			x.writing = nil
			x.mu.Unlock()
		})
		if err == nil {
			x.merges.Go(func() { x.merge(ctx) })
			return nil
		}
		if !failed && !errors.Is(err, engine.ErrUnavailable) {
			x.s.log.Warn("could not write the search index; trying again", "err", err)
			failed = true
		}
		if wait(ctx, indexRetry); ctx.Err() != nil {
			return ctx.Err()
		}
	}
}

func (x *indexer) lastSegment() *search.Segment {
	x.tables.RLock()
	defer x.tables.RUnlock()
	if len(x.segments) == 0 {
		return nil
	}
	return x.segments[len(x.segments)-1]
}

// ingest writes a segment to a table, which Pebble takes whole or not at all.
func (x *indexer) ingest(name string, write func(*sstable.Writer) (*search.Segment, error), added func(*search.Segment)) (err error) {
	s := x.s
	if err := s.writable(); err != nil {
		return err
	}
	path := s.guard.PathJoin(s.dir, tempPrefix+name)
	f, err := createTable(s.guard, path)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			_ = s.guard.Remove(path)
		}
	}()
	w := sstable.NewWriter(f, s.tables)
	segment, err := write(w)
	if err := errors.Join(err, w.Close()); err != nil {
		return err
	}
	x.tables.Lock()
	defer x.tables.Unlock()
	if err := s.db.Ingest(context.Background(), []string{path}); err != nil {
		return err
	}
	if err := s.guard.failure(); err != nil {
		return err
	}
	added(segment)
	return nil
}

// merge merges segments while there are enough of them. Only one goroutine does; what fails is tried
// again after the next table.
func (x *indexer) merge(ctx context.Context) {
	if !x.merging.TryLock() {
		return
	}
	defer x.merging.Unlock()
	for ctx.Err() == nil {
		x.tables.RLock()
		in := search.Mergeable(x.segments, x.limit)
		x.tables.RUnlock()
		if in == nil {
			return
		}
		err := x.ingest("search-merged.sst", func(w *sstable.Writer) (*search.Segment, error) {
			return search.Merge(searchPrefix, in, func() (*pebble.Iterator, error) { return iterOf(x.s.view(), searchPrefix) }, w)
		}, func(s *search.Segment) {
			at := slices.Index(x.segments, in[0])
			x.segments = slices.Concat(x.segments[:at], []*search.Segment{s}, x.segments[at+len(in):])
		})
		if err != nil {
			if !errors.Is(err, engine.ErrUnavailable) {
				x.s.log.Warn("could not merge parts of the search index", "err", err)
			}
			return
		}
	}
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
		log.Info("indexing messages for search; until the end, results are incomplete", "events", all-done)
	case !p.begun.IsZero() && all-done < indexStep:
		log.Info("the search index is complete", "events", all, "seconds", int(now.Sub(p.begun).Seconds()))
		p.begun = time.Time{}
	case !p.begun.IsZero() && now.Sub(p.last) >= indexRetry:
		log.Info("indexing messages for search", "done", done, "events", all)
		p.last = now
	}
}
