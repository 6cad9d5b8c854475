package engine

// Signal sends an application's own event to the sessions of a room, the sender's others included. It is
// not stored, and a session whose client is behind does not receive it.
func (s *Session) Signal(room ID, name string, data any) error {
	if err := CheckText("name", name, 1, 64); err != nil {
		return err
	}
	if _, err := s.enterToSignal(room); err != nil {
		return err
	}
	n := &SignalNotice{Type: "signal", Room: room, User: s.identity.User, Name: name, Data: data, Subject: s.subject}
	if err := s.engine.chargeSignal(s.identity, n); err != nil {
		return err
	}
	s.engine.hub.signal(n)
	s.engine.relay(n)
	return nil
}

// enterToSignal loads a room to whose members the session wants to send something that is not stored.
// In an announcement room only those who may post can do that.
func (s *Session) enterToSignal(room ID) (Room, error) {
	r, role, err := s.engine.Enter(s.identity, room, ActSignal)
	if err == nil && r.Announcement {
		err = s.engine.allowByRules(s.identity, ActPost, r, role)
	}
	if err == nil {
		err = s.engine.mayContactIn(s.identity, r)
	}
	return r, err
}

// volatileSender is an optional interface of Conn.
type volatileSender interface {
	// Behind reports whether so much waits in the queue that a signal of this size is dropped.
	Behind(size int) bool
}

// signal sends a signal to the sessions of its room. Signals never fill a queue: many members together
// may send more than a client can receive, and that must not cost the client its connection.
func (h *hub) signal(n *SignalNotice) {
	d := &delivery{room: n.Room, notice: n, from: n.User}
	h.mu.Lock()
	defer h.mu.Unlock()
	audience := h.audienceLocked(d)
	d.bulk = len(audience) > PresenceLimit
	for _, s := range audience {
		if !s.watch.wantsSignals(n.Room) {
			continue
		}
		if conn, ok := s.conn.(volatileSender); !ok || !conn.Behind(len(frameLocked(s, d))) {
			h.sendLocked(s, d)
		}
	}
}
