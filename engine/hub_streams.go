package engine

import "slices"

// These bound the text that a session is sent in one tick, because all at once could overflow its queue.
const (
	lateBytes = 64 << 10  // of streams whose beginning it has missed
	liveBytes = 256 << 10 // new text of all streams of the node
)

// DeltaNotice is more text of a message that is being streamed. The first one that a session receives
// of a message has offset 0 and the whole text so far; the others continue it without gaps.
type DeltaNotice struct {
	Type   string `json:"type"` // delta
	Room   ID     `json:"room"`
	ID     ID     `json:"id"`
	Offset int    `json:"offset" schema:"minimum=0"` // where text begins, in bytes of UTF-8
	Text   string `json:"text"`
}

func (st *stream) deltaLocked(from, to int) *delivery {
	return &delivery{room: st.room, notice: &DeltaNotice{"delta", st.room, st.id, from, string(st.text[from:to])}}
}

// sendDeltas sends sessions the text that is new to them.
func (h *hub) sendDeltas() {
	s := h.engine.streams
	h.mu.Lock()
	defer h.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	for session := range s.late {
		h.sendBeginningsLocked(session)
	}
	size := 0
	for _, st := range s.open { // in random order, so that none always waits
		from := st.sent
		if len(st.text) == max(from, st.posted) {
			continue
		}
		if size >= liveBytes {
			return
		}
		st.sent = len(st.text)
		size += st.sent - from
		if r := h.rooms[st.room]; r != nil {
			d := st.deltaLocked(from, st.sent)
			d.bulk = len(r.sessions) > PresenceLimit
			for _, session := range r.sessions {
				if len(s.late) == 0 || !slices.Contains(s.late[session], st) {
					h.sendLocked(session, d)
				}
			}
		}
	}
}

// enteredLocked notes the streams whose beginning a session has missed in rooms that it has entered.
// The next tick sends them, after the notices that are due now.
func (h *hub) enteredLocked(session *Session, rooms ...*room) {
	s := h.engine.streams
	if s.count.Load() == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, r := range rooms {
		for _, st := range s.byRoom[r.id] {
			if st.sent > 0 {
				s.late[session] = append(s.late[session], st)
			}
		}
	}
}

// sendBeginningsLocked sends a session the text so far of some streams. It needs streams.mu too.
func (h *hub) sendBeginningsLocked(session *Session) {
	s := h.engine.streams
	due := s.late[session]
	for size := 0; len(due) > 0 && size < lateBytes; due = due[1:] {
		if st := due[0]; session.attached && s.open[st.id] == st && h.inLocked(session, st.room) {
			h.sendLocked(session, st.deltaLocked(0, st.sent))
			size += st.sent
		}
	}
	if s.late[session] = due; len(due) == 0 {
		delete(s.late, session)
	}
}
