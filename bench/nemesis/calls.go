package nemesis

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
)

// conference is a call on a fake LiveKit, which every node reaches during every fault. Its host stays from
// start to end, and keeps muting, removing and readmitting a member who keeps joining.
type conference struct {
	host, member user
	room         string
}

// serveLiveKit gives the nodes their LiveKit, before they start.
func (f *fleet) serveLiveKit() error {
	f.livekit = &fakelivekit.Server{}
	f.livekitServer.Handler = f.livekit
	listeners, err := f.network.(sharedPort).listenOnAll(len(f.nodes), 7880)
	for _, l := range listeners {
		go func() { _ = f.livekitServer.Serve(l) }() // until the fleet closes
	}
	if err != nil {
		return err
	}
	for _, n := range f.nodes {
		n.env = append(n.env, "KLATCH_LIVEKIT_URL=http://"+listeners[0].Addr().String(), "KLATCH_LIVEKIT_SECRET="+fakelivekit.Secret)
	}
	return nil
}

// open needs a healthy fleet. The caller waits until all nodes have the room.
func (c *conference) open(ctx context.Context) error {
	n := c.host.fleet.nodes[0]
	if err := errors.Join(c.host.register(ctx, n), c.member.register(ctx, n)); err != nil {
		return err
	}
	var room struct{ ID string }
	_, err1 := n.must(ctx, request{method: http.MethodPost, path: "/rooms", token: c.host.token, body: map[string]any{"name": "standup", "private": true}}, &room)
	c.room = room.ID
	err2 := c.put(ctx, n, "/members/", "role", "member")
	return errors.Join(err1, err2, c.join(ctx, n, &c.host))
}

// put has the host set something of the member.
func (c *conference) put(ctx context.Context, n *node, path, field, value string) error {
	r := roomRequest(http.MethodPut, c.room, path+c.member.id, map[string]string{field: value})
	r.token = c.host.token
	_, err := n.must(ctx, r, nil)
	return err
}

func (c *conference) join(ctx context.Context, n *node, u *user) error {
	ctx, cancel := context.WithTimeout(ctx, requestLimit)
	defer cancel()
	conn, err := fakelivekit.Join(ctx, n.http.Transport, "http://"+n.site.Public, u.token, c.room)
	if err != nil {
		return err
	}
	return conn.Close()
}

func (c *conference) work(ctx context.Context) {
	for f := c.host.fleet; ctx.Err() == nil; retry.Sleep(ctx, 2*time.Second) {
		// settle reads what these have done.
		_ = c.join(ctx, f.any(), &c.member)
		_ = c.put(ctx, f.any(), "/call/restrictions/", "restriction", oneOf("none", "muted", "removed"))
	}
}

// granted returns what LiveKit lets a user do.
func (c *conference) granted(u *user) string {
	may := "nothing"
	u.fleet.livekit.With(c.room, func(r fakelivekit.Room) {
		if p := r[u.id]; p != nil {
			may = map[bool]string{false: "listen", true: "speak"}[p.Permission.CanPublish]
		}
	})
	return may
}

// settle checks that no node has removed the host, and waits until LiveKit agrees with every node about the member.
func (c *conference) settle(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	h := &c.host.rec.h
	if may := c.granted(&c.host); may != "speak" {
		h.badCalls = append(h.badCalls, "the host has lost rights, and may do: "+may)
		return
	}
	for _, n := range c.host.fleet.nodes {
		err := poll(ctx, 5*pollEvery, func() error {
			var call struct {
				ID, May      string
				Participants []any
			}
			_, err := n.get(ctx, "/rooms/"+c.room+"/call", c.member.token, &call)
			may := c.granted(&c.member)
			if agrees := may == "nothing" && len(call.Participants) == 1 || may == call.May && len(call.Participants) == 2; !agrees || call.ID == "" {
				return errors.Join(err, fmt.Errorf("LiveKit allows %s, and the node shows %+v", may, call))
			}
			return err
		})
		if err != nil {
			h.badCalls = append(h.badCalls, fmt.Sprintf("node %d: %v", n.index, err))
			return
		}
	}
}
