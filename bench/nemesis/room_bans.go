package nemesis

import (
	"context"
	"encoding/json"
	"net/http"
)

// Each user bans an account of their own from their rooms, and lifts that, so each ban has one writer.
// A ban is several records in one commit, among them an entry of the audit log.

const roomBan Kind = "room ban"

// outcast returns the username of the account that only this user bans.
func (u *user) outcast() string { return "not-" + u.name }

func (u *user) banOrUnban(ctx context.Context) {
	o := u.begin(roomBan, u.room())
	path := "/bans"
	if o.Value = onOff(u.rng.IntN(2) == 0); o.Value == off {
		path = "/unban"
	}
	o.Message = u.outcast()
	u.send(ctx, o, roomRequest(http.MethodPost, o.Room, path, map[string]string{"user": u.outcast()}))
	u.rec.end(o)
}

// readBans records the bans from a room.
func (w *warden) readBans(ctx context.Context, n *node, room string, into *NodeAnswers) error {
	r := roomRequest(http.MethodGet, room, "/bans", nil)
	r.token = w.token
	a, err := n.must(ctx, r, nil)
	if err != nil {
		return err
	}
	into.Documents[r.path] = string(a.body)
	var list struct {
		Items []struct{ User struct{ Username string } }
	}
	err = json.Unmarshal(a.body, &list)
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
