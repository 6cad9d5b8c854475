package engine

import (
	"slices"
	"sync"
	"time"
)

// A typing notice costs a write to every socket of its room, as much as a message does. So in a
// room with many sessions it waits for the next event, and shares that event's writes.
const (
	typingCrowd = 32 // sessions of a room on this node, from which on notices wait
	typingWait  = 250 * time.Millisecond
)

// typing sends a typing notice to the sessions of other users in its room, within typingWait.
func (h *hub) typing(n *TypingNotice, direct bool, after Stamp) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := h.rooms[n.Room]
	if r == nil || after != 0 && h.recentPosts.has(n, after) || slices.ContainsFunc(r.typing, func(t *TypingNotice) bool { return t.User == n.User }) {
		return
	}
	r.typing, r.direct = append(r.typing, n), direct
	switch {
	case len(r.sessions) < typingCrowd:
		h.flushTypingLocked(r)
	case r.typingTimer == nil:
		r.typingTimer = time.AfterFunc(typingWait, func() {
			h.mu.Lock()
			defer h.mu.Unlock()
			h.flushTypingLocked(r)
		})
	}
}

// flushTypingLocked sends the notices that wait in a room, which may be nil. It must precede a
// message, because clients take that as the end of its author's typing.
func (h *hub) flushTypingLocked(r *room) {
	if r == nil || len(r.typing) == 0 {
		return
	}
	if r.typingTimer != nil {
		r.typingTimer.Stop()
	}
	for _, n := range r.typing {
		d := &delivery{room: r.id, notice: n, from: n.User}
		for _, s := range r.sessions {
			if s.identity.User != n.User && (s.watch == nil || r.direct || slices.Contains(s.watch.Rooms, r.id)) {
				h.sendLocked(s, d)
			}
		}
	}
	r.typing, r.typingTimer = nil, nil
}

// recentPosts remembers who has just posted where. Typing waits on its node for a bundle, while the post
// leaves at once, and perhaps through another node.
type recentPosts struct {
	mu    sync.Mutex // taken after hub.mu
	next  int
	posts [1024]struct {
		stamp      Stamp
		room, user ID
	}
}

// note must precede the publishing of the events.
func (r *recentPosts) note(events []committed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, ev := range events {
		if p := &r.posts[r.next]; ev.Kind == KindPosted {
			p.stamp, p.room, p.user = ev.Stamp, ev.Room, ev.User
			r.next = (r.next + 1) % len(r.posts)
		}
	}
}

func (r *recentPosts) has(n *TypingNotice, after Stamp) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range r.posts {
		if p := &r.posts[i]; p.stamp > after && p.user == n.User && p.room == n.Room {
			return true
		}
	}
	return false
}
