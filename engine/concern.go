package engine

// Concern is what a message is to one user. It is zero for a user who is not in the message's room,
// who blocks its author or who may not sign in, for the author, and for those whom an event line does not mention.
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
	r, err := e.NewThreadReader(user, room)
	if err != nil || r.blocked.Has(m.User) || m.Event != "" && !r.IsMentioned(m) {
		return c, err
	}
	var thread ThreadScan
	if !m.ReplyTo.IsZero() {
		thread, err = r.Scan(m.ReplyTo)
	}
	return Concern{r.IsUnread(m.ID, m.ThreadOnly, thread.Seen), r.IsMentioned(m), thread.Following}, err
}

// IsMentioned reports whether a message mentions the user, by name or by @room.
func (r *ThreadReader) IsMentioned(m *Message) bool {
	return MentionsUser(m, r.User) || m.Everyone && r.isNamed(m.ID, []ID{{}})
}
