package storage

import (
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/engine"
)

// Store is an engine.Store on Pebble.
type Store struct {
	// Set by Open.
	db       *pebble.DB
	lock     *pebble.Lock
	guard    *guard
	space    space
	cache    *cache
	parts    engine.PartCache
	reads    reads
	log      *slog.Logger
	origin   engine.Origin
	dir      string
	readOnly bool
	scratch  bool                   // a temporary store, which has none of a node's own values
	lostLog  string                 // what a check or rebuild cannot read of the write-ahead logs
	tables   sstable.WriterOptions  // for the tables of a received snapshot
	reader   sstable.ReaderOptions  // for the tables that Check reads without Pebble
	hidden   func(engine.Kind) bool // kinds to treat as unknown; nil: none

	progress    func(step string) // may be nil
	repairBatch int

	damagedBlocks damagedBlocks // in use when opened to rebuild or examine

	// Read by all goroutines, written by the committer.
	position atomic.Pointer[engine.Position]
	expired  atomic.Uint64                 // that of heads
	fallback atomic.Pointer[pebble.Reader] // what readers see after a commit has failed
	appended atomic.Uint64
	format   atomic.Int64

	subjects shownSubjects

	unrepaired      atomic.Bool // the views are as another version has left them: see view_repair.go
	roomsIndexed    atomic.Bool // see room_index.go
	threadRooms     threadRooms
	activityIndexed atomic.Bool // see activity_build.go
	restored        sync.Map    // a restoredLog for each engine.Origin

	jobs               jobs
	damage             *damageWatch // nil: the store does not serve
	corrupt            atomic.Uint64
	corruptLog, jobLog rate.Sometimes

	indexer      atomic.Pointer[indexer] // of messages, for Search; nil: Index was not called
	indexing     sync.Mutex              // held while the indexer is started or replaced
	searchMemory int                     // bytes of a part of the index that is not on disk yet

	tempDirs atomic.Uint64 // the number of temporary directories so far
	work     work

	// Owned by the committer's Tx.
	activityBegun bool // the activity index is being built, and its place is stored
	buildLogged   time.Time

	heads   heads
	stall   stall
	dropped uint64      // events appended when old versions were dropped last
	busy    atomic.Bool // a Tx is open, or a snapshot is being installed

	spareMaps txMaps // for the next batch of the committer

	// An erasure writes between two batches of the committer. Whoever has sent to turn owns the fields
	// above.
	turn      chan struct{}
	installed atomic.Uint64 // snapshots
	erasing   sync.Mutex
	scope     atomic.Pointer[holdScope] // the last one that was read
	cuts      atomic.Pointer[[][]byte]  // where new tables end during an erasure: see erase_disk.go
	namesLeft atomic.Bool               // the manifest may have names of users or rooms: see erase_disk.go

	close    sync.Once
	closeErr error
	closed   atomic.Bool
}

var (
	_ engine.Store = (*Store)(nil)
	_ engine.Tx    = (*Tx)(nil)
)

// heads is what the committer keeps in memory about the log and the views.
type heads struct {
	position  engine.Position
	stamps    map[engine.Origin]engine.Stamp // of the last event of each origin
	newest    engine.Stamp                   // the highest of stamps
	ends      *roomEnds
	nonceGaps map[engine.ID]keyGap // see tx_bulk.go
	early     int                  // keys of kind E
	events    uint64               // in the log
	format    int
	expired   engine.Stamp // no later message of any room has expired
}

// advance updates the heads after a batch.
func (h *heads) advance(t *Tx) {
	many := len(t.marks) > engine.FloorAfter // as in an import: With copies the position each time
	if many {
		seqs := make(map[engine.Origin]uint64, len(t.marks))
		for o, m := range t.marks {
			seqs[o] = m.seq
		}
		h.position = h.position.Merge(engine.PositionOf(seqs))
	}
	for o, m := range t.marks {
		if !many {
			h.position = h.position.With(o, m.seq)
		}
		h.stamps[o] = m.stamp
	}
	h.newest = t.newest
	for room, id := range t.ends {
		h.ends.set(room, id)
	}
	h.early, h.format, h.expired = t.early, t.format, t.expired
	h.events += t.count
}

// The names of this node's own values.
const (
	localFormat = "format"
	localOrigin = "origin"
	localUser   = "local/" // prefix of the names that Local and SetLocal use
)

// adopt sets the store's heads and position. It must come after the invalidation of the cache, so
// that readers who see the position find no older answers there.
func (s *Store) adopt(h heads) {
	s.heads = h
	s.format.Store(int64(h.format))
	s.expired.Store(uint64(h.expired))
	s.position.Store(&h.position)
	s.indexer.Load().committed()
}

// Begin implements engine.Store.
func (s *Store) Begin() (engine.Tx, error) { return s.BeginInReserve(engine.NoReserve) }

// BeginInReserve implements engine.Store.
func (s *Store) BeginInReserve(share engine.Reserve) (engine.Tx, error) {
	if err := s.writableIn(share); err != nil {
		return nil, err
	}
	if !s.busy.CompareAndSwap(false, true) {
		return nil, errors.New("a batch is already open")
	}
	s.turn <- struct{}{}
	if s.spareMaps.overlay == nil {
		s.spareMaps = newTxMaps()
	}
	t := newTxWith(s, s.heads, s.spareMaps)
	t.reserve = share
	return t, nil
}

func failed(cause error) error {
	if errors.Is(cause, errRemoved) {
		return unavailable("the node's data directory was removed or replaced: it accepts no writes until it is restarted", cause)
	}
	return unavailable("the node's disk has failed: it accepts no writes until it is restarted", cause)
}

// writable returns the reason why the store refuses writes, or nil.
func (s *Store) writable() error { return s.writableIn(engine.NoReserve) }

// writableIn is writable for writes that may use a share of the reserve.
func (s *Store) writableIn(share engine.Reserve) error {
	if s.closed.Load() {
		return errClosed()
	}
	return s.space.excuse(s.diskWritable(), share)
}

// diskWritable is writable for work that Close waits for, or does itself.
func (s *Store) diskWritable() error {
	if s.readOnly {
		return unavailable("the node's store is open for reading only", nil)
	}
	if err := s.guard.failure(); err != nil {
		return failed(err)
	}
	if err := s.flushRefusal(); err != nil {
		return err
	}
	return s.space.check()
}

// Origin implements engine.Log.
func (s *Store) Origin() engine.Origin { return s.origin }

// Position implements engine.Log.
func (s *Store) Position() engine.Position { return *s.position.Load() }

// Stand makes the position relative to the floor of another one, so that each commit changes only
// what is not as it was there. Only the committer may call it, between two transactions.
func (s *Store) Stand(on engine.Position) {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	h := s.heads
	h.position = h.position.On(on)
	s.adopt(h)
}

// Local implements engine.Store.
func (s *Store) Local(name string) ([]byte, error) {
	return orNotFound(s.get(localKey(localUser + name)))
}

// SetLocal implements engine.Store.
func (s *Store) SetLocal(name string, value []byte) error {
	if err := s.writable(); err != nil {
		return err
	}
	err := s.db.Set(localKey(localUser+name), value, pebble.Sync)
	if err == nil {
		err = s.guard.failure()
	}
	if err != nil {
		return unavailable("the node's disk has failed", err)
	}
	return nil
}

func localKey(name string) []byte { return textKey(kindLocal, name) }

// view returns what readers read: the database or, after a failed commit, its last good state.
func (s *Store) view() pebble.Reader {
	if before := s.fallback.Load(); before != nil {
		return *before
	}
	return s.db
}

// Close implements engine.Store. The store may not be used afterwards.
func (s *Store) Close() error {
	s.close.Do(func() {
		s.closed.Store(true)
		s.work.stop()
		s.guard.open()
		if s.damage != nil {
			s.damage.running.Wait()
		}
		s.indexer.Load().saveTail()
		s.closeErr = s.shut()
	})
	return s.closeErr
}

func (s *Store) shut() error {
	var errs []error
	if before := s.fallback.Swap(nil); before != nil {
		errs = append(errs, (*before).Close())
	}
	if s.db != nil {
		defer time.AfterFunc(compactionGrace, func() { s.guard.cancelled.Store(true) }).Stop()
		errs = append(errs, s.db.Close())
	}
	if s.lock != nil {
		errs = append(errs, s.lock.Close())
	}
	if s.cache != nil {
		s.cache.close()
	}
	if s.guard.tripped() {
		return nil // the failure has been reported, and Open replays what Pebble could not finish
	}
	return errors.Join(errs...)
}
