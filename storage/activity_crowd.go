package storage

import (
	"bytes"
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// A crowd is a thread that has had more than maxParticipants, or a reply with @room. Its head lists nobody, and a
// reply writes no user's entry. It only moves the crowd to the end of a list of its room, which readers merge
// with their entries:
//
//	j | room | position       a crowd: its root, and a copy of its head
//	l | room                  the last position that the room has used
//	f | user | 0 | room       the user's cursor in that list, and when they joined
//	k | room | root | user    the newest reply and the state from which the user's entry was written
//
// A user's entries are right for the crowds up to their cursor, and are ignored for those after it. Only the
// user's own requests move the cursor (activity_cursor.go). A crowd without replies stays in the list, because
// users may still have entries for it.
//
// Rejected: updating all entries after a delay, which costs as much as the room is large. A list without cursors:
// each request would pass every crowd that the room has ever had.

// updateCrowd is updateThread for a crowd. old has participants if the thread has just become one.
func (t *Tx) updateCrowd(c *threadChange, old, h *threadHead) error {
	if old.crowd && !c.allUsers && len(c.replies) == 0 {
		return t.updateCrowdUsers(c, h)
	}
	for _, p := range old.participants {
		t.deleteEntry(c, &p, old.last)
	}
	room, err := readRoomRecord(t, c.room)
	if err != nil {
		return err
	}
	h.direct = room.Direct.Value
	if !old.crowd || engine.HasID(c.replies, old.everyone) {
		if err := t.findEveryone(c, h); err != nil {
			return err
		}
	}
	for _, id := range c.replies {
		r, live := t.changedReply(c, id)
		if live && isAsideToEveryone(r) && id.Compare(h.everyone) > 0 {
			h.everyone = id
		}
	}
	return t.listCrowd(c, h)
}

// isAsideToEveryone reports whether a reply is a mention for members who take no part in its thread, and that
// the marker of the room does not cover.
func isAsideToEveryone(r engine.Reply) bool {
	return r.ThreadOnly && !r.ID.Origin().Imported() && engine.HasID(r.Mentions, engine.ID{})
}

// findEveryone sets h.everyone from the newest replies. If the thread is longer, it assumes the worst of the rest.
func (t *Tx) findEveryone(c *threadChange, h *threadHead) error {
	h.everyone = engine.ID{}
	stored, err := t.get(threadKey(threadOfUser, engine.ID{}, c.room, c.root))
	if err != nil {
		return err
	}
	mentions, err := parseCount(stored)
	if err != nil || mentions == 0 {
		return err
	}
	steps := 0
	return t.liveReplies(c, nil, func(r engine.Reply) bool {
		steps++
		if isAsideToEveryone(r) || steps == engine.UnreadReplySteps {
			h.everyone = r.ID
		}
		return h.everyone.IsZero()
	})
}

// listCrowd moves a crowd to the end of its room's list, and stores its head.
func (t *Tx) listCrowd(c *threadChange, h *threadHead) error {
	if !h.position.IsZero() {
		t.note(t.del(threadKey(activityCrowd, c.room, h.position)))
	}
	endKey := threadKey(activityCrowdEnd, c.room)
	stored, err := t.get(endKey)
	if err != nil {
		return err
	}
	var end engine.ID
	copy(end[:], stored)
	h.position = nextID(end)
	if !t.s.threadRooms.has(c.room, hasCrowds) || stored == nil {
		t.noteRoom(c.room, hasCrowds)
	}
	head := h.encode()
	t.note(t.set(endKey, slices.Clone(h.position[:])))
	t.note(t.set(threadKey(activityCrowd, c.room, h.position), slices.Concat(c.root[:], head)))
	return t.set(threadKey(activityHead, c.room, c.root), head)
}

// updateCrowdUsers follows a change that concerns only c.users, such as their markers.
func (t *Tx) updateCrowdUsers(c *threadChange, h *threadHead) error {
	for _, user := range sortedIDs(c.users) {
		cursor, err := parseCursor(t.get(cursorKey(user, c.room)))
		if err != nil {
			return err
		}
		if cursor.position.Compare(h.position) < 0 {
			continue
		}
		if err := t.updateCrowdEntry(c, h, user, cursor.joined); err != nil {
			return err
		}
	}
	return nil
}

// updateCrowdEntry writes or removes a user's entry for a crowd.
func (t *Tx) updateCrowdEntry(c *threadChange, h *threadHead, user engine.ID, joined engine.Time) error {
	p, err := t.loadCrowdUser(c, h, user, joined)
	if err != nil {
		return err
	}
	var now []byte
	if p.needsEntry() {
		now = p.appendState(slices.Clone(h.last[:]))
	}
	k := threadKey(activityCrowdUser, c.room, c.root, user)
	old, err := t.get(k)
	if err != nil || bytes.Equal(old, now) {
		return err
	}
	if old != nil {
		if len(old) != idSize+stateSize {
			return errRecord
		}
		before := parseState(old[idSize:])
		before.user = user
		t.deleteEntry(c, &before, engine.ID(old))
	}
	if now == nil {
		return t.del(k)
	}
	t.setEntry(c, &p, h.last)
	return t.set(k, now)
}

// loadCrowdUser reads a user's state in a crowd. An unread @room leaves the backlog uncounted, so readers decide
// whether it counts.
func (t *Tx) loadCrowdUser(c *threadChange, h *threadHead, user engine.ID, joined engine.Time) (participant, error) {
	p := participant{user: user}
	involved, err := t.get(threadKey(threadOfUser, user, c.room, c.root))
	if err != nil {
		return participant{}, err
	}
	takesPart := involved != nil || h.direct
	if h.last.IsZero() || !takesPart && !h.reaches(joined) {
		return p, nil
	}
	if err := t.loadParticipant(c, &p, h.direct, involved); err != nil {
		return participant{}, err
	}
	if p.marker.Compare(h.last) >= 0 || !takesPart && p.marker.Compare(h.everyone) >= 0 {
		return p, t.err
	}
	err = t.liveReplies(c, []engine.ID{user}, func(r engine.Reply) bool {
		if !p.add(r) {
			return false
		}
		if isAsideToEveryone(r) && r.ID.Time() >= joined {
			p.backlog = backlog{replies: engine.UnreadReplySteps}
		}
		return p.replies < engine.UnreadReplySteps
	})
	return p, errors.Join(err, t.err)
}

// reaches reports whether an aside with @room may mean the members who joined at a time.
func (h *threadHead) reaches(joined engine.Time) bool {
	return !h.everyone.IsZero() && h.everyone.Time() >= joined
}
