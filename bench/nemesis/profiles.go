package nemesis

import (
	"context"
	"fmt"
	"net/http"
)

// A status text stands for the records of a user, as a pin does for those of a message.

const statusText Kind = "status"

func (u *user) setStatus(ctx context.Context) {
	o := u.begin(statusText, "")
	o.Message, o.Value = u.id, fmt.Sprint("status ", o.Seq)
	u.send(ctx, o, request{method: http.MethodPatch, path: "/me/profile", body: map[string]string{"status": o.Value}})
	u.rec.end(o)
}

// readStatus records the status text of a user.
func (w *warden) readStatus(ctx context.Context, n *node, user string, into *NodeAnswers) error {
	if !w.fleet.profiles {
		return nil
	}
	var list struct{ Items []struct{ Status string } }
	err := w.document(ctx, n, "/people?ids="+user, into, &list)
	for _, p := range list.Items {
		into.statuses[user] = p.Status
	}
	return err
}

// statusText checks a user's status at the end.
func (c *checker) statusText(r register, writes []*Op) {
	for _, n := range c.a.Nodes {
		if value := n.statuses[r.subject]; !possible("", writes)[value] && last(writes) != nil {
			c.lost(last(writes), "node %d has the status %q of user %s", n.Node, value, r.subject)
			return
		}
	}
}
