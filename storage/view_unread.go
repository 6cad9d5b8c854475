package storage

import (
	"bytes"
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/text/eventline"
)

// unreadSteps is the number of messages that a count looks at. The user's own messages, deleted and
// imported ones, event lines and those of blocked users do not count, so the scan could be long. Past this
// limit it stops or, after any but the user's own, adds the newest page.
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
	t.effects.Entered, t.markers = v == nil, append(t.markers, cachedMarker{e.Room, e.User, p.Message})
	t.invalidate(engine.About(engine.AboutMarker, e.Room, e.User))
	return t.set(k, slices.Clone(p.Message[:]))
}

// Unread implements engine.Store. For a marker before the room's tail, the answer is cached until the room's
// messages, the marker or the user's blocks change.
func (s *Store) Unread(room, user engine.ID) (engine.Unread, error) {
	marker, err1 := s.Marker(room, user)
	last, err2 := s.Last(room)
	if err := errors.Join(err1, err2); err != nil || last.Compare(marker) <= 0 { // most rooms are read, and need no entry
		return engine.Unread{LastRead: marker, Through: last}, err
	}
	t, err := s.tail(room, marker)
	if err != nil {
		return engine.Unread{}, err
	}
	if t.covers(marker) {
		blocked, err := s.blocks(user)
		return t.unread(user, marker, blocked), err
	}
	mine := engine.About(engine.AboutMarker, room, user)
	return cachedFor(s, mine, mine, room, user, func() (engine.Unread, error) { return s.UnreadAfter(room, user, engine.ID{}) })
}

// InvalidateMarker makes cached answers about a user's marker stale. The engine calls it for
// markers that it has not stored yet.
func (s *Store) InvalidateMarker(room, user engine.ID) {
	about := engine.About(engine.AboutMarker, room, user)
	s.cache.invalidate(s.cache.shard(&about))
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
	blocked, err := s.blocks(user)
	if err != nil {
		return u, err
	}
	if u.Messages, err = s.countMessages(room, user, blocked, u.LastRead, u.Through); err != nil {
		return u, err
	}
	var asides int
	u.Mentions, asides, err = s.countMentions(room, user, blocked, u.LastRead, u.Through)
	if u.Messages = min(u.Messages+asides, engine.UnreadLimit); len(blocked) > 0 {
		u.Messages = max(u.Messages, u.Mentions) // amid a flood only mentions are found
	}
	return u, err
}

// countMessages counts the messages of other users that the room's timeline shows.
func (s *Store) countMessages(room, user engine.ID, blocked blockSet, marker, through engine.ID) (n int, err error) {
	it, err := s.messages(room)
	if err != nil {
		return 0, err
	}
	asides := &asideSkipper{s: s, room: room, messages: it}
	ok := it.SeekPrefixGE(messageKey(room, marker, subLast+1))
	deletions, lines := false, false
	step := func() bool {
		k := it.Key()
		deletions = deletions || k[len(k)-2] == subDeleted || messageID(k).Origin().Imported()
		ok = it.Next()
		return ok
	}
	for steps := 0; ok && err == nil && n < engine.UnreadLimit && messageID(it.Key()).Compare(through) <= 0; steps++ {
		id := messageID(it.Key())
		if steps == unreadSteps {
			var newest int
			if deletions || lines || len(blocked) > 0 {
				newest, err = s.countNewest(room, user, blocked, id, through)
			}
			n = min(n+newest, engine.UnreadLimit)
			break
		}
		var counts, aside, quiet bool
		if counts, aside, quiet, err = countable(it, user, blocked, step); aside {
			ok = asides.skip(id, false)
		} else if quiet {
			lines = true
		} else if counts {
			n++
		}
	}
	return n, done(it, asides.close(err))
}

// countNewest is countMessages for the newest page, from a message on. Without it, a purge of many unread
// messages would hide those that follow.
func (s *Store) countNewest(room, user engine.ID, blocked blockSet, from, through engine.ID) (n int, err error) {
	page, err := s.newestMessages(room, engine.UnreadLimit)
	for _, m := range page.Items {
		if m.Event != "" && !slices.Contains(m.Mentions, user) {
			continue
		}
		if !m.Deleted && m.User != user && !blocked.has(m.User) && !m.ID.Origin().Imported() && m.ID.Compare(from) >= 0 && m.ID.Compare(through) <= 0 {
			n++
		}
	}
	return n, ignoreNotFound(err)
}

// countable steps over the keys of one message. It reports whether that is live and by another user
// who is not blocked, whether it is a visible aside, and whether it is an event line about others.
func countable(it *iterator, user engine.ID, blocked blockSet, step func() bool) (counts, aside, quiet bool, err error) {
	id := messageID(it.Key())
	for ok := true; ok && messageID(it.Key()) == id; ok = step() {
		switch k := it.Key(); k[len(k)-2] {
		case subPost:
			v, err := it.ValueAndErr()
			if err != nil {
				return false, false, false, err
			}
			_, author, data, err := parsePost(v)
			if err != nil {
				return false, false, false, err
			}
			counts, aside = author != user && !blocked.has(author) && !id.Origin().Imported(), asideOf(data) != nil
			quiet = isQuiet(data, user)
		case subDeleted:
			counts = false
		case subHidden:
			counts, aside = false, false
		}
	}
	return counts, aside, quiet, it.Error()
}

// isQuiet reports whether a post is an event line that does not mention a user. Most need no decoding for that.
func isQuiet(post []byte, user engine.ID) bool {
	if !bytes.Contains(post, []byte(eventline.DataPrefix)) {
		return false
	}
	p := new(engine.Posted)
	return decodeRecord(post, p) == nil && eventline.Of(p.Body, p.Data) != "" && !slices.Contains(p.Mentions, user)
}

// threadOnlyField is ThreadOnly in the payload of a post: its key, and true.
var threadOnlyField = []byte{9, 0xF5}

// asideOf decodes a post if it is an aside, and otherwise returns nil. Most need no decoding for that.
func asideOf(post []byte) *engine.Posted {
	if !bytes.Contains(post, threadOnlyField) && !bytes.Contains(post, []byte(engine.AsideData)) {
		return nil
	}
	p := new(engine.Posted)
	if decodeRecord(post, p) != nil || !p.Aside() {
		return nil
	}
	return p
}

// countMentions counts the messages after the marker that mention the user or the whole room, and the
// asides among them. A message that does both counts once, and one with ThreadOnly not at all. It begins
// with the newest, because any number of imported ones may come before them.
func (s *Store) countMentions(room, user engine.ID, blocked blockSet, marker, through engine.ID) (all, asides int, err error) {
	isAside := map[engine.ID]bool{}
	targets := []engine.ID{user, {}}
	if everyone, err := s.mentionsEveryone(room); err == nil && !everyone {
		targets = targets[:1]
	}
	for _, target := range targets {
		steps, found := 0, 0
		var readErr error
		err := s.eachMention(mentionRange{target, room, marker, nextID(through)}, blocked, func(id, author engine.ID) bool {
			if steps++; author != user && !id.Origin().Imported() {
				var aside *engine.Posted
				if aside, readErr = s.asideAt(room, id); aside == nil || !aside.ThreadOnly {
					isAside[id] = aside != nil
					found++
				}
			}
			return readErr == nil && steps < unreadSteps && found < engine.UnreadLimit
		})
		if err = errors.Join(err, readErr); err != nil {
			return 0, 0, err
		}
	}
	for _, aside := range isAside {
		if aside {
			asides++
		}
	}
	return min(len(isAside), engine.UnreadLimit), asides, nil
}

// asideAt is asideOf for a stored message.
func (s *Store) asideAt(room, id engine.ID) (*engine.Posted, error) {
	if !s.threadRooms.has(room, hasAsides) {
		return nil, nil
	}
	v, err := s.get(messageKey(room, id, subPost))
	if err != nil {
		return nil, err
	}
	_, _, data, err := parsePost(v)
	return asideOf(data), err
}
