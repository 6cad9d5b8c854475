package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// targets returns the users whom the message mentions in its present form, sorted and without
// duplicates. The zero ID stands for the whole room. Authors cannot mention themselves.
func (m *message) targets() []engine.ID {
	if !m.visible() || !m.deleted.IsZero() {
		return nil
	}
	users, everyone := m.posted.Mentions, m.posted.Everyone
	if m.edited != nil {
		users, everyone = m.edited.Mentions, m.edited.Everyone
	}
	if len(users) == 0 && !everyone {
		return nil
	}
	var out []engine.ID
	for _, u := range users {
		if !u.IsZero() && u != m.author {
			out = append(out, u)
		}
	}
	if everyone {
		out = append(out, engine.ID{})
	}
	slices.SortFunc(out, engine.ID.Compare)
	return slices.Compact(out)
}

// setTargets changes the index of mentions from one sorted list of users to another.
func (t *Tx) setTargets(m *message, before, after []engine.ID) {
	for _, u := range before {
		if !engine.HasID(after, u) {
			t.note(t.del(idKey(kindMention, u, m.room, m.id)))
			t.note(t.del(threadKey(threadMention, u, m.room, m.author, m.id)))
			t.note(t.del(orderedKey(u, m.id, entryMention)))
		}
	}
	for _, u := range after {
		if !engine.HasID(before, u) {
			t.note(t.set(idKey(kindMention, u, m.room, m.id), slices.Clone(m.author[:])))
			t.note(t.set(threadKey(threadMention, u, m.room, m.author, m.id), []byte{}))
			t.indexMention(u, m.room, m.id, m.author)
		}
	}
}

// indexMention adds a mention to the index by author.
func (r *viewRepair) indexMention(k key, v []byte) error {
	author, err := parseID(v)
	if err != nil {
		return err
	}
	r.t.indexMention(k.ids[0], k.ids[1], k.ids[2], author)
	return r.t.set(threadKey(threadMention, k.ids[0], k.ids[1], author, k.ids[2]), []byte{})
}

// mentionRange selects the mentions of a user, or of the whole room, between two IDs and without them.
type mentionRange struct{ target, room, after, before engine.ID }

// maxSkippedMentions is how many mentions by blocked users a scan steps over before it reads by author.
const maxSkippedMentions = 200

// MentionsExcept implements engine.Store. Its cost does not grow with the number of mentions by those authors.
func (s *Store) MentionsExcept(authors []engine.ID, target, room, before engine.ID, yield func(message, author engine.ID) bool) error {
	if target.IsZero() {
		if mentioned, err := s.mentionsEveryone(room); err != nil || !mentioned {
			return err
		}
	}
	return s.eachMention(mentionRange{target: target, room: room, before: before}, authors, yield)
}

// aboutEveryone names the cache entry of mentionsEveryone. Its tag is AboutContent.
const aboutEveryone engine.SubjectKind = 'e'

// mentionsEveryone reports whether any message mentions the whole room. Each member's activity asks.
func (s *Store) mentionsEveryone(room engine.ID) (bool, error) {
	if s.activityIndexed.Load() && !s.threadRooms.has(room, hasEveryone) {
		return false, nil
	}
	tag := engine.About(engine.AboutContent, room, engine.ID{})
	return cached(s.cache, engine.About(aboutEveryone, room, engine.ID{}), tag, tag, 0, func() (bool, error) {
		it, err := s.iter(appendIDs(nil, kindMention, engine.ID{}, room))
		if err != nil {
			return false, err
		}
		return it.First(), done(it, nil)
	})
}

// eachMention yields the mentions by users who are not blocked, newest first, until yield returns false.
func (s *Store) eachMention(r mentionRange, blocked blockSet, yield func(message, author engine.ID) bool) error {
	it, err := s.iter(appendIDs(nil, kindMention, r.target, r.room))
	if err != nil {
		return err
	}
	skipped := 0
	for ok := it.SeekLT(idKey(kindMention, r.target, r.room, r.before)); ok; ok = it.Prev() {
		id := lastID(it.Key())
		author, err := parseID(it.Value())
		switch {
		case err != nil || id.Compare(r.after) <= 0:
			return done(it, err)
		case !blocked.has(author):
			if !yield(id, author) {
				return done(it, nil)
			}
		case skipped == maxSkippedMentions:
			r.before = id
			return done(it, s.eachMentionByAuthor(r, blocked, yield))
		default:
			skipped++
		}
	}
	return done(it, nil)
}

// eachMentionByAuthor is eachMention as a merge of each author's mentions. It costs two seeks for each
// author, and one for each result.
func (s *Store) eachMentionByAuthor(r mentionRange, blocked blockSet, yield func(message, author engine.ID) bool) error {
	it, err := s.iter(threadPrefix(threadMention, r.target, r.room))
	if err != nil {
		return err
	}
	key := func(author, message engine.ID) []byte {
		return threadKey(threadMention, r.target, r.room, author, message)
	}
	authorAt := func() engine.ID { k := it.Key(); return engine.ID(k[len(k)-1-2*idSize:]) }
	var heads []idPair // each author's next message, and the author; oldest first
	advance := func(author, before engine.ID) {
		if !it.SeekLT(key(author, before)) || authorAt() != author || lastID(it.Key()).Compare(r.after) <= 0 {
			return
		}
		id := lastID(it.Key())
		i, _ := slices.BinarySearchFunc(heads, id, func(h idPair, id engine.ID) int { return h.a.Compare(id) })
		heads = slices.Insert(heads, i, idPair{id, author})
	}
	for ok := it.First(); ok; {
		author := authorAt()
		if !blocked.has(author) {
			advance(author, r.before)
		}
		ok = it.Error() == nil && it.SeekGE(append(key(author, lastPossibleID), noSuffix))
	}
	for len(heads) > 0 && it.Error() == nil {
		newest := heads[len(heads)-1]
		if heads = heads[:len(heads)-1]; !yield(newest.a, newest.b) {
			break
		}
		advance(newest.b, newest.a)
	}
	return done(it, nil)
}

func nextID(id engine.ID) engine.ID {
	for i := idSize - 1; i >= 0; i-- {
		if id[i]++; id[i] != 0 {
			break
		}
	}
	return id
}
