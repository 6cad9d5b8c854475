package engine

// A room may have a live state that is not stored, such as who is in its call. A feature sets it on each
// node. Watching sessions receive it when it changes, and when they enter the room. So no client requests
// it, and no cursor covers it: a client forgets all states at each Ready.
//
// Rejected: sending it to sessions that do not watch. Each change would be a write to all of them.

// maxFirstStates bounds the states that a session receives at its start. The others follow when they change.
const maxFirstStates = 200

// LiveState is the live state of a room. Its notice must declare the class Folded.
type LiveState struct {
	Notice any
	// Personal replaces Notice for some users. It has no effect above PresenceLimit members.
	Personal map[ID]any
	// Ended says that sessions which enter later receive nothing.
	Ended bool
}

// liveState is a LiveState with its shared frames.
type liveState struct {
	shared   delivery
	personal map[ID]any
}

// SetLiveState replaces the state of a room on this node. The caller must not change it afterwards.
func SetLiveState(e *Engine, room ID, state LiveState) {
	h, large := e.hub, e.large(room)
	st := &liveState{delivery{room: room, notice: state.Notice}, state.Personal}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.states[room] = st; state.Ended {
		delete(h.states, room)
	}
	if large {
		st.personal = nil
		h.foldLocked(&fold{subject: foldSubject{kind: "state"}, delivery: st.shared})
		return
	}
	h.unfoldLocked(room) // it may have been large
	if r := h.rooms[room]; r != nil {
		for _, s := range r.sessions[:r.watching] {
			h.sendStateLocked(s, st)
		}
	}
}

// sendStatesLocked sends a session the states of rooms that it has entered.
func (h *hub) sendStatesLocked(s *Session, rooms ...*room) {
	if s.watch == nil || len(h.states) == 0 {
		return
	}
	sent := 0
	for _, r := range rooms {
		if st := h.states[r.id]; st != nil && (sent < maxFirstStates || st.personal[s.identity.User] != nil) {
			h.sendStateLocked(s, st)
			sent++
		}
	}
}

func (h *hub) sendStateLocked(s *Session, st *liveState) {
	d := &st.shared
	if own := st.personal[s.identity.User]; own != nil {
		d = &delivery{room: d.room, notice: own}
	}
	h.sendLocked(s, d)
}
