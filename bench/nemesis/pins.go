package nemesis

import (
	"context"
	"net/http"
)

// Pins stand for all features that keep their state in records. Users pin only their own messages,
// so each pin has one writer.

const (
	pin Kind = "pin"

	pinsKept = 3 // of one user, so that rooms stay below their limit
)

// pin pins one of the user's messages, or unpins the one that they pinned first.
func (u *user) pin(ctx context.Context) {
	var post *Op
	method, value := http.MethodPut, on
	switch {
	case len(u.pins) >= pinsKept:
		post, u.pins, method, value = u.pins[0], u.pins[1:], http.MethodDelete, off
	case len(u.mine) > 0:
		post = u.mine[u.rng.IntN(len(u.mine))]
		u.pins = append(u.pins, post)
	default:
		return
	}
	o := u.begin(pin, post.Room)
	o.Message, o.Value = post.Message, value
	u.send(ctx, o, roomRequest(method, o.Room, "/messages/"+o.Message+"/pin", nil))
	u.rec.end(o)
}

// readPins records the pins of a room.
func (w *warden) readPins(ctx context.Context, n *node, room string, into *NodeAnswers) error {
	var list struct {
		Items []struct{ Message struct{ ID string } }
	}
	err := w.document(ctx, n, "/rooms/"+room+"/pins", into, &list)
	for _, p := range list.Items {
		into.pins[p.Message.ID] = true
	}
	return err
}

// pin checks whether a message is pinned at the end.
func (c *checker) pin(r register, writes []*Op) {
	m := c.messages[r.subject]
	for _, n := range c.a.Nodes {
		switch value := onOff(n.pins[r.subject]); {
		case m == nil || m.Deleted:
			if value == on {
				c.v.charge(Invented, "node %d has a pin of message %s, which is gone", n.Node, r.subject)
			}
		case !possible(off, writes)[value] && last(writes) != nil:
			c.lost(last(writes), "node %d has the pin of message %s %s", n.Node, r.subject, value)
			return
		}
	}
}
