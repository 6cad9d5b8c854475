package storage

import (
	"cmp"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// candidate is a message to read, or several of different nodes.
type candidate struct {
	room  engine.ID
	stamp engine.Stamp

	messages []engine.Message // as everybody sees them; they are the cache's
	amended  engine.Mark
	content  engine.Mark
}

// readFound reads the messages of candidates. They are cached: each letter that somebody adds to a
// word finds many of the same messages again. As with all answers, the marks are older than what is
// read.
func (s *Store) readFound(list []candidate) error {
	var missing []*candidate
	for i := range list {
		c := &list[i]
		about := c.about()
		if e, ok := s.cache.get(about[:]); ok && s.cache.fresh(e.deps[:]) {
			if c.messages, ok = e.value.([]engine.Message); ok {
				s.cache.hits.Add(1)
				continue
			}
		}
		s.cache.misses.Add(1)
		amended, content := engine.About(engine.AboutAmended, c.room, engine.ID{}), engine.About(engine.AboutContent, c.room, engine.ID{})
		c.amended, c.content, missing = s.cache.mark(&amended), s.cache.mark(&content), append(missing, c)
	}
	if len(missing) == 0 {
		return nil
	}
	it, err := s.iter([]byte{kindMessage})
	if err != nil {
		return err
	}
	// The disk has them in this order.
	slices.SortFunc(missing, func(a, b *candidate) int { return cmp.Or(a.room.Compare(b.room), cmp.Compare(a.stamp, b.stamp)) })
	for _, c := range missing {
		if err := s.readCandidate(it, c); err != nil {
			return done(it, err)
		}
	}
	return done(it, nil)
}

// about names the cache entry.
func (c *candidate) about() engine.Subject {
	return engine.About(engine.AboutAmended, c.room, engine.MakeID(c.stamp, 0))
}

func (s *Store) readCandidate(it *iterator, c *candidate) error {
	ok := it.SeekPrefixGE(messageKey(c.room, engine.MakeID(c.stamp, 0), subPost))
	cost := entryCost
	for ok && messageID(it.Key()).Stamp() == c.stamp {
		m, err := readParts(it, c.room, messageID(it.Key()), func() bool { ok = it.Next(); return ok })
		if err != nil {
			return err
		}
		if m.visible() {
			shown := m.show()
			c.messages = append(c.messages, shown)
			cost += entryCost + len(shown.Body) + idSize*shown.MentionCount
		}
	}
	if err := it.Error(); err != nil {
		return err
	}
	e := &entry{deps: [2]engine.Mark{c.amended, c.amended}, value: c.messages}
	if !ok { // at the room's end, where another node's message of the same stamp may follow
		e.deps = [2]engine.Mark{c.content, c.content}
	}
	about := c.about()
	s.cache.entries.Set(about[:], e, int64(cost))
	return nil
}

// showFound returns a copy of a message that belongs to the reader of a page.
func (s *Store) showFound(m *engine.Message, reader engine.ID) (engine.Message, error) {
	out := *m
	out.Reactions, out.Files = slices.Clone(m.Reactions), slices.Clone(m.Files)
	out.Mentions, out.Data = slices.Clone(m.Mentions), slices.Clone(m.Data)
	if err := s.withChangedData(s, &out); err != nil {
		return out, err
	}
	if err := s.withSubjects(&out); err != nil {
		return out, err
	}
	return out, setMine(s, &out, reader)
}
