package engine

import "slices"

// Concern is what a message is to one user. It is zero for a user who is not in the message's room,
// who blocks its author or who may not sign in, and for the author.
type Concern struct {
	Unread    bool // by the markers of the room and of its thread
	Mentioned bool // by name, or by @room
	Following bool // the message is a reply in a thread that the user follows
}

// ConcernOf returns what a message of a room is to a user now, by the rules of Activity.
func (e *Engine) ConcernOf(user ID, room Room, m *Message) (c Concern, err error) {
	role, err := e.store.Role(room.ID, user)
	if err != nil || role == RoleNone || user == m.User || e.Refuses(&Identity{User: user}) {
		return c, err
	}
	r, err := e.newThreadReader(user, room)
	if err != nil || r.blocked.has(m.User) {
		return c, err
	}
	var thread threadScan
	if !m.ReplyTo.IsZero() {
		thread, err = r.scan(m.ReplyTo)
	}
	return Concern{r.isUnread(m.ID, m.ThreadOnly, thread.seen), r.isMentioned(m), thread.Following}, err
}

// isMentioned reports whether a message mentions the user, by name or by @room.
func (r *threadReader) isMentioned(m *Message) bool {
	return slices.Contains(m.Mentions, r.user) || m.Everyone && r.isNamed(m.ID, []ID{{}})
}
