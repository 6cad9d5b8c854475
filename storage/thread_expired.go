package storage

import "github.com/klatch-chat/klatch/engine"

// A collapsed timeline leads to asides only through their root. So it lists a root that has expired
// before its live replies, as a deleted message without an author. Nothing is stored for that: the thread
// index has those roots, and all of them are older than the room's first message.

// withExpiredRoots is a collapsed timeline that begins with those placeholders.
type withExpiredRoots struct {
	*timeline
	s     *Store
	after engine.ID // the timeline is limited to later messages
}

func (t withExpiredRoots) older(before engine.ID, n int) ([]*message, error) {
	list, err := t.timeline.older(before, n)
	if _, full := cut(list, n-1); err != nil || full {
		return list, err
	}
	roots, err := t.roots(t.after, before, true, n-len(list))
	return append(list, roots...), err
}

func (t withExpiredRoots) newer(from engine.ID, inclusive bool, n int) ([]*message, error) {
	after := from
	if inclusive {
		after = previousID(from)
	}
	roots, err := t.roots(after, engine.ID{}, false, n)
	if err != nil {
		return nil, err
	}
	list, err := t.timeline.newer(from, inclusive, n-len(roots))
	return append(roots, list...), err
}

// roots returns at most n placeholders between two IDs. A zero before is the end.
func (t withExpiredRoots) roots(after, before engine.ID, backwards bool, n int) (list []*message, err error) {
	if t.s.Format() == formatVersion || !t.s.threadRooms.has(t.room, hasReplies) {
		return nil, nil
	}
	at := instant{t.it}
	expired, err := parseExpiry(at.get(idKey(kindExpiry, t.room)))
	if before = minID(before, expired); err != nil || expired.IsZero() || after.Compare(before) >= 0 {
		return nil, err
	}
	it, err := at.iter(threadPrefix(threadCount, t.room))
	if err != nil {
		return nil, err
	}
	ok, step := false, it.Next
	if backwards {
		ok, step = it.SeekLT(threadKey(threadCount, t.room, before)), it.Prev
	} else {
		ok = it.SeekGE(append(threadKey(threadCount, t.room, after), noSuffix))
	}
	for ; ok && len(list) < n && err == nil; ok = step() {
		root, replies := lastID(it.Key()), 0
		if root.Compare(after) <= 0 || root.Compare(before) >= 0 {
			break
		}
		if replies, err = parseCount(it.Value()); replies > 0 {
			list = append(list, &message{room: t.room, id: root, posted: new(engine.Posted), deleted: root})
		}
	}
	return list, done(it, err)
}
