package storage

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/text/eventline"
)

// aboutTail names the cache entry of a roomTail. Its tag is AboutContent.
const aboutTail engine.SubjectKind = 't'

// tailMessages bounds a roomTail. It is below engine.UnreadLimit, so counts from a tail need no limit.
const tailMessages = 50

// roomTail has what unread counts need of a room's newest messages. All members share it, where a count
// for each would need a scan and a cache entry of its own. It reaches back to the oldest marker that has
// been asked for, and is immutable.
type roomTail struct {
	after, last engine.ID     // it covers the messages after the first, through the second
	full        bool          // it cannot reach further back
	messages    []tailMessage // those that may count, newest first
}

type tailMessage struct {
	id, author engine.ID
	targets    []engine.ID
	quiet      bool // it counts only for its targets
}

// tail returns a tail that reaches back to the marker, or is full.
func (s *Store) tail(room, marker engine.ID) (*roomTail, error) {
	key := engine.About(aboutTail, room, engine.ID{})
	if e, ok := s.cache.find(&key); ok {
		if t, ok := e.value.(*roomTail); ok && (t.full || t.after.Compare(marker) <= 0) {
			s.cache.hits.Add(1)
			return t, nil
		}
	}
	s.cache.misses.Add(1)
	mark := s.Mark(engine.About(engine.AboutContent, room, engine.ID{}))
	t, err := s.readTail(room, marker)
	if err == nil {
		s.cache.set(&entry{key: key, deps: [2]engine.Mark{mark, mark}, value: t}, entryCost+t.cost())
	}
	return t, err
}

func (s *Store) readTail(room, marker engine.ID) (*roomTail, error) {
	lines, err := s.timelineAfter(room, marker, false)
	if err != nil {
		return nil, err
	}
	t, it := &roomTail{after: marker}, lines.it
	var fill pageFill
	for ok, n := it.Last(), 0; ok; n++ {
		id := messageID(it.Key())
		if t.full = n == tailMessages || fill.over(); t.full {
			t.after = id
			break
		}
		m, err := readParts(it, room, id, func() bool { ok = it.Prev(); return ok })
		if err != nil {
			return nil, lines.close(err)
		}
		if m.visible() {
			fill.add(m)
			t.add(m)
		}
	}
	return t, lines.close(nil)
}

func (t *roomTail) add(m *message) {
	if t.last.IsZero() {
		t.last = m.id
	}
	aside := m.posted.Aside()
	if m.deleted.IsZero() && !m.id.Origin().Imported() && (!aside || !m.posted.ThreadOnly) {
		t.messages = append(t.messages, tailMessage{m.id, m.author, m.targets(), aside || eventline.Of(m.posted.Body, m.posted.Data) != ""})
	}
}

func (t *roomTail) cost() int64 {
	const messageBytes = 64
	bytes := cap(t.messages) * messageBytes
	for _, m := range t.messages {
		bytes += cap(m.targets) * idSize
	}
	return int64(bytes)
}

// covers reports whether the tail has all messages after a marker, and at least one.
func (t *roomTail) covers(marker engine.ID) bool {
	return t.after.Compare(marker) <= 0 && marker.Compare(t.last) < 0
}

// unread returns what Store.UnreadAfter would, for a marker that the tail covers.
func (t *roomTail) unread(user, marker engine.ID, blocked blockSet) engine.Unread {
	u := engine.Unread{LastRead: marker, Through: t.last}
	for _, m := range t.messages {
		switch {
		case m.id.Compare(marker) <= 0:
			return u
		case m.author == user || blocked.has(m.author):
		case engine.HasID(m.targets, user) || engine.HasID(m.targets, engine.ID{}):
			u.Messages++
			u.Mentions++
		case !m.quiet:
			u.Messages++
		}
	}
	return u
}
