package storage

import "github.com/klatch-chat/klatch/engine"

// txMaps are the maps that every batch needs. Most batches of the committer have one or two events, so making
// these would be much of their allocations. It passes them from one batch to the next.
type txMaps struct {
	overlay     map[string][]byte
	posts       map[engine.ID]*engine.Event // appended posts, whose bytes are only in the batch
	marks       map[engine.Origin]mark
	ends        map[engine.ID]engine.ID              // the newest post of each room, for roomEnds
	signIns     map[engine.ID]map[engine.ID]struct{} // tokens of each user that the batch has written
	invalidated map[uint32]struct{}                  // shards of the cache to make stale
}

// maxReusedMap is the most entries of a map that is reused. Clearing and iterating cost as much as its largest size.
const maxReusedMap = 32

func newTxMaps() txMaps { return new(Tx).takeMaps() }

// takeMaps returns empty maps for the next batch. The batch has none afterwards.
func (t *Tx) takeMaps() txMaps {
	if t.bypassesCache() { // readers may still have the announcement
		t.invalidated = nil
	}
	taken := txMaps{
		overlay:     reusedMap(t.overlay),
		posts:       reusedMap(t.posts),
		marks:       reusedMap(t.marks),
		ends:        reusedMap(t.ends),
		signIns:     reusedMap(t.signIns),
		invalidated: reusedMap(t.invalidated),
	}
	t.txMaps = txMaps{}
	return taken
}

func reusedMap[K comparable, V any](m map[K]V) map[K]V {
	if m == nil || len(m) > maxReusedMap {
		return map[K]V{}
	}
	clear(m)
	return m
}
