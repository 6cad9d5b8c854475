package storage

import (
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// reads sums up the cost of all queries, from Pebble's own counters. It does not include what the
// committer reads inside a batch, nor snapshots. Looking up one key counts as a seek.
type reads struct {
	seeks    atomic.Uint64
	steps    atomic.Uint64 // requested by queries
	internal atomic.Uint64 // made by Pebble for them, including those over old versions and deletions
	bytes    atomic.Uint64 // size of the blocks that iterators read
	crowded  atomic.Bool   // an iterator met too many old versions

	damage *damageWatch // learns of failed queries; may be nil
}

// add adds the cost of an iterator. Call it before the iterator is closed.
func (r *reads) add(it *pebble.Iterator) {
	s := it.Stats()
	r.watch(&s)
	r.seeks.Add(uint64(s.ForwardSeekCount[pebble.InterfaceCall] + s.ReverseSeekCount[pebble.InterfaceCall]))
	r.steps.Add(uint64(s.ForwardStepCount[pebble.InterfaceCall] + s.ReverseStepCount[pebble.InterfaceCall]))
	r.internal.Add(uint64(s.ForwardStepCount[pebble.InternalIterCall] + s.ReverseStepCount[pebble.InternalIterCall]))
	r.bytes.Add(s.InternalStats.BlockBytes)
}

// iterator is a Pebble iterator whose cost is counted.
type iterator struct {
	*pebble.Iterator
	reads *reads
}

func (it *iterator) Close() error {
	it.reads.add(it.Iterator)
	return it.Iterator.Close()
}

// A memtable keeps a version of a key for each batch that has changed it. Pebble steps over all of
// them when an iterator passes the key backwards, as a page of history does, or when the key is
// deleted. Writing the memtable to a table drops all versions but the newest. So the store does
// that early when a read has met too many.

// staleSteps is the number of old versions that a read may step over. It is also the minimum number
// of events between two early flushes, because a flush does not remove old versions from tables.
const staleSteps = 2000

// watch records whether an iterator has stepped over too many old versions.
func (r *reads) watch(s *pebble.IteratorStats) {
	asked := s.ForwardStepCount[pebble.InterfaceCall] + s.ReverseStepCount[pebble.InterfaceCall]
	made := s.ForwardStepCount[pebble.InternalIterCall] + s.ReverseStepCount[pebble.InternalIterCall]
	if made > asked+staleSteps {
		r.crowded.Store(true)
	}
}

// dropVersions starts to flush the memtable if old versions slow reads down. Only the committer
// calls it.
func (s *Store) dropVersions() {
	if n := s.appended.Load(); s.reads.crowded.Load() && n-s.dropped >= staleSteps {
		s.dropped = n
		s.reads.crowded.Store(false)
		_, _ = s.db.AsyncFlush() // an error trips the guard
	}
}
