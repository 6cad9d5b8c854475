package engine

import "slices"

// ThreadUpdated is the new summary of a message's thread, after a reply was posted or deleted.
type ThreadUpdated struct {
	Type   string  `json:"type"` // thread_updated
	Room   ID      `json:"room"`
	ID     ID      `json:"id"`
	Thread *Thread `json:"thread,omitempty"` // absent: no reply is left
}

// ThreadChanged says that the user has read, followed or unfollowed a thread, on any device.
type ThreadChanged struct {
	Type      string `json:"type"` // thread_changed
	Room      ID     `json:"room"`
	ID        ID     `json:"id"`
	Following *bool  `json:"following,omitempty"`
	LastRead  ID     `json:"last_read,omitzero"`
}

// ActivityNotice says that a thread which the user may follow has a new reply: fetch the activity
// again. It is not replayed, so fetch it after ready too.
type ActivityNotice struct {
	Type string `json:"type"` // activity_changed
	Room ID     `json:"room"`
	ID   ID     `json:"id"`
	// Following confirms that the user follows the thread, so a client may count the reply itself. Without it they may still do.
	Following bool `json:"following,omitempty"`
	// Crowd is set if the notice is for more than 250 users, who should not all fetch at once.
	Crowd bool `json:"crowd,omitempty"`
}

// withThread adds the summary of a thread to the notices about one of its replies. root may be zero.
func (e *Engine) withThread(ds []delivery, room, root ID) ([]delivery, error) {
	if root.IsZero() {
		return ds, nil
	}
	m, err := e.store.Message(room, root, ID{})
	if err != nil && hasExpired(e.store, room, root) { // its placeholder has the summary
		var p Page
		if p, err = e.store.History(room, Range{Around: root, Limit: 1, Collapsed: true}, ID{}); len(p.Items) > 0 && p.Items[0].ID == root {
			m = p.Items[0]
		}
	}
	if err != nil {
		return ds, IgnoreNotFound(err) // the notice of the root will have it
	}
	return append(ds, delivery{room: room, notice: &ThreadUpdated{"thread_updated", room, root, m.Thread}}), nil
}

// pastThreadRecord returns the notice of a user's record about a thread.
func (e *Engine) pastThreadRecord(ev *Event, p *RecordSet) (_ []delivery, err error) {
	root, ok := ParseThreadKey(p.Key)
	n := &ThreadChanged{Type: "thread_changed", Room: root.Room, ID: root.Message}
	var found bool
	if p.Type == RecordThreadRead {
		n.LastRead, found, err = threadMarkers.GetOf(e.store, ev.User, p.Key)
	} else {
		n.Following = new(bool)
		*n.Following, found, err = threadFollows.GetOf(e.store, ev.User, p.Key)
	}
	if err != nil || !ok || !found || ev.User.IsZero() {
		return nil, err
	}
	return []delivery{{user: ev.User, notice: n}}, nil
}

// noteReply tells the users who may follow a thread that it has a new reply.
func (e *Engine) noteReply(c committed) {
	p, ok := c.Payload.(*Posted)
	if !ok || p.ReplyTo.IsZero() || isBackfill(c.Event) {
		return
	}
	if !e.hub.hasRoom(c.Room) {
		return
	}
	users, err := e.store.ThreadUsers(c.Room, p.ReplyTo)
	notice := func(following bool) *delivery {
		return &delivery{room: c.Room, from: c.User, notice: &ActivityNotice{"activity_changed", c.Room, p.ReplyTo, following, len(users) > PresenceLimit}}
	}
	r, _ := e.store.Room(c.Room)
	if r.Direct || err != nil { // an error would recur in the request
		e.hub.broadcast(notice(false))
		return
	}
	var followers, others []ID
	for _, user := range users {
		if len(users) <= maxConfirmedFollowers && user != c.User && e.hub.watchesWithoutBlocks(user) && e.surelyFollows(user, r, p.ReplyTo) {
			followers = append(followers, user)
		} else {
			others = append(others, user)
		}
	}
	e.hub.tellMembers(followers, notice(true))
	e.hub.tellMembers(others, notice(false))
}

// maxConfirmedFollowers bounds the look-ups of one reply, which delay the next events.
const maxConfirmedFollowers = 64

func (e *Engine) surelyFollows(user ID, room Room, root ID) bool {
	follows, err := (&ThreadReader{Engine: e, User: user, Room: room}).follows(root)
	return follows && err == nil
}

// watchesWithoutBlocks reports whether a user has a watching session and blocks nobody. With blocks,
// only a scan of its replies tells whether they follow a thread.
func (h *hub) watchesWithoutBlocks(user ID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.ContainsFunc(h.users[user], func(s *Session) bool { return s.watch != nil && len(s.blocks) == 0 })
}

func (h *hub) hasRoom(room ID) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.rooms[room] != nil
}

// tellMembers sends a notice that is no event to the sessions that some users have in a room.
func (h *hub) tellMembers(users []ID, d *delivery) {
	h.mu.Lock()
	defer h.mu.Unlock()
	d.bulk = len(users) > PresenceLimit
	for _, user := range users {
		for _, s := range h.users[user] {
			if h.inLocked(s, d.room) {
				h.sendLocked(s, d)
			}
		}
	}
}
