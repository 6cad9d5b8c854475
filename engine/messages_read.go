package engine

// Message returns a message of a room that the caller may read.
func (e *Engine) Message(who *Identity, room, id ID) (Message, error) {
	if _, _, err := e.Enter(who, room, ActRead); err != nil {
		return Message{}, err
	}
	m, err := e.store.Message(room, id, who.User)
	e.streams.fill(&m)
	return m, err
}

// History returns a page of a room. A page of large messages is shorter than the limit: only Prev and
// Next say whether there are more.
func (e *Engine) History(who *Identity, room ID, r Range) (Page, error) {
	if _, _, err := e.Enter(who, room, ActRead); err != nil {
		return Page{}, err
	}
	p, err := e.streams.fillPage(e.store.History(room, r, who.User))
	return p.fit(r), err
}

// Replies returns a page of the replies to a message.
func (e *Engine) Replies(who *Identity, room, parent ID, r Range) (Page, error) {
	if _, _, err := e.Enter(who, room, ActRead); err != nil {
		return Page{}, err
	}
	if _, err := e.ThreadRoot(room, parent, ID{}); err != nil {
		return Page{}, err
	}
	p, err := e.streams.fillPage(e.store.Replies(room, parent, r, who.User))
	return p.fit(r), err
}

// AnyMessage returns a message of any room that exists. It checks no rights.
func (e *Engine) AnyMessage(id ID) (Message, error) {
	room, err := e.store.RoomOf(id)
	if err != nil {
		return Message{}, err
	}
	if _, err := e.store.Room(room); err != nil {
		return Message{}, err
	}
	return e.store.Message(room, id, ID{})
}
