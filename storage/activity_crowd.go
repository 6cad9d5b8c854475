package storage

import (
	"bytes"
	"errors"
	"math"
	"slices"

	"github.com/klatch-chat/klatch/internal/core"
)

// A crowd is a thread that has had more than maxParticipants, or a reply with @room. Its users have entries as in
// any thread, and so has each member of the room with an unread @room. But its head lists nobody, and a reply
// only lists the thread as unsettled. Readers then read the thread itself and ignore their entry, until
// activity_settle.go has updated all entries. A user's own marker updates their entry at once.
//
//	f | zero | 0 | room | root    an unsettled crowd
//	h | room | root | user        the key of the user's entry
//
// Rejected: a cursor for each member into a list of the room's crowds. Members who take part in none would never move it.

// updateCrowd is updateThread for a crowd. old has participants if the thread has just become one.
func (t *Tx) updateCrowd(c *threadChange, old, h *threadHead) error {
	for _, p := range old.participants {
		t.note(t.set(threadKey(activityCrowdUser, c.room, c.root, p.user), p.entryKey(c, old.last)))
	}
	c.users = sortedIDs(c.users)
	all := !old.crowd || c.allUsers || h.last.IsZero() || len(c.users) > maxParticipants || slices.Contains(c.users, core.ID{})
	if h.settleAll = h.settleAll || all; all || len(c.replies) > 0 {
		t.s.settler.note(c.room, c.root)
		t.note(t.set(pendingKey(core.ID{}, c.room, c.root), threadEntry(c)))
		c.users = slices.DeleteFunc(c.users, func(user core.ID) bool { // those whom the next pass surely covers
			return h.settleAll || t.overlay[string(threadKey(threadUser, c.room, c.root, user))] != nil
		})
	}
	if len(c.users) > 0 {
		t.note(t.settleUsers(c, h))
	}
	return t.set(threadKey(activityHead, c.room, c.root), h.encode())
}

// reachesRoom reports whether a thread is in a direct room, and whether a live reply has @room.
func (t *Tx) reachesRoom(c *threadChange) (direct, everyone bool, err error) {
	room, err1 := readRoomRecord(t, c.room)
	v, err2 := t.get(threadKey(threadOfUser, core.ID{}, c.room, c.root))
	n, err3 := parseCount(v)
	return room.Direct.Value, n > 0, errors.Join(err1, err2, err3)
}

// settleUsers updates the entries of c.users in a crowd.
func (t *Tx) settleUsers(c *threadChange, h *threadHead) error {
	direct, everyone, err := t.reachesRoom(c)
	if err != nil {
		return err
	}
	var replies []core.Reply // newest first; read once, and only if somebody is behind
	for _, user := range c.users {
		p, joined := participant{user: user}, neverJoined
		involved, err := t.get(threadKey(threadOfUser, user, c.room, c.root))
		if t.note(err); everyone {
			joined = t.joinedAt(c.room, user)
		}
		takesPart := involved != nil || direct
		if !h.last.IsZero() && (takesPart || joined <= h.last.Time()) {
			if t.note(t.loadParticipant(c, &p, direct, involved)); replies == nil && p.marker.Compare(h.last) < 0 {
				t.note(t.liveReplies(c, c.users, func(r core.Reply) bool { replies = append(replies, r); return len(replies) < core.UnreadReplySteps }))
			}
			p.countInCrowd(replies, joined, takesPart)
		}
		t.note(t.setCrowdEntry(c, &p, h.last))
	}
	return t.err
}

// countInCrowd counts the backlog. An unread @room leaves it uncounted, so that later replies need not change the entry.
func (p *participant) countInCrowd(replies []core.Reply, joined core.Time, takesPart bool) {
	for _, r := range replies {
		member := r.ID.Time() >= joined
		if !member && !takesPart || !p.add(r) {
			return
		}
		if member && r.ThreadOnly && !r.ID.Origin().Imported() && core.HasID(r.Mentions, core.ID{}) {
			p.backlog = backlog{replies: core.UnreadReplySteps}
			return
		}
	}
}

func (t *Tx) setCrowdEntry(c *threadChange, p *participant, last core.ID) error {
	var now []byte
	if p.needsEntry() {
		now = p.entryKey(c, last)
		t.note(t.set(now, p.entry(c, last)))
	}
	k := threadKey(activityCrowdUser, c.room, c.root, p.user)
	old, err := t.get(k)
	if err != nil || bytes.Equal(old, now) {
		return err
	}
	if old != nil {
		t.note(t.del(old))
	}
	if now == nil {
		return t.del(k)
	}
	return t.set(k, now)
}

const neverJoined = core.Time(math.MaxInt64)

// joinedAt returns the time from which @room means a user. It avoids the cache, which not every batch invalidates.
func (t *Tx) joinedAt(room, user core.ID) core.Time {
	role, err := readRole(t, room, user)
	if t.note(err); role == core.RoleNone {
		return neverJoined
	}
	joined, err := core.JoinedAt(t, room, user)
	t.note(err)
	return joined
}

// changeJoined notes that joinedAt may have changed.
func (t *Tx) changeJoined(room, user core.ID) {
	if t.s.threadRooms.has(room, hasEveryone) && t.s.threadRooms.has(room, hasReplies) {
		t.joiners = append(t.joiners, idPair{room, user})
	}
}

// indexJoiners notes the threads whose @room means other users now. Usually there are none: a join must have
// arrived after a later reply, or a former member must have returned.
func (t *Tx) indexJoiners() {
	if len(t.joiners) == 0 {
		return
	}
	before, earliest := newTx(t.s, t.base), map[core.ID]core.Time{}
	defer before.close()
	for _, j := range t.joiners {
		room, user := j.a, j.b
		joined := t.joinedAt(room, user)
		if joined == neverJoined || joined == before.joinedAt(room, user) {
			continue
		}
		if other, ok := earliest[room]; !ok || joined < other {
			earliest[room] = joined
		}
		t.note(t.s.scanThreads(pendingPrefix(user, room), func(root core.ID, _ []byte) { t.changeParticipant(user, room, root) }))
	}
	t.joiners = nil
	t.note(before.err)
	for room, joined := range earliest {
		since := mentionRange{room: room, after: core.MakeID(core.StampAt(joined.Std()), 0), before: lastPossibleID}
		t.note(t.s.eachMention(since, nil, func(id, _ core.ID) bool {
			m, err := t.message(room, id)
			if t.note(err); err == nil && m.involved() != nil {
				t.changeThread(room, m.posted.ReplyTo).allUsers = true
			}
			return err == nil
		}))
	}
}
