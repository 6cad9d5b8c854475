package engine

import (
	"slices"
	"time"
)

// room is a room that has sessions here.
type room struct {
	id       ID
	sessions []*Session // the watching ones first
	watching int        // how many those are
	mark     uint64     // see hub.mark
	online   *delivery  // the last count of a large room
	count    *roomCount // nil until it has had a listener
	entered  uint64     // how many sessions have entered
	named    map[ID]namedAuthor

	allMarkers int  // sessions that receive the read markers of all members
	known      []ID // messages that markers have named, the latest first

	typing      []*TypingNotice // that wait to be sent, one for each user
	typingTimer *time.Timer
	direct      bool // known once somebody has typed
}

// plain returns the sessions that do not watch. r may be nil.
func (r *room) plain() []*Session {
	if r == nil {
		return nil
	}
	return r.sessions[r.watching:]
}

func (r *room) add(s *Session) {
	r.sessions = append(r.sessions, s)
	if s.watch != nil {
		r.sessions[len(r.sessions)-1], r.sessions[r.watching] = r.sessions[r.watching], s
		r.watching++
	}
	r.entered++
	if s.allMarkers {
		r.allMarkers++
	}
}

// enterLocked puts a new session into the rooms that it starts in, each named once.
func (h *hub) enterLocked(s *Session) {
	s.rooms = make([]*room, len(s.start))
	for i, id := range s.start {
		r := h.roomLocked(id)
		r.add(s)
		s.rooms[i] = r
	}
	s.start = nil
	h.enteredLocked(s, s.rooms...)
}

func (h *hub) roomLocked(id ID) *room {
	r := h.rooms[id]
	if r == nil {
		r = &room{id: id}
		h.rooms[id] = r
	}
	return r
}

// inLocked reports whether a session gets a room's notices. Sessions have no map of
// their rooms, for the memory of idle ones counts, so it looks through the shorter
// of two lists: few users are in many rooms, and few of those rooms are large.
func (h *hub) inLocked(s *Session, id ID) bool {
	r := h.rooms[id]
	switch {
	case r == nil:
		return false
	case len(r.sessions) < len(s.rooms):
		return slices.Contains(r.sessions, s)
	}
	return slices.Contains(s.rooms, r)
}

func (h *hub) joinLocked(s *Session, id ID) {
	if !h.inLocked(s, id) && s.identity.scope.covers(id) {
		r := h.roomLocked(id)
		r.add(s)
		s.rooms = append(s.rooms, r)
		h.enteredLocked(s, r)
	}
}

func (h *hub) leaveLocked(s *Session, id ID) {
	if h.inLocked(s, id) {
		r := h.rooms[id]
		h.dropLocked(r, s)
		s.rooms = remove(s.rooms, slices.Index(s.rooms, r))
	}
}

func (h *hub) dropLocked(r *room, s *Session) {
	if s.allMarkers {
		r.allMarkers--
	}
	at := slices.Index(r.sessions, s)
	if at < r.watching {
		r.watching--
		r.sessions[at], at = r.sessions[r.watching], r.watching
	}
	if r.sessions = remove(r.sessions, at); len(r.sessions) == 0 {
		delete(h.rooms, r.id)
	}
}

// endLocked empties a room that was deleted, or whose event could not be read.
func (h *hub) endLocked(r *room, broken bool) {
	for _, s := range slices.Clone(r.sessions) {
		if broken {
			s.conn.Close(CloseLeaving, "some events of a room were not sent; resume")
		} else {
			h.leaveLocked(s, r.id)
		}
	}
}

// SessionsIn returns how many sessions on this node are in a room.
func (e *Engine) SessionsIn(room ID) int {
	e.hub.mu.Lock()
	defer e.hub.mu.Unlock()
	if r := e.hub.rooms[room]; r != nil {
		return len(r.sessions)
	}
	return 0
}
