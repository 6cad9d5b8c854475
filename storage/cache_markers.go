package storage

import (
	"hash/maphash"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// markerTable caches read markers, of which a company has one for each member of each room. In Ristretto
// they would take five times the memory, push out the pages of history, and slow down the garbage collector.
//
// Nearly every marker is read again right after it has moved. So the table has no tags: a commit puts its
// markers here, once they are visible and before it raises any version. It first raises writes, and a reader
// adds what it has read only if that number has not changed meanwhile.
type markerTable struct {
	seed    maphash.Seed
	writes  atomic.Uint64
	buckets []markerBucket
}

type markerBucket struct {
	mu      sync.Mutex
	markers []cachedMarker
}

type cachedMarker struct{ room, user, id engine.ID }

const markersPerBucket = 8

// newMarkerTable returns a table that adds at most a third to a cache of this size.
func newMarkerTable(cacheBytes int64) *markerTable {
	const bucketBytes = 32 + markersPerBucket*3*idSize
	return &markerTable{seed: maphash.MakeSeed(), buckets: make([]markerBucket, min(groupShards, max(1, cacheBytes/3/bucketBytes)))}
}

// lock returns a marker's locked bucket, and its place there or -1.
func (t *markerTable) lock(room, user engine.ID) (*markerBucket, int) {
	b := &t.buckets[maphash.Comparable(t.seed, idPair{room, user})%uint64(len(t.buckets))]
	b.mu.Lock()
	return b, slices.IndexFunc(b.markers, func(m cachedMarker) bool { return m.user == user && m.room == room })
}

func (t *markerTable) get(room, user engine.ID) (id engine.ID, ok bool) {
	b, at := t.lock(room, user)
	defer b.mu.Unlock()
	if at < 0 {
		return id, false
	}
	return b.markers[at].id, true
}

// put adds a marker that was current at a number of writes.
func (t *markerTable) put(m cachedMarker, writes uint64) {
	b, at := t.lock(m.room, m.user)
	defer b.mu.Unlock()
	switch {
	case t.writes.Load() != writes:
	case at >= 0:
		b.markers[at] = m
	case len(b.markers) < markersPerBucket:
		b.markers = append(b.markers, m)
	default:
		b.markers[rand.N(markersPerBucket)] = m
	}
}

// committed takes the markers that a batch has moved, in order.
func (t *markerTable) committed(moved []cachedMarker) {
	if len(moved) == 0 {
		return
	}
	writes := t.writes.Add(1)
	for _, m := range moved {
		t.put(m, writes)
	}
}

func (t *markerTable) clear() {
	t.writes.Add(1)
	for i := range t.buckets {
		b := &t.buckets[i]
		b.mu.Lock()
		b.markers = b.markers[:0]
		b.mu.Unlock()
	}
}

// markersAhead is how many of a user's markers one read adds. Lists of rooms ask for them in this order.
const markersAhead = 12

// Marker implements engine.Store. It is cached, because every post to a direct room needs it.
func (s *Store) Marker(room, user engine.ID) (marker engine.ID, err error) {
	c := s.cache
	bypass := c.pending.Load() != nil && c.bypasses([]engine.Mark{s.Mark(engine.About(engine.AboutMarker, room, user))})
	if id, ok := c.markers.get(room, user); ok && !bypass {
		c.hits.Add(1)
		return id, nil
	}
	c.misses.Add(1)
	writes := c.markers.writes.Load()
	it, err := s.iter(appendIDs(nil, kindMarker, user))
	if err != nil {
		return marker, err
	}
	for ok, n := it.SeekGE(idKey(kindMarker, user, room)), 1; ok; ok, n = n < markersAhead && it.Next(), n+1 {
		id, malformed := parseID(it.Value())
		if of := lastID(it.Key()); of == room {
			marker, err = id, malformed
		} else if _, known := c.markers.get(of, user); known || malformed != nil {
			break
		} else {
			c.markers.put(cachedMarker{of, user, id}, writes)
		}
	}
	if err = done(it, err); err == nil {
		c.markers.put(cachedMarker{room, user, marker}, writes)
	}
	return marker, err
}
