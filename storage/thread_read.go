package storage

import (
	"bytes"
	"errors"
	"slices"
	"sort"

	"github.com/klatch-chat/klatch/engine"
)

// scanThreads calls fn for the keys of the thread index that have one more ID after a prefix.
func (s *Store) scanThreads(prefix []byte, fn func(last engine.ID, value []byte)) error {
	it, err := s.iter(prefix)
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = it.Next() {
		if len(it.Key()) != len(prefix)+idSize+1 {
			return done(it, errKey)
		}
		fn(lastID(it.Key()), it.Value())
	}
	return done(it, nil)
}

func (s *Store) listThreads(room engine.ID, prefix []byte) (ids []engine.ID, err error) {
	if s.threadRooms.has(room, hasReplies) {
		err = s.scanThreads(prefix, func(id engine.ID, _ []byte) { ids = append(ids, id) })
	}
	return ids, err
}

// ThreadsIn implements engine.Store.
func (s *Store) ThreadsIn(room engine.ID) ([]engine.ID, error) {
	return s.listThreads(room, threadPrefix(threadCount, room))
}

// ThreadsAfter implements engine.Store.
func (s *Store) ThreadsAfter(room, after engine.ID, limit int) ([]engine.ID, error) {
	if !s.threadRooms.has(room, hasReplies) {
		return nil, nil
	}
	it, err := s.iter(threadPrefix(threadCount, room))
	if err != nil {
		return nil, err
	}
	var roots []engine.ID
	for ok := it.SeekGE(threadKey(threadCount, room, nextID(after))); ok && len(roots) < limit; ok = it.Next() {
		roots = append(roots, lastID(it.Key()))
	}
	return roots, done(it, nil)
}

// ThreadsOf implements engine.Store.
func (s *Store) ThreadsOf(user, room engine.ID) ([]engine.ID, error) {
	return s.listThreads(room, threadPrefix(threadOfUser, user, room))
}

// ThreadsAndMentions returns ThreadsOf for all rooms, and the rooms in which the user is mentioned by name.
// whole is false if either list would exceed limit.
func (s *Store) ThreadsAndMentions(user engine.ID, limit int) (threads []engine.MessageRef, mentioned []engine.ID, whole bool, err error) {
	prefix := threadPrefix(threadOfUser, user)
	it, err := s.iter(prefix)
	if err != nil {
		return nil, nil, false, err
	}
	for ok := it.First(); ok; ok = it.Next() {
		if len(threads) == limit || len(it.Key()) != len(prefix)+2*idSize+1 {
			return nil, nil, false, done(it, nil)
		}
		threads = append(threads, engine.MessageRef{Room: engine.ID(it.Key()[len(prefix):]), Message: lastID(it.Key())})
	}
	prefix = appendIDs(nil, kindMention, user)
	if err = done(it, nil); err == nil {
		it, err = s.iter(prefix)
	}
	if err != nil {
		return nil, nil, false, err
	}
	for ok := it.First(); ok; {
		k, err := parseKey(it.Key())
		if err != nil || len(mentioned) == limit {
			return nil, nil, false, done(it, err)
		}
		mentioned = append(mentioned, k.ids[1])
		ok = it.SeekGE(idKey(kindMention, user, nextID(k.ids[1]), engine.ID{}))
	}
	return threads, mentioned, true, done(it, nil)
}

// ThreadUsers implements engine.Store.
func (s *Store) ThreadUsers(room, root engine.ID) ([]engine.ID, error) {
	return s.listThreads(room, threadPrefix(threadUser, room, root))
}

// Involved implements engine.Store.
func (s *Store) Involved(user, room, root engine.ID) (bool, error) {
	v, err := s.get(threadKey(threadOfUser, user, room, root))
	if err != nil {
		return false, err
	}
	n, err := parseCount(v)
	return n > 0, err
}

// LiveReplies implements engine.Store.
func (s *Store) LiveReplies(room, root engine.ID, yield func(engine.Reply) bool) error {
	it, err := s.iter(threadPrefix(threadReply, room, root))
	if err != nil {
		return err
	}
	return eachReply(it, parseReply, yield)
}

// LiveRepliesFor is LiveReplies, but the mentions may have only @room and some users, who are sorted. A reply
// may mention thousands, each of whom reads it.
func (s *Store) LiveRepliesFor(users []engine.ID, room, root engine.ID, yield func(engine.Reply) bool) error {
	it, err := s.iter(threadPrefix(threadReply, room, root))
	if err != nil {
		return err
	}
	return eachReply(it, func(id engine.ID, v []byte) (engine.Reply, bool) {
		count := len(v)/idSize - 1
		if count <= len(users) {
			return parseReply(id, v)
		}
		r, valid := parseReplyHead(id, v)
		if !valid {
			return r, false
		}
		mentions := v[1+idSize:]
		for _, want := range append([]engine.ID{{}}, users...) {
			if _, found := sort.Find(count, func(i int) int { return bytes.Compare(want[:], mentions[i*idSize:][:idSize]) }); found {
				r.Mentions = append(r.Mentions, want)
			}
		}
		return r, true
	}, yield)
}

// eachReply yields the replies of an iterator over one thread, newest first, and closes it.
func eachReply(it *iterator, parse func(engine.ID, []byte) (engine.Reply, bool), yield func(engine.Reply) bool) error {
	for ok := it.Last(); ok; ok = it.Prev() {
		r, valid := parse(lastID(it.Key()), it.Value())
		if !valid {
			return done(it, errRecord)
		}
		if !yield(r) {
			break
		}
	}
	return done(it, nil)
}

// parseReplyHead is parseReply without the mentions, which follow in order of ID.
func parseReplyHead(id engine.ID, v []byte) (r engine.Reply, valid bool) {
	if len(v) <= idSize || len(v)%idSize != 1 {
		return r, false
	}
	return engine.Reply{ID: id, ThreadOnly: v[0] == 1, User: engine.ID(v[1:])}, true
}

func parseReply(id engine.ID, v []byte) (r engine.Reply, valid bool) {
	if r, valid = parseReplyHead(id, v); !valid {
		return r, false
	}
	r.Mentions = slices.Grow(r.Mentions, len(v)/idSize-1)
	for id := range slices.Chunk(v[1+idSize:], idSize) {
		r.Mentions = append(r.Mentions, engine.ID(id))
	}
	return r, true
}

// withThreads gives messages of one room, oldest first, the summaries of their threads. It seeks from
// one message or thread to the next, whichever is further.
func (s *Store) withThreads(at instant, list ...*engine.Message) error {
	if len(list) == 0 || !s.threadRooms.has(list[0].Room, hasReplies) {
		return nil
	}
	room := list[0].Room
	it, err := at.iter(threadPrefix(threadCount, room))
	if err != nil {
		return err
	}
	var root engine.ID
	for _, m := range list {
		if root.Compare(m.ID) < 0 {
			if !it.SeekGE(threadKey(threadCount, room, m.ID)) {
				break
			}
			root = lastID(it.Key())
		}
		if root == m.ID {
			if err := summarise(at, m, it.Value()); err != nil {
				return done(it, err)
			}
		}
	}
	return done(it, nil)
}

func summarise(at instant, m *engine.Message, count []byte) error {
	n, err := parseCount(count)
	if err != nil || n == 0 {
		return err
	}
	it, err := at.iter(threadPrefix(threadReply, m.Room, m.ID))
	if err != nil {
		return err
	}
	read := 0
	return eachReply(it, parseReplyHead, func(r engine.Reply) bool {
		if m.Thread == nil {
			m.Thread = &engine.Thread{Replies: n, Last: engine.Last{ID: r.ID, At: r.ID.Time()}}
		}
		if !slices.Contains(m.Thread.Participants, r.User) {
			m.Thread.Participants = append(m.Thread.Participants, r.User)
		}
		read++
		return read < engine.RecentReplies
	})
}

// asideSkipper moves an iterator over a room's messages past the asides next to one.
type asideSkipper struct {
	s        *Store
	room     engine.ID
	messages *iterator
	index    *iterator // opened for the first aside; being newer than messages does no harm
	err      error
}

// skip moves to the nearest message of the timeline, and reports whether there is one. Backwards it
// stops at the message's last part.
func (a *asideSkipper) skip(aside engine.ID, backwards bool) bool {
	if a.index == nil {
		if a.index, a.err = a.s.iter(threadPrefix(threadNeighbour, a.room)); a.err != nil {
			return false
		}
	}
	at := threadKey(threadNeighbour, a.room, aside) // the index has it if it was hidden
	if backwards {
		return a.index.SeekLT(at) && a.messages.SeekLT(messageKey(a.room, lastID(a.index.Key()), subLast+1))
	}
	return a.index.SeekGE(append(at, noSuffix)) && a.messages.SeekPrefixGE(messageKey(a.room, lastID(a.index.Key()), subPost))
}

func (a *asideSkipper) close(err error) error {
	if a != nil && a.index != nil {
		err = done(a.index, err)
	}
	if a != nil && a.err != nil {
		err = errors.Join(err, a.err)
	}
	return err
}
