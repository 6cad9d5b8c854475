package engine

import (
	"maps"
	"slices"
	"time"
)

// typingFor is how long a typing frame counts in a large room.
const typingFor = 5 * time.Second

// Typing tells the room that the user is typing. This is not stored.
func (s *Session) Typing(room ID) error {
	e, n := s.engine, &TypingNotice{Type: "typing", Room: room, User: s.identity.User, Subject: s.subject}
	r, err := s.enterToSignal(room)
	if err != nil {
		return err
	}
	e.tellTyping(n, r, 0)
	e.relay(n)
	return nil
}

func (e *Engine) tellTyping(n *TypingNotice, r Room, after Stamp) {
	if r.Members > PresenceLimit {
		e.presence.typingIn(n.Room, n.User)
	} else {
		e.hub.typing(n, r.Direct, after)
	}
}

// tellTyping sends the number of users who are typing in large rooms, until it is zero.
func (p *presence) tellTyping() {
	now := p.engine.now()
	typists := map[ID][]ID{}
	p.mu.Lock()
	for id, users := range p.typing {
		maps.DeleteFunc(users, func(_ ID, until time.Time) bool { return now.After(until) })
		if typists[id] = slices.Collect(maps.Keys(users)); len(users) == 0 {
			delete(p.typing, id)
		}
	}
	p.mu.Unlock()
	for id, users := range typists {
		n := &TypingNotice{Type: "typing", Room: id, Count: len(users)}
		p.engine.hub.tellFolded(n.Type, &delivery{room: id, notice: n, typists: users}, func(w *Watch) []ID { return w.Rooms })
	}
}

// typingIn records that a user is typing in a large room.
func (p *presence) typingIn(room, user ID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.typing[room] == nil {
		p.typing[room] = map[ID]time.Time{}
	}
	p.typing[room][user] = p.engine.now().Add(typingFor)
}
