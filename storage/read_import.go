package storage

import "github.com/klatch-chat/klatch/engine"

// MessagesAt lists the visible messages that a room has from one millisecond, deleted ones too. They
// lack their threads and later data.
func (s *Store) MessagesAt(room engine.ID, at engine.Time) (list []engine.Message, err error) {
	bound := func(t engine.Time) []byte {
		return messageKey(room, engine.MakeID(engine.StampAt(t.Std()), 0), subPost)
	}
	it, err := s.within(bound(at), bound(at+1))
	if err != nil {
		return nil, err
	}
	for it.First(); it.Valid() && err == nil; {
		var m *message
		if m, err = readParts(it, room, messageID(it.Key()), it.Next); err == nil && m.visible() {
			list = append(list, m.show())
		}
	}
	return list, done(it, err)
}
