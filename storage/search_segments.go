package storage

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/background"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/storage/search"
)

var errNoIndex = errors.New("there is no search index of this version")

// loadSegments returns the segments on disk, and the position up to which they have everything.
func loadSegments(r pebble.Reader) (all []*search.Segment, at engine.Position, err error) {
	version, err := getOf(r, localKey(localSearch))
	if err != nil {
		return nil, at, err
	}
	if !bytes.Equal(version, []byte{searchVersion}) {
		return nil, at, errNoIndex
	}
	it, err := iterOf(r, searchPrefix)
	if err != nil {
		return nil, at, err
	}
	all, err = search.Load(searchPrefix, it)
	if err = done(it, err); err != nil || len(all) == 0 {
		return nil, at, err
	}
	if at, err = engine.ParsePosition(all[len(all)-1].Position); err != nil {
		return nil, at, search.ErrFormat
	}
	return all, at, nil
}

// load continues the index on disk. It begins a new one if that cannot be parsed, or is ahead of a log
// that has lost its end: the events that take those numbers would never be indexed.
func (x *indexer) load() error {
	all, at, err := loadSegments(x.s.view())
	if errors.Is(err, errNoIndex) || errors.Is(err, search.ErrFormat) || at.Behind(x.s.Position()) > 0 {
		return x.clear()
	}
	if err != nil {
		return err
	}
	x.tables.Lock()
	defer x.tables.Unlock()
	x.segments = all
	x.reached(at)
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
	full, empty, at := x.current, x.current.Successor(), x.position
	x.mu.Lock()
	x.writing, x.current = full, empty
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

// saveTail writes the tail of an indexer that has ended, unless it is small and covers few events. The next start
// would have to read those again, and still does if this fails.
func (x *indexer) saveTail() {
	if x == nil || len(x.tails()) > 1 { // the earlier one is not written, and would leave a gap
		return
	}
	var saved engine.Position
	if last := x.lastSegment(); last != nil {
		saved, _ = engine.ParsePosition(last.Position) // load has checked it
	}
	size := x.current.Size()
	if size >= x.limit/4 || size > 0 && x.position.Behind(saved) > indexFar {
		_ = x.writeSegment(x.current, x.position, func() { x.current = search.NewTail() })
	}
}

// writeSegment adds a tail to the index on disk. It calls drop, with mu held, when searches have the segment.
func (x *indexer) writeSegment(t *search.Tail, at engine.Position, drop func()) error {
	return x.ingest("search.sst", func(w *sstable.Writer) (*search.Segment, error) {
		return t.Write(searchPrefix, x.lastSegment(), at.String(), w)
	}, func(s *search.Segment) {
		x.segments = append(slices.Clip(x.segments), s)
		x.mu.Lock()
		defer x.mu.Unlock()
		drop()
	})
}

// write writes a tail to disk, and drops it. If that fails, it tries again.
func (x *indexer) write(ctx context.Context, t *search.Tail, at engine.Position) error {
	defer x.writeFailure.Store(nil)
	logged := false
	for n := 0; ; n++ {
		err := x.writeSegment(t, at, func() { x.writing = nil })
		if err == nil {
			x.merges.Go(func() { x.merge(ctx) })
			return nil
		}
		x.writeFailure.Store(&err)
		if !logged && !errors.Is(err, engine.ErrUnavailable) {
			x.s.log.Warn("could not write the search index; trying again", "err", err)
			logged = true
		}
		if err := retry.Sleep(ctx, retry.Nth(n, indexRetry, indexRetryLimit)); err != nil {
			return err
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
	if err := s.diskWritable(); err != nil {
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
	var segment *search.Segment
	background.Run(func() { segment, err = write(w) }) // not what follows: commits wait for that
	if err := errors.Join(err, w.Close()); err != nil {
		return err
	}
	// A document may have the text of an edit that was visible before its sync: see documentOf.
	if err := s.db.LogData(nil, pebble.Sync); err != nil {
		return err
	}
	x.tables.Lock()
	defer x.tables.Unlock()
	if x.replaced {
		return errInstalled
	}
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
			x.s.damage.met(err)
			if !errors.Is(err, engine.ErrUnavailable) {
				x.s.log.Warn("could not merge parts of the search index", "err", err)
			}
			return
		}
	}
}
