package storage

import (
	"bytes"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// unreadSteps is the number of messages that a count looks at. The user's own messages do not
// count, so the scan could be long. Past this limit the answer is the count so far.
const unreadSteps = 4 * engine.UnreadLimit

func (t *Tx) read(e *engine.Event, p *engine.Read) error {
	k := idKey(kindMarker, e.User, e.Room)
	v, err := t.get(k)
	if err != nil {
		return err
	}
	if v != nil {
		old, err := parseID(v)
		if err != nil || p.Message.Compare(old) <= 0 {
			return err
		}
	}
	t.effects.Entered = v == nil
	t.invalidate(engine.About(engine.AboutMarker, e.Room, e.User))
	return t.set(k, slices.Clone(p.Message[:]))
}

// Unread implements engine.Pages. The answer is cached until the room's messages or the marker
// change.
func (s *Store) Unread(room, user engine.ID) (engine.Unread, error) {
	mine := engine.About(engine.AboutMarker, room, user)
	content := engine.About(engine.AboutContent, room, engine.ID{})
	return cached(s.cache, mine, mine, content, 0, func() (engine.Unread, error) { return s.UnreadAfter(room, user, engine.ID{}) })
}

// InvalidateMarker makes cached answers about a user's marker stale. The engine calls it for
// markers that it has not stored yet.
func (s *Store) InvalidateMarker(room, user engine.ID) {
	about := engine.About(engine.AboutMarker, room, user)
	s.cache.invalidate(s.cache.shard(&about))
}

// Marker implements engine.Pages.
func (s *Store) Marker(room, user engine.ID) (engine.ID, error) {
	v, err := s.get(idKey(kindMarker, user, room))
	if err != nil || v == nil {
		return engine.ID{}, err
	}
	return parseID(v)
}

// UnreadAfter is Unread as if the user had read up to a message. It is not cached.
func (s *Store) UnreadAfter(room, user, marker engine.ID) (u engine.Unread, err error) {
	if u.LastRead, err = s.Marker(room, user); err != nil {
		return u, err
	}
	if marker.Compare(u.LastRead) > 0 {
		u.LastRead = marker
	}
	if u.Through, err = s.Last(room); err != nil || u.Through.Compare(u.LastRead) <= 0 {
		return u, err
	}
	if u.Messages, err = s.countMessages(room, user, u.LastRead, u.Through); err != nil {
		return u, err
	}
	u.Mentions, err = s.countMentions(room, user, u.LastRead, u.Through)
	return u, err
}

func (s *Store) countMessages(room, user, marker, through engine.ID) (n int, err error) {
	it, err := s.messages(room)
	if err != nil {
		return 0, err
	}
	ok := it.SeekPrefixGE(messageKey(room, marker, subLast+1))
	for steps := 0; ok && err == nil && n < engine.UnreadLimit && steps < unreadSteps && messageID(it.Key()).Compare(through) <= 0; steps++ {
		var counts bool
		if counts, err = countable(it, user, func() bool { ok = it.Next(); return ok }); counts {
			n++
		}
	}
	return n, done(it, err)
}

// countable steps over the keys of one message, and reports whether it is visible, by another
// user, and not a reply that only its thread shows.
func countable(it *iterator, user engine.ID, step func() bool) (bool, error) {
	posted, gone := false, false
	id := messageID(it.Key())
	for ok := true; ok && messageID(it.Key()) == id; ok = step() {
		switch k := it.Key(); k[len(k)-2] {
		case subPost:
			v, err := it.ValueAndErr()
			if err != nil {
				return false, err
			}
			_, author, data, err := parsePost(v)
			if err != nil {
				return false, err
			}
			posted, gone = true, author == user || isAside(data, user)
		case subDeleted, subHidden:
			gone = true
		}
	}
	return posted && !gone, it.Error()
}

// isAside reports whether a post is a reply that only its thread shows, and that does not mention
// the user. Most posts have no data, and need no decoding for this.
func isAside(post []byte, user engine.ID) bool {
	if !bytes.Contains(post, []byte(engine.AsideData)) {
		return false
	}
	var p engine.Posted
	return decodeRecord(post, &p) == nil && p.Aside() && !p.Everyone && !slices.Contains(p.Mentions, user)
}

// countMentions counts the messages after the marker that mention the user or the whole room. A
// message that does both counts once.
func (s *Store) countMentions(room, user, marker, through engine.ID) (int, error) {
	named, err := s.mentions(room, user, user, marker)
	if err != nil {
		return 0, err
	}
	all, err := s.mentions(room, engine.ID{}, user, marker)
	if err != nil {
		return 0, err
	}
	ids := slices.DeleteFunc(append(named, all...), func(id engine.ID) bool { return id.Compare(through) > 0 })
	slices.SortFunc(ids, engine.ID.Compare)
	return min(len(slices.Compact(ids)), engine.UnreadLimit), nil
}

// mentions returns at most UnreadLimit mentions of target that others than the reader have made.
func (s *Store) mentions(room, target, reader, marker engine.ID) (ids []engine.ID, err error) {
	steps := 0
	err = s.listAfter(appendIDs(nil, kindMention, target, room), idKey(kindMention, target, room, marker),
		func(k key, v []byte) (bool, error) {
			author, err := parseID(v)
			if author != reader {
				ids = append(ids, k.ids[2])
			}
			steps++
			return steps < unreadSteps && len(ids) < engine.UnreadLimit, err
		})
	return ids, err
}
