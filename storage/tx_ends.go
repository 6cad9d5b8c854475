package storage

import "github.com/klatch-chat/klatch/engine"

// roomEnds holds the newest post, hidden or not, of each room with recent posts. It belongs to the
// committer, and is bounded: when the young half is full, the old half is dropped.
//
// Its entries are exact. An entry begins with a post that is later than every event of the node
// (atEnd), and is therefore the newest of its room. Each later post either replaces it, or is older
// and changes nothing. Entries change only when a batch has been committed. After opening the store
// or installing a snapshot there are none.
type roomEnds struct{ young, old map[engine.ID]engine.ID }

const roomEndsHalf = 4096 // rooms

func newRoomEnds() *roomEnds { return &roomEnds{young: map[engine.ID]engine.ID{}} }

func (r *roomEnds) last(room engine.ID) (engine.ID, bool) {
	if id, ok := r.young[room]; ok {
		return id, true
	}
	id, ok := r.old[room]
	return id, ok
}

func (r *roomEnds) set(room, id engine.ID) {
	if _, ok := r.young[room]; !ok && len(r.young) >= roomEndsHalf {
		r.old, r.young = r.young, make(map[engine.ID]engine.ID, roomEndsHalf)
	}
	r.young[room] = id
}

// atEnd reports whether a post certainly sorts after all messages of its room, without reading the
// disk.
//
// The stamps of an origin rise. So a stamp above the last one of every origin is above all that the
// node has, which is true for nearly all posts of the node itself. A post from a peer may have an
// older stamp, and is compared with the room's newest post if that is known. All other posts count
// as late. If that is wrong, a reader reads one page again.
func (t *Tx) atEnd(e *engine.Event) bool {
	id := e.ID()
	if e.Stamp <= t.newest {
		last, ok := t.ends[e.Room]
		if !ok {
			last, ok = t.base.ends.last(e.Room)
		}
		if !ok || id.Compare(last) <= 0 {
			return false
		}
	}
	t.ends[e.Room] = id
	return true
}
