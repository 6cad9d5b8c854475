package engine

// Signal sends an application's own event to the sessions of a room, the sender's others included. It is not stored.
func (s *Session) Signal(room ID, name string, data any) error {
	if err := checkText("name", name, 1, 64); err != nil {
		return err
	}
	if _, err := s.enterToSignal(room); err != nil {
		return err
	}
	n := &SignalNotice{Type: "signal", Room: room, User: s.identity.User, Name: name, Data: data}
	s.engine.hub.broadcast(room, n, ID{})
	s.engine.relay(n)
	return nil
}

// enterToSignal loads a room to whose members the session wants to send something that is not stored.
func (s *Session) enterToSignal(room ID) (Room, error) {
	r, _, err := s.engine.enter(s.identity, room, actSignal)
	if err == nil {
		err = s.engine.mayContactIn(s.identity, r)
	}
	return r, err
}
