package storage

import (
	"bytes"
	"errors"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// The thread index makes the cost of a page independent of the size of its threads, and finds the
// threads of a user. The committer writes it in the batch of the events. Its keys are the node's own,
// after X and localThreads:
//
//	a | room                     what the room has ever had: hasReplies, hasAsides, hasEarlyReplies and so on
//	c | room | root              the number of live replies: visible, and not deleted
//	m | user | room | author | message    empty: the index of mentions by author, to skip blocked ones
//	n | room | message           empty: the room's timeline shows the message (see below)
//	p | room | root | user       empty: the reverse of u
//	r | room | root | reply      a live reply: 1 if it is ThreadOnly, its author, whom it mentions
//	u | user | room | root       how many live replies the user wrote or is mentioned in; user zero
//	                             is @room. It exists also for the root's author, for users who have
//	                             followed the thread, and at 0
//	w                            completeValue: the index is complete, and so are those of rooms, outsiders and reactions
//
// An aside is a reply that only its thread shows. For every aside, n has the nearest other message
// before it and after it, so a reader skips any number of asides with one seek. n may have more: once
// a room has an aside, all its other posts are added, which needs no read.
//
// So the keys depend on the order of events, and are no views (I3). That also keeps them out of
// backups and the checks of older versions. The repair of views builds them anew, unless a peer sends
// them (snapshot_indexes.go).
//
// Rejected: counting replies when a page is read, which costs as much as the thread is long. A key in n
// for every post of every room, which would slow down all posts.

const localThreads = "threads/"

const (
	threadRoom      = 'a'
	threadCount     = 'c'
	threadMention   = 'm'
	threadNeighbour = 'n'
	threadUser      = 'p'
	threadReply     = 'r'
	threadOfUser    = 'u'
	threadComplete  = 'w'

	threadCompleteBefore = 'v' // of versions without the room index
)

func threadPrefix(kind byte, ids ...engine.ID) []byte {
	return appendIDs(append(append(make([]byte, 0, 64), kindLocal), localThreads...), kind, ids...)
}

func threadKey(kind byte, ids ...engine.ID) []byte {
	return append(threadPrefix(kind, ids...), noSuffix)
}

// lastID returns the ID with which a key of the thread index ends.
func lastID(k []byte) engine.ID { return engine.ID(k[len(k)-1-idSize:]) }

const (
	hasReplies = 1 << iota
	hasAsides
	hasEarlyReplies // that arrived before their root
	hasEveryone     // a mention of the whole room; only known while the activity index is complete
	hasCrowds       // see activity_crowd.go
)

// threadRooms has the keys of kind a in memory, so that other rooms pay nothing for threads. After a
// batch that failed it may say more than the disk, which only costs look-ups.
type threadRooms struct {
	any   atomic.Bool
	mu    sync.RWMutex
	rooms map[engine.ID]byte
}

func (r *threadRooms) has(room engine.ID, what byte) bool {
	if !r.any.Load() {
		return false
	}
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.rooms[room]&what != 0
}

// add returns all that the room has now.
func (r *threadRooms) add(room engine.ID, what byte) byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.rooms == nil {
		r.rooms = map[engine.ID]byte{}
	}
	r.any.Store(true)
	r.rooms[room] |= what
	return r.rooms[room]
}

func (s *Store) loadThreadRooms() error {
	return s.scanThreads(threadPrefix(threadRoom), func(room engine.ID, v []byte) {
		if len(v) == 1 {
			s.threadRooms.add(room, v[0])
		}
	})
}

// involved returns whom a live reply mentions, and last its author; nil for any other message.
func (m *message) involved() []engine.ID {
	if !m.visible() || !m.deleted.IsZero() || m.posted.ReplyTo.IsZero() {
		return nil
	}
	return append(m.targets(), m.author)
}

// indexPost adds a post, which has been written in this batch or earlier, to the thread index.
func (t *Tx) indexPost(m *message) error {
	rooms := &t.s.threadRooms
	if !m.posted.ReplyTo.IsZero() {
		what := byte(hasReplies)
		if m.posted.Aside() {
			if what |= hasAsides; !rooms.has(m.room, hasAsides) {
				t.addPostsOfBatch(m.room)
			}
			t.note(t.addNeighbours(m.room, m.id))
		}
		t.noteRoom(m.room, what)
		t.note(t.setThread(m, nil))
	}
	if !m.posted.Aside() && rooms.has(m.room, hasAsides) {
		t.note(t.set(threadKey(threadNeighbour, m.room, m.id), []byte{}))
	}
	if !rooms.has(m.room, hasEarlyReplies) {
		return nil
	}
	if replied, err := isPresent(t.get(threadKey(threadCount, m.room, m.id))); err != nil || !replied {
		return err
	}
	t.effects.Amended = true // replies have arrived before their root
	return t.involve(m.author, m.room, m.id, 0)
}

func (t *Tx) noteRoom(room engine.ID, what byte) {
	t.note(t.set(threadKey(threadRoom, room), []byte{t.s.threadRooms.add(room, what)}))
}

func (t *Tx) addPostsOfBatch(room engine.ID) {
	for id, e := range t.posts {
		if e.Room == room && !e.Payload.(*engine.Posted).Aside() {
			t.note(t.set(threadKey(threadNeighbour, room, id), []byte{}))
		}
	}
}

// addNeighbours adds the stored posts next to an aside.
func (t *Tx) addNeighbours(room, aside engine.ID) error {
	if added, ok := t.neighbours[room]; ok && added.a.Compare(aside) < 0 && aside.Compare(added.b) < 0 {
		return nil
	}
	it, err := t.s.messages(room)
	if err != nil {
		return err
	}
	around := idPair{b: lastPossibleID}
	add := func(found *engine.ID, ok bool, step func() bool) error {
		for ; ok; ok = step() {
			if k := it.Key(); k[len(k)-2] == subPost {
				*found = messageID(k)
				return t.addNeighbour(room, it)
			}
		}
		return it.Error()
	}
	if err = add(&around.a, it.SeekLT(messageKey(room, aside, subPost)), it.Prev); err == nil {
		err = add(&around.b, it.SeekPrefixGE(messageKey(room, aside, subLast+1)), it.Next)
	}
	if t.isNew(room, aside) { // or else it is itself a stored post between the two
		if t.neighbours == nil {
			t.neighbours = map[engine.ID]idPair{}
		}
		t.neighbours[room] = around
	}
	return done(it, err)
}

// addNeighbour adds the post at an iterator. A visible aside is left out, because the nearest other
// message beyond it has been added for it. The repair does not see hidden ones.
func (t *Tx) addNeighbour(room engine.ID, it *iterator) error {
	m := &message{id: messageID(it.Key())}
	if _, err := m.read(it); err != nil {
		return err
	}
	if m.posted.Aside() {
		if hidden, err := isPresent(t.s.get(messageKey(room, m.id, subHidden))); err != nil || !hidden {
			return err
		}
	}
	return t.set(threadKey(threadNeighbour, room, m.id), []byte{})
}

// setThread updates the thread of a message that has changed. before is its involved before that.
func (t *Tx) setThread(m *message, before []engine.ID) error {
	after := m.involved()
	if slices.Equal(before, after) {
		return nil
	}
	root := m.posted.ReplyTo
	for _, user := range before {
		t.note(t.involve(user, m.room, root, -1))
	}
	for _, user := range after {
		t.note(t.involve(user, m.room, root, 1))
	}
	t.invalidateMessage(m.room, root)
	c := t.changeThread(m.room, root)
	c.replies, c.rewritten = append(c.replies, m.id), c.rewritten || before != nil
	k := threadKey(threadReply, m.room, root, m.id)
	if after == nil {
		t.note(t.del(k))
		_, err := t.addToCount(m.room, root, threadKey(threadCount, m.room, root), -1)
		return err
	}
	var only byte
	if m.posted.ThreadOnly {
		only = 1
	}
	if t.note(t.set(k, appendIDs(nil, only, append([]engine.ID{m.author}, m.targets()...)...))); before != nil {
		return nil
	}
	if n, err := t.addToCount(m.room, root, threadKey(threadCount, m.room, root), 1); err != nil || n > 1 {
		return err
	}
	first, err := t.message(m.room, root)
	if err != nil {
		return err
	}
	if first.posted == nil {
		t.noteRoom(m.room, hasEarlyReplies)
		return nil
	}
	return t.involve(first.author, m.room, root, 0)
}

func (t *Tx) involve(user, room, root engine.ID, change int) error {
	t.changeParticipant(user, room, root)
	t.note(t.set(threadKey(threadUser, room, root, user), []byte{}))
	_, err := t.addToCount(room, root, threadKey(threadOfUser, user, room, root), change)
	return err
}

// addToCount changes a count of a thread, and keeps a count of zero. Between a snapshot and its repair the index is out of date, so
// the count does not fall below that.
func (t *Tx) addToCount(room, root engine.ID, k []byte, change int) (int, error) {
	v, err := t.getUnless(t.isNew(room, root) && !t.s.threadRooms.has(room, hasEarlyReplies), k)
	if err != nil {
		return 0, err
	}
	n, err := parseCount(v)
	n = max(0, n+change)
	return n, errors.Join(err, t.set(k, appendCount(nil, n)))
}

// indexFollow adds the user of a record to the thread that it is about, and notes a new marker.
func (t *Tx) indexFollow(e *engine.Event, p *engine.RecordSet) error {
	thread, ok := engine.ParseThreadKey(p.Key)
	if ok && p.Type == engine.RecordThreadRead {
		t.changeParticipant(e.User, thread.Room, thread.Message)
	}
	if p.Type != engine.RecordThreadFollow || !ok || e.User.IsZero() {
		return nil
	}
	return t.involve(e.User, thread.Room, thread.Message, 0)
}

// completeValue is the value of threadComplete. v0.7.0 leaves an empty one when it builds the index, which
// then lacks former members. v0.8.0 leaves 6, and neither outsiders nor reactions.
var completeValue = []byte{8}

func threadIndexComplete(g getter) (bool, error) {
	v, err := g.get(threadKey(threadComplete))
	return bytes.Equal(v, completeValue), err
}

// indexReply adds an entry of the index of replies to the thread index. replayFollow adds the followers.
func (r *viewRepair) indexReply(k key, _ []byte) error {
	m, err := r.s.message(k.ids[0], k.ids[2])
	if err != nil || m.posted == nil {
		return err
	}
	return r.t.indexPost(m)
}

// replayFollow is indexFollow for an event of the log that has not been decoded.
func (r *viewRepair) replayFollow(e *engine.Event) error {
	if !bytes.Contains(e.Data, []byte(engine.RecordThreadFollow)) || r.s.DecodePayload(e) != nil || e.Payload == nil {
		return nil
	}
	return r.t.indexFollow(e, e.Payload.(*engine.RecordSet))
}
