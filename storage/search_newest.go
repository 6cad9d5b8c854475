package storage

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/search"
)

// An index that is built anew, as after an upgrade or a restore, reads the log from its beginning. People mostly
// search for recent messages. So until the index has caught up, one more tail has the newest events. It is never
// written, and may have gaps: a search says meanwhile that its results are incomplete.
//
// Rejected: writing segments from the newest to the oldest. One position would no longer say what the index has,
// and the check, erasures and MessagesBy rely on that.

const (
	newestEvents = 8192 // that the newest tail begins with, if they fit half of it
	newestStep   = 128  // events of one origin that are read together
)

// beginNewest starts the newest tail, or replaces a full one. It reads the logs backwards, in turn.
func (x *indexer) beginNewest(target engine.Position) error {
	unread := map[engine.Origin]uint64{} // the last event of each log that is still to be read
	for origin, last := range target.Beyond(x.position).All() {
		if !origin.Imported() {
			unread[origin] = last
		}
	}
	tail := search.NewTail()
	for events := 0; len(unread) > 0 && events < newestEvents && tail.Size() < x.limit/2; {
		for origin, last := range unread {
			indexed := x.position.Seq(origin)
			after := last - min(newestStep, last-indexed)
			if _, err := x.read(tail, x.limit*3/4, origin, after, last); err != nil {
				return err
			}
			events += newestStep
			unread[origin] = after
			if after == indexed {
				delete(unread, origin)
			}
		}
	}
	x.newestAt = target
	x.newest.Store(tail)
	return nil
}

// extendNewest adds the events up to a position to the newest tail, or drops it once the index has all of them.
func (x *indexer) extendNewest(target engine.Position) error {
	tail := x.newest.Load()
	if tail == nil {
		return nil
	}
	if x.position.Covers(x.newestAt) {
		x.newest.Store(nil)
		return nil
	}
	if target.Behind(x.position) <= indexFar { // searches wait for the rest
		return nil
	}
	if tail.Size() >= x.limit {
		return x.beginNewest(target)
	}
	for origin, last := range target.Beyond(x.newestAt).All() {
		if origin.Imported() {
			continue
		}
		if _, err := x.read(tail, x.limit, origin, x.newestAt.Seq(origin), last); err != nil {
			return err
		}
	}
	x.newestAt = target
	return nil
}
