package engine

import "context"

// AdminMessage returns a message: any one to the operator, and to administrators those of
// rooms that they may read.
func (e *Engine) AdminMessage(who *Identity, id ID) (Message, error) {
	if err := e.administers(who); err != nil {
		return Message{}, err
	}
	if !who.Operator {
		return e.FindMessage(who, id)
	}
	m, err := e.anyMessage(id)
	e.streams.fill(&m)
	return m, err
}

func (e *Engine) anyMessage(id ID) (Message, error) {
	room, err := e.store.RoomOf(id)
	if err != nil {
		return Message{}, err
	}
	if _, err := e.store.Room(room); err != nil {
		return Message{}, err
	}
	return e.store.Message(room, id, ID{})
}

// AdminDeleteMessage permanently hides the content of any message.
func (e *Engine) AdminDeleteMessage(ctx context.Context, who *Identity, id ID) (Receipt, error) {
	if err := e.administers(who); err != nil {
		return Receipt{}, err
	}
	m, err := e.anyMessage(id)
	if err == nil && m.Deleted {
		err = ErrNotFound
	}
	if err != nil {
		return Receipt{}, err
	}
	ctx = auditing(ctx, who, AuditEntry{Action: "delete_message", User: m.User, Object: id.String()})
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		return b.appendEnd(m, &Event{Kind: KindDeleted, Room: m.Room, User: who.User, Payload: &Deleted{Message: id}})
	})
}
