package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Blocks are registers like those of bans: the latest event about a user and what they block wins.
// They change no other view. Reads leave out what the reader blocks, and have the reader's AboutUser
// as a tag.

// blockSet is what a user blocks, in order. It is shared, so never change it.
type blockSet []engine.ID

func (b blockSet) has(id engine.ID) bool {
	_, found := slices.BinarySearchFunc(b, id, engine.ID.Compare)
	return found
}

// aboutBlocks names the cache entry of a blockSet.
const aboutBlocks engine.SubjectKind = 'B'

func blocksTag(user engine.ID) engine.Subject {
	return engine.About(engine.AboutUser, user, engine.ID{})
}

func (t *Tx) block(e *engine.Event, p *engine.Blocked) error {
	t.invalidate(blocksTag(e.User))
	return t.ban(idKey(kindBlock, e.User, p.Target), banRecord{Version: e.ID(), Lifted: p.Lifted})
}

func (s *Store) blocks(user engine.ID) (blockSet, error) {
	tag := blocksTag(user)
	return cached(s.cache, engine.About(aboutBlocks, user, engine.ID{}), tag, tag, 0, func() (targets blockSet, err error) {
		err = s.scan(appendIDs(nil, kindBlock, user), func(k key, v []byte) error {
			var r banRecord
			err := decodeRecord(v, &r)
			if err == nil && !r.Lifted {
				targets = append(targets, k.ids[1])
			}
			return err
		})
		return targets, err
	})
}

// Blocks implements engine.Store.
func (s *Store) Blocks(user engine.ID) ([]engine.ID, error) {
	targets, err := s.blocks(user)
	return slices.Clone(targets), err
}

// cachedFor is cached for an answer about a room's messages that also depends on a user's blocks.
func cachedFor[T any](s *Store, answer, tag engine.Subject, room, user engine.ID, load func() (T, error)) (T, error) {
	type marked struct {
		value  T
		blocks engine.Mark
	}
	read := func() (m marked, err error) {
		m.blocks = s.Mark(blocksTag(user))
		m.value, err = load()
		return m, err
	}
	m, err := cached(s.cache, answer, tag, engine.About(engine.AboutContent, room, engine.ID{}), 0, read)
	if err != nil || s.Fresh(m.blocks) {
		return m.value, err
	}
	s.cache.forget(answer)
	return load()
}

// aboutLastFor names the cache entry of LastFor.
const aboutLastFor engine.SubjectKind = 'l'

// lastForSteps is how many messages LastFor looks at.
const lastForSteps = 1000

// LastFor is Last without the messages of users whom the reader blocks. It returns zero if the newest
// 1,000 are all theirs.
func (s *Store) LastFor(room, reader engine.ID) (engine.ID, error) {
	return cachedFor(s, engine.About(aboutLastFor, room, reader), blocksTag(reader), room, reader, func() (last engine.ID, err error) {
		blocked, err := s.blocks(reader)
		if err != nil {
			return last, err
		}
		it, err := s.messages(room)
		if err != nil {
			return last, err
		}
		var hidden engine.ID // its key follows that of the post
		for ok, posts := it.Last(), 0; ok && posts < lastForSteps; ok = it.Prev() {
			switch k := it.Key(); k[len(k)-2] {
			case subHidden:
				hidden = messageID(k)
			case subPost:
				_, author, _, err := parsePost(it.Value())
				if posts++; err != nil || messageID(k) != hidden && !blocked.has(author) {
					return messageID(k), done(it, err)
				}
			}
		}
		return last, done(it, nil)
	})
}

// Blocked implements engine.Store.
func (s *Store) Blocked(user, target engine.ID) (bool, error) {
	targets, err := s.blocks(user)
	return targets.has(target), err
}

// Blocked implements engine.Store.
func (t *Tx) Blocked(user, target engine.ID) (bool, error) { return readBlocked(t, user, target) }

func readBlocked(g getter, user, target engine.ID) (bool, error) {
	v, err := g.get(idKey(kindBlock, user, target))
	if err != nil || v == nil {
		return false, err
	}
	var r banRecord
	err = decodeRecord(v, &r)
	return err == nil && !r.Lifted, err
}
