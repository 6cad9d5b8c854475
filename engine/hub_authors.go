package engine

import "errors"

// Clients need the names of those who write, and a request for each stranger would be slow. So a
// notice of a new message has its author, unless every session of the room has been sent the name
// since it entered. Names so travel once, sessions need no lists of whom they know, and all of a
// room still share the encoded frames.

// maxNamed is how many authors of a room are remembered. When it is reached all are forgotten, and
// are named again.
const maxNamed = 4096

// namedAuthor is an author as the room's sessions know them.
type namedAuthor struct {
	User
	entered uint64 // room.entered when the name was sent
}

// addAuthors adds the authors to notices of new messages.
func (e *Engine) addAuthors(en *entry) error {
	for i := range en.deliveries {
		if n, ok := en.deliveries[i].notice.(*MessageNotice); ok {
			if err := e.addAuthor(n); err != nil {
				return err
			}
		}
	}
	return nil
}

func (e *Engine) addAuthor(n *MessageNotice) error {
	if hidden, err := e.hidesProfile(n.Room, n.User); hidden || err != nil {
		return err
	}
	u, err := e.store.User(n.User)
	if errors.Is(err, ErrNotFound) {
		return nil // the account is still on its way
	}
	n.Author = &u
	return err
}

// introduceLocked leaves the author out of a notice whose receivers all have the name.
func (h *hub) introduceLocked(d *delivery) {
	n, ok := d.notice.(*MessageNotice)
	r := h.rooms[d.room]
	if !ok || n.Author == nil || r == nil {
		return
	}
	known, ok := r.named[n.User]
	switch {
	case ok && known.entered == r.entered && known.User == *n.Author:
		n.Author = nil
		return
	case r.named == nil || len(r.named) >= maxNamed:
		r.named = map[ID]namedAuthor{}
	}
	r.named[n.User] = namedAuthor{*n.Author, r.entered}
}

// reintroduceLocked returns a delivery of the ring for a session that returns. It may come from
// another node, and not have been sent a name that all others had: named lists those that it has.
func (h *hub) reintroduceLocked(d *delivery, named map[ID]bool) *delivery {
	n, ok := d.notice.(*MessageNotice)
	r := h.rooms[d.room]
	if !ok || r == nil || named[n.User] {
		return d
	}
	named[n.User] = true
	known, ok := r.named[n.User]
	if n.Author != nil || !ok {
		return d
	}
	again := *n
	again.Author = &known.User
	return &delivery{room: d.room, notice: &again, of: d.of, whole: d.whole}
}
