package storage

import (
	"encoding/json"
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// The activity index makes a user's activity one scan, which covers their unread threads and then a page. It
// is derived from the thread index, the mentions and the users' records about threads, in the batch that
// changes those. Its keys are the node's own, beside those of the thread index:
//
//	f | user | 1 | room | ^reply  a copy of a thread's entry in section 3, to skip other rooms
//	f | user | 2 | room | root    a pending thread: it has unread replies that no marker of the room covers
//	f | user | 3 | ^reply | 0     any other followed thread, under its newest reply; ^ sorts the newest first
//	f | user | 3 | ^message | 1   a mention by name: room, author
//	i | room | root               the thread's head: its newest reply, and the state of each participant
//	x                             the number of events in the log, if the index is complete (activity_build.go)
//	y                             the same, while it is being built
//	z                             the next key that the build reads
//
// A thread's participants are its users in the thread index, and the present and former members of a direct
// room. Events only note which threads they change. Sealing the batch then updates each head once, and writes
// the entries that differ. A new reply adds to the counts, and any other change counts again.
//
// The index ignores what would change many entries at once: blocks, markers of rooms, leaving and returning.
// Readers apply these. A thread with many participants or with @room is listed under its room: see activity_crowd.go.
//
// Rejected: lists in memory, for which the first request after each start would read the user's past. Ordering
// pending threads too: each reply would leave a deleted key for users who never read it.

const (
	activityEntry     = 'f'
	activityHead      = 'i' // v0.6.0 has other formats in g and h
	activityCrowd     = 'j'
	activityCrowdUser = 'k'
	activityCrowdEnd  = 'l'
	activityApplied   = 'x'
	activityBegun     = 'y'
	activityPlace     = 'z'

	maxParticipants = 64
)

// threadChange is what a batch has changed about a thread.
type threadChange struct {
	room, root engine.ID
	replies    []engine.ID
	users      []engine.ID // whose records or part in the thread have changed
	rewritten  bool        // a reply was changed or removed
	allUsers   bool
}

func (t *Tx) changeThread(room, root engine.ID) *threadChange {
	c := t.threads[idPair{room, root}]
	if c == nil {
		if t.threads == nil {
			t.threads = map[idPair]*threadChange{}
		}
		c = &threadChange{room: room, root: root}
		t.threads[idPair{room, root}] = c
	}
	return c
}

func (t *Tx) changeParticipant(user, room, root engine.ID) {
	c := t.changeThread(room, root)
	c.users, t.movesParticipants = append(c.users, user), true
}

// changeThreadsOf notes that all threads of a room may have other participants.
func (t *Tx) changeThreadsOf(room engine.ID) error {
	roots, err := t.s.ThreadsIn(room)
	for _, root := range roots {
		t.changeThread(room, root).allUsers = true
	}
	return err
}

// noteNewMember notes a user of whom a room has had no membership before, not even an ended one.
func (t *Tx) noteNewMember(room, user engine.ID) {
	if t.newMembers == nil {
		t.newMembers = map[engine.ID][]engine.ID{}
	}
	t.newMembers[room] = append(t.newMembers[room], user)
}

// indexNewMembers notes the threads of direct rooms with new members. A direct room gets all its members when it
// is created, so it has threads only if events have arrived out of order.
func (t *Tx) indexNewMembers() error {
	for id := range t.newMembers {
		if !t.s.threadRooms.has(id, hasReplies) {
			continue
		}
		room, err := readRoomRecord(t, id)
		if err != nil {
			return err
		}
		if room.Direct.Value {
			t.note(t.changeThreadsOf(id))
		}
	}
	return t.err
}

// indexMention adds a mention. One of the whole room is only noted for its room.
func (t *Tx) indexMention(target, room, message, author engine.ID) {
	if target.IsZero() {
		t.noteRoom(room, hasEveryone)
	} else {
		t.note(t.set(orderedKey(target, message, entryMention), slices.Concat(room[:], author[:])))
	}
}

// indexActivity updates the threads that the batch has changed.
func (t *Tx) indexActivity() error {
	if t.s.scratch {
		return nil
	}
	if err := t.indexNewMembers(); err != nil {
		return err
	}
	for _, c := range t.threads {
		if err := t.updateThread(c); err != nil {
			return err
		}
	}
	t.threads = nil
	return t.err
}

func (t *Tx) updateThread(c *threadChange) error {
	k := threadKey(activityHead, c.room, c.root)
	stored, err := t.get(k)
	old, malformed := parseHead(stored)
	if err = errors.Join(err, malformed); err != nil {
		return err
	}
	c.replies = sortedIDs(c.replies)
	c.allUsers = c.allUsers || stored == nil
	c.rewritten = c.rewritten || stored == nil || len(c.replies) > 0 && c.replies[0].Compare(old.last) <= 0
	h := old
	h.participants = slices.Clone(old.participants)
	if h.last, err = t.lastReply(c, old.last); err != nil || stored == nil && h.last.IsZero() {
		return err
	}
	if !h.crowd {
		t.note(t.loadParticipants(c, &h))
	}
	if h.crowd {
		return t.updateCrowd(c, &old, &h)
	}
	if err := t.countReplies(c, &h); err != nil {
		return err
	}
	t.writeEntries(c, &old, &h)
	return t.setHead(k, &h)
}

func (t *Tx) setHead(k []byte, h *threadHead) error {
	if h.last.IsZero() {
		return t.del(k)
	}
	return t.set(k, h.encode())
}

func sortedIDs(ids []engine.ID) []engine.ID {
	slices.SortFunc(ids, engine.ID.Compare)
	return slices.Compact(ids)
}

// lastReply returns the newest live reply after the batch, or zero.
func (t *Tx) lastReply(c *threadChange, before engine.ID) (last engine.ID, err error) {
	if !c.rewritten && len(c.replies) == 0 {
		return before, nil
	}
	if !c.rewritten {
		return c.replies[len(c.replies)-1], nil
	}
	err = t.liveReplies(c, nil, func(r engine.Reply) bool { last = r.ID; return false })
	return last, err
}

// changedReply returns one of c.replies.
func (t *Tx) changedReply(c *threadChange, id engine.ID) (r engine.Reply, live bool) {
	return parseReply(id, t.overlay[string(threadKey(threadReply, c.room, c.root, id))])
}

// liveReplies is Store.LiveReplies with the changes of the batch.
func (t *Tx) liveReplies(c *threadChange, users []engine.ID, yield func(engine.Reply) bool) error {
	i, more := len(c.replies)-1, true
	downTo := func(id engine.ID) (changed bool) {
		for ; more && i >= 0 && c.replies[i].Compare(id) >= 0; i-- {
			r, live := t.changedReply(c, c.replies[i])
			more, changed = !live || yield(r), c.replies[i] == id
		}
		return changed
	}
	err := t.s.LiveRepliesFor(users, c.room, c.root, func(r engine.Reply) bool {
		if !downTo(r.ID) && more {
			more = yield(r)
		}
		return more
	})
	downTo(engine.ID{})
	return err
}

// addAllUsers adds all who are participants, or were, to c.users.
func (t *Tx) addAllUsers(c *threadChange, h *threadHead) error {
	room, err1 := readRoomRecord(t, c.room)
	users, err2 := t.s.ThreadUsers(c.room, c.root)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	c.users = append(c.users, users...)
	for _, p := range h.participants {
		c.users = append(c.users, p.user)
	}
	if h.direct = room.Direct.Value; !h.direct {
		return nil
	}
	c.users = append(c.users, t.newMembers[c.room]...)
	return t.s.scanThreads(appendIDs(nil, kindMemberReg, c.room), func(user engine.ID, _ []byte) {
		c.users = append(c.users, user)
	})
}

// loadParticipants reads the changed users again. It stops if the thread has become a crowd.
func (t *Tx) loadParticipants(c *threadChange, h *threadHead) error {
	if c.allUsers || h.last.IsZero() {
		if err := t.addAllUsers(c, h); err != nil {
			return err
		}
	}
	c.users = sortedIDs(c.users)
	for _, user := range c.users {
		involved, err := t.get(threadKey(threadOfUser, user, c.room, c.root))
		if err != nil {
			return err
		}
		takesPart := (involved != nil || h.direct && !user.IsZero()) && !h.last.IsZero()
		i, listed := h.find(user)
		switch {
		case takesPart && (user.IsZero() || !listed && len(h.participants) == maxParticipants):
			h.crowd = true
			return nil
		case takesPart:
			if !listed {
				h.participants = slices.Insert(h.participants, i, participant{user: user, stale: true})
			}
			t.note(t.loadParticipant(c, &h.participants[i], h.direct, involved))
		case listed:
			h.participants = slices.Delete(h.participants, i, i+1)
		}
	}
	return t.err
}

// readThreadRecord decodes a user's record about a thread, and reports whether there is a valid one.
func readThreadRecord(g getter, user engine.ID, typ string, room, root engine.ID, into any) (found bool, err error) {
	r, err := readRecord(g, user, engine.RecordSet{Type: typ, Key: room.String() + "/" + root.String()})
	if err != nil {
		return false, ignoreNotFound(err)
	}
	return json.Unmarshal([]byte(r.Value), into) == nil, nil
}

// loadParticipant reads a user's marker, and whether they follow the thread by the rules of engine.ThreadReader.
func (t *Tx) loadParticipant(c *threadChange, p *participant, direct bool, involved []byte) error {
	var marker engine.ID
	if _, err := readThreadRecord(t, p.user, engine.RecordThreadRead, c.room, c.root, &marker); err != nil {
		return err
	}
	if marker != p.marker {
		p.marker, p.stale = marker, true
	}
	said, err := readThreadRecord(t, p.user, engine.RecordThreadFollow, c.room, c.root, &p.follows)
	if err != nil || said {
		return err
	}
	replies, err := parseCount(involved)
	if p.follows = direct || replies > 0; err != nil || p.follows || involved == nil || t.hasExpired(c.room, c.root) {
		return err
	}
	root, err := t.message(c.room, c.root)
	p.follows = err == nil && root.visible() && root.author == p.user
	return err
}

// countReplies updates each participant's backlog. It reads stored replies only for those who have not seen the newest.
func (t *Tx) countReplies(c *threadChange, h *threadHead) error {
	for i := 0; !c.rewritten && i < len(c.replies); i++ {
		r, _ := t.changedReply(c, c.replies[i])
		for j := range h.participants {
			if p := &h.participants[j]; !p.add(r) {
				p.backlog, p.stale = backlog{}, false
			}
		}
	}
	var stale []*participant
	var users []engine.ID
	for i := range h.participants {
		if p := &h.participants[i]; p.stale || c.rewritten {
			if p.backlog, p.stale = (backlog{}), false; p.marker.Compare(h.last) < 0 {
				stale, users = append(stale, p), append(users, p.user)
			}
		}
	}
	if len(stale) == 0 {
		return nil
	}
	return t.liveReplies(c, sortedIDs(users), func(r engine.Reply) bool {
		stale = slices.DeleteFunc(stale, func(p *participant) bool { return !p.add(r) || p.replies == engine.UnreadReplySteps })
		return len(stale) > 0
	})
}

// writeEntries replaces the entries of one head with those of another.
func (t *Tx) writeEntries(c *threadChange, old, now *threadHead) {
	differs := func(p participant, other *threadHead) bool {
		i, listed := other.find(p.user)
		return !listed || other.participants[i] != p || old.last != now.last
	}
	for _, p := range old.participants {
		if differs(p, now) {
			t.deleteEntry(c, &p, old.last)
		}
	}
	for _, p := range now.participants {
		if p.needsEntry() && differs(p, old) {
			t.setEntry(c, &p, now.last)
		}
	}
}

func (t *Tx) setEntry(c *threadChange, p *participant, last engine.ID) {
	entry := p.entry(c, last)
	for _, k := range p.entryKeys(c, last) {
		t.note(t.set(k, entry))
	}
}

func (t *Tx) deleteEntry(c *threadChange, p *participant, last engine.ID) {
	if !p.needsEntry() {
		return
	}
	for _, k := range p.entryKeys(c, last) {
		t.note(t.del(k))
	}
}
