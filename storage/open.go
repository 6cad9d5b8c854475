package storage

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"

	"github.com/klatch-chat/klatch/engine"
)

// The format is the version of everything in keys.go, and of how views are derived from events of
// known kinds. A store has format 1 until its first Expired or Skipped event, which every node
// soon writes or receives. In format 2 messages expire and the log drops events. Nothing is rewritten for that.
const (
	formatVersion = 1
	NewestFormat  = 2
)

// Format returns the format that the store has now.
func (s *Store) Format() int { return int(s.format.Load()) }

func knownFormat(n int) bool { return n >= formatVersion && n <= NewestFormat }

// readFormat returns the stored format. A scratch store has none.
func readFormat(r pebble.Reader) (int, error) {
	v, err := getOf(r, localKey(localFormat))
	if err != nil {
		return 0, err
	}
	n, err := parseCount(v)
	return max(n, formatVersion), err
}

// pebbleFormat is fixed, so that a new Pebble does not change old stores by itself.
const pebbleFormat = pebble.FormatTableFormatV6

// Open opens the store in a directory, and creates it if there is none. Errors are of type
// *OpenError.
func Open(dir string, opts Options) (*Store, error) {
	opts = opts.withDefaults()
	s := &Store{log: opts.Logger, dir: dir, hidden: opts.unknown, scratch: opts.access == toDerive, turn: make(chan struct{}, 1)}
	s.guard = newGuard(opts.FS, func(err error) {
		if errors.Is(err, errRemoved) {
			s.log.Error("the data directory was removed or replaced while the node was running: no more writes. Stop the node, put the directory back or restore a backup, and start it again", "dir", dir)
			return
		}
		s.log.Error("the disk failed: no more writes until the store is opened again", "dir", dir, "err", err)
	})
	s.progress, s.repairBatch = opts.Progress, cmp.Or(opts.batch, repairBatch)
	s.work.init()
	s.guard.jobs = &s.jobs
	s.corruptLog.Interval = time.Minute
	s.jobLog.Interval = time.Minute
	if opts.access == toServe && !opts.ReadOnly {
		s.damage = newDamageWatch()
		s.guard.damage = s.damage
		s.reads.damage = s.damage
	}
	s.stall.memtable = opts.shares().memtable
	if opts.access == toDerive {
		s.stall.memtable = 2 * scratchMemtable / stallMemtables
	}
	s.space = space{fs: opts.FS, dir: dir, reserve: uint64(max(opts.Reserve, 0)), now: opts.Now, trip: s.guard.trip, log: s.log}
	if opts.access == toServe && !opts.ReadOnly && s.space.reserve > 0 {
		s.space.ballast.disk, s.space.ballast.path = opts.FS, opts.FS.PathJoin(dir, ballastName)
		s.guard.onFull = s.space.makeRoom
	}
	if err := s.open(dir, opts); err != nil {
		s.guard.open()
		err = errors.Join(err, s.shut())
		return nil, openError(dir, err)
	}
	s.guard.armed.Store(true)
	s.turn <- struct{}{}
	s.startActivityBuild()
	<-s.turn
	s.watchDamage()
	return s, nil
}

func (s *Store) open(dir string, opts Options) (err error) {
	if err := s.openFiles(dir, opts); err != nil {
		return err
	}
	switch opts.access {
	case toExamine, toRebuild:
		return nil
	case toServe:
		if err := s.identify(opts.Rand); err != nil {
			return err
		}
	}
	// First, because load may derive events.
	if err := s.loadThreadRooms(); err != nil && !isDamage(err) { // else the repair builds the index anew
		return err
	} else if err != nil && !s.readOnly {
		if err := s.db.DeleteRange(threadKey(repairPlace), threadKey(threadComplete+1), pebble.Sync); err != nil {
			return err
		}
	}
	if err := s.load(); err != nil || opts.access == toDerive {
		return err
	}
	return s.repairViews(&s.heads)
}

func (s *Store) openFiles(dir string, opts Options) (err error) {
	s.readOnly = opts.ReadOnly || opts.access == toExamine
	if s.readOnly {
		opts.FS = unlockedDisk{opts.FS}
	} else if err := opts.FS.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("%w: %w", ErrNotWritable, err)
	}
	if !opts.restoring {
		if err := refuseUnfinished(opts.FS, dir); err != nil {
			return err
		}
	}
	if s.lock, err = lockDirectory(dir, opts.FS); err != nil {
		return err
	}
	s.space.present = newPresence(dir)
	s.searchMemory = int(min(opts.Memory/searchShare, maxTail))
	if s.cache, err = newCache(opts.shares().records, opts.shares().tables); err != nil {
		return err
	}
	s.cache.damage = s.damage
	s.parts = partCache{s.cache, s}
	if !s.readOnly {
		if err := errors.Join(removeTempDirs(opts.FS, dir), dropOldBallast(opts.FS, dir), roomToOpen(opts.FS, dir)); err != nil {
			return err
		}
	}
	o := s.pebbleOptions(opts)
	if err := s.mendManifest(o); err != nil {
		return err
	}
	if s.guard.FS, err = ignoreOptions(s.guard.FS, dir, o); err != nil {
		return err
	}
	if opts.access != toDerive {
		if s.guard.FS, err = s.checkLogs(s.guard.FS, opts.access); err != nil {
			return err
		}
	}
	if opts.access == toRebuild || opts.access == toExamine {
		s.damagedBlocks.FS = s.guard.FS
		s.guard.FS = &s.damagedBlocks
	}
	if s.lostLog != "" && !opts.lose {
		s.readOnly, o.ReadOnly = true, true // Pebble would replace the log by what it has read
	}
	if s.db, err = openPebble(dir, o); err != nil {
		return err
	}
	o.EnsureDefaults() // Open did it with a copy
	s.tables = o.MakeWriterOptions(largeBlockLevels, s.db.TableFormat())
	s.tables.DisableValueBlocks = true // a writer keeps value blocks in memory until its table ends
	s.reader = o.MakeReaderOptions()
	return s.guard.failure()
}

// openPebble opens the database. Pebble panics on some malformed logs.
func openPebble(dir string, o *pebble.Options) (db *pebble.DB, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w: %v", ErrDamaged, r)
		}
	}()
	return pebble.Open(dir, o)
}

// Large blocks are cheaper to write, small ones to look up. The first levels are rewritten often, and
// are small enough to stay in the cache. Pebble counts level 0, the base level, and those below it.
const (
	largeBlocks      = 16 << 10
	smallBlocks      = 4 << 10
	largeBlockLevels = 2
)

func (s *Store) pebbleOptions(opts Options) *pebble.Options {
	o := &pebble.Options{
		FS:                          s.guard,
		Lock:                        s.lock,
		Logger:                      pebbleLogger{s},
		Comparer:                    comparer,
		FormatMajorVersion:          pebbleFormat,
		CacheSize:                   opts.shares().blocks,
		MemTableSize:                uint64(opts.shares().memtable),
		MemTableStopWritesThreshold: neverStall,
		L0CompactionThreshold:       8, // four memtables at once: each compaction rewrites the whole next level
		L0StopWritesThreshold:       neverStall,
		CompactionConcurrencyRange:  func() (int, int) { return 1, 2 },
		MaxOpenFiles:                1000,
		WALBytesPerSync:             1 << 20,
		MaxManifestFileSize:         maxManifest,
		EventListener: &pebble.EventListener{
			BackgroundError: s.backgroundError,
			DataCorruption:  s.dataCorruption,
			FlushEnd:        s.flushEnded,
			CompactionEnd:   s.compactionEnded,
			TableDeleted:    s.tableDeleted,
		},
	}
	// A suffix is no version here: a page needs the values of all messages, next to their keys.
	o.Experimental.SpanPolicyFunc = func(first []byte) (pebble.SpanPolicy, []byte, error) {
		return pebble.SpanPolicy{DisableValueSeparationBySuffix: true}, s.nextCut(first), nil
	}
	// Placing an ingested table may read a damaged one. That must fail the ingestion, and not every later flush.
	o.Experimental.DisableIngestAsFlushable = s.damage.hasDamagedTable
	o.ReadOnly = s.readOnly
	if opts.access == toDerive {
		scratchOptions(o)
	}
	o.DisableAutomaticCompactions = opts.access == toRebuild // they would read damaged tables
	for i := range o.Levels {
		o.Levels[i].FilterPolicy = bloom.FilterPolicy(10)
		o.Levels[i].FilterType = pebble.TableFilter
		o.Levels[i].BlockSize = smallBlocks
		if i < largeBlockLevels {
			o.Levels[i].BlockSize = largeBlocks
		}
	}
	return o
}

// identify checks the format version, and writes it and the origin into a new store.
func (s *Store) identify(random io.Reader) error {
	format, err := s.get(localKey(localFormat))
	if err != nil {
		return err
	}
	if format == nil && s.readOnly {
		return fmt.Errorf("%w: the format version is missing", ErrDamaged)
	}
	if format == nil {
		return s.create(random)
	}
	v, err := parseCount(format)
	switch {
	case err != nil:
		return fmt.Errorf("%w: the format version is unreadable", ErrDamaged)
	case v > NewestFormat:
		return fmt.Errorf("%w: format %d, this binary supports %d", ErrNewer, v, NewestFormat)
	}
	o, err := s.get(localKey(localOrigin))
	if err != nil {
		return err
	}
	if len(o) != 8 || binary.BigEndian.Uint64(o) == 0 {
		return fmt.Errorf("%w: the node's id is missing", ErrDamaged)
	}
	s.origin = engine.Origin(binary.BigEndian.Uint64(o))
	return nil
}

func (s *Store) create(random io.Reader) error {
	var o [8]byte
	for s.origin == 0 {
		if _, err := io.ReadFull(random, o[:]); err != nil {
			return fmt.Errorf("make the node's id: %w", err)
		}
		s.origin = engine.Origin(binary.BigEndian.Uint64(o[:]))
	}
	b := s.db.NewBatch()
	defer b.Close()
	if err := errors.Join(
		b.Set(localKey(localFormat), appendCount(nil, formatVersion), nil),
		b.Set(localKey(localOrigin), o[:], nil),
		b.Set(localKey(localNonces), noncesCompared, nil),
		b.Set(threadKey(threadComplete), completeValue, nil),
		b.Commit(pebble.Sync),
	); err != nil {
		return err
	}
	return s.guard.failure()
}

// load reads what the committer keeps in memory, and finishes what an installed snapshot or an
// older version has left to do.
func (s *Store) load() error {
	h, err := s.readHeads()
	if err == nil {
		err = s.finishInstall(&h)
	}
	if err != nil {
		return err
	}
	s.adopt(h)
	return nil
}

func (s *Store) readHeads() (h heads, err error) {
	h.stamps, h.ends, h.nonceGaps = map[engine.Origin]engine.Stamp{}, newRoomEnds(), map[engine.ID]keyGap{}
	if h.position, err = readPosition(s.view()); err != nil {
		return h, err
	}
	for o, seq := range h.position.All() {
		head, err := s.logHead(o, seq)
		if errors.Is(err, engine.ErrNotFound) {
			err = errLogGap
		}
		if err != nil {
			return h, fmt.Errorf("%w: log entry %s/%d: %w", ErrDamaged, o, seq, err)
		}
		h.events += seq
		h.stamps[o] = head.Stamp
		h.newest = max(h.newest, head.Stamp)
	}
	if err := s.checkEnds(h.position); err != nil {
		return h, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if h.format, err = readFormat(s.view()); err != nil {
		return h, err
	}
	if h.expired, err = s.lastExpired(); err != nil {
		return h, err
	}
	err = s.scan([]byte{kindEarly}, func(_ key, _ []byte) error { h.early++; return nil })
	return h, err
}

// pebbleLogger passes on Pebble's log. Fatalf must not end the process: see guard.
type pebbleLogger struct{ s *Store }

func (l pebbleLogger) Infof(format string, args ...any) {
	l.s.log.Debug(fmt.Sprintf(format, args...))
}

func (l pebbleLogger) Errorf(format string, args ...any) {
	l.s.log.Warn(fmt.Sprintf(format, args...))
}

func (l pebbleLogger) Fatalf(format string, args ...any) {
	l.s.guard.trip(fmt.Errorf(format, args...))
}
