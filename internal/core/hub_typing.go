package core

import (
	"slices"
	"time"
)

// A typing notice costs a write to every socket of its room, as much as a message does. So in a
// room with many sessions it waits for the next event, and shares that event's writes.
const (
	typingCrowd = 32 // sessions of a room on this node, from which on notices wait
	typingWait  = 250 * time.Millisecond
)

// typing sends a typing notice to the sessions of other users in its room, within typingWait.
func (h *hub) typing(n *TypingNotice, direct bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := h.rooms[n.Room]
	if r == nil || slices.ContainsFunc(r.typing, func(t *TypingNotice) bool { return t.User == n.User }) {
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
