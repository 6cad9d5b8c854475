package nemesis

import (
	"context"
	"net/http"
)

// Each user bans an account of their own from their rooms, and lifts that, so each ban has one writer.
// A ban is several records in one commit, among them an entry of the audit log.

const roomBan Kind = "room ban"

// outcast returns the username of the account that only this user bans.
func (u *user) outcast() string { return "not-" + u.name }

func (u *user) banOrUnban(ctx context.Context) {
	o := u.begin(roomBan, u.room())
	o.Message = u.outcast()
	r := roomRequest(http.MethodPost, o.Room, "/bans", map[string]string{"user": o.Message})
	if o.Value = onOff(u.rng.IntN(2) == 0); o.Value == off {
		r = roomRequest(http.MethodDelete, o.Room, "/bans/"+o.Message, nil)
	}
	u.send(ctx, o, r)
	u.rec.end(o)
}

// readBans records the bans from a room.
func (w *warden) readBans(ctx context.Context, n *node, room string, into *NodeAnswers) error {
	var list struct {
		Items []struct{ User struct{ Username string } }
	}
	err := w.document(ctx, n, "/rooms/"+room+"/bans", into, &list)
	for _, b := range list.Items {
		into.bans[room+"/"+b.User.Username] = true
	}
	return err
}

// roomBan checks whether an account is banned at the end.
func (c *checker) roomBan(r register, writes []*Op) {
	for _, n := range c.a.Nodes {
		if value := onOff(n.bans[r.subject]); !possible(off, writes)[value] && last(writes) != nil {
			c.lost(last(writes), "node %d has the ban %s %s", n.Node, r.subject, value)
			return
		}
	}
}
