package storage

import (
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/klatch-chat/klatch/engine"
)

// markerTable caches read markers, of which a company has one for each member of each room. In Ristretto
// they would take five times the memory, push out the pages of history, and slow down the garbage collector.
type markerTable []struct {
	mu      sync.Mutex
	markers []cachedMarker
}

type cachedMarker struct {
	room, user, id engine.ID
	version        uint64 // of its tag
}

const markersPerBucket = 8

// newMarkerTable returns a table that adds at most a third to a cache of this size.
func newMarkerTable(cacheBytes int64) markerTable {
	const bucketBytes = 32 + markersPerBucket*(3*idSize+8)
	return make(markerTable, min(groupShards, max(1, cacheBytes/3/bucketBytes)))
}

func (c *cache) marker(room, user engine.ID, load func() (engine.ID, error)) (id engine.ID, err error) {
	tag := engine.About(engine.AboutMarker, room, user)
	mark := c.mark(&tag)
	b := &c.markers[int(mark.Place)%len(c.markers)]
	same := func(m cachedMarker) bool { return m.user == user && m.room == room }

	b.mu.Lock()
	at := slices.IndexFunc(b.markers, same)
	hit := at >= 0 && b.markers[at].version == mark.Number && !c.bypasses([]engine.Mark{mark})
	if hit {
		id = b.markers[at].id
	}
	b.mu.Unlock()
	if hit {
		c.hits.Add(1)
		return id, nil
	}

	c.misses.Add(1)
	if id, err = load(); err != nil {
		return id, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch m, at := (cachedMarker{room, user, id, mark.Number}), slices.IndexFunc(b.markers, same); {
	case at >= 0:
		b.markers[at] = m
	case len(b.markers) < markersPerBucket:
		b.markers = append(b.markers, m)
	default:
		b.markers[rand.N(markersPerBucket)] = m
	}
	return id, nil
}
