package realtime

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/engine/socketio"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// relayClient is a polling client that shows packets as they are.
type relayClient struct {
	*speaker
	id string
}

func (n *node) relayClient(t *testing.T, who account, recovery bool, moreAuth ...string) *relayClient {
	t.Helper()
	c := &relayClient{speaker: &speaker{node: n, http: &http.Client{Transport: &http.Transport{}, Timeout: patience}}}
	c.url = n.http.URL + "/socket.io/?EIO=4&transport=polling"
	var session, socket struct{ Sid string }
	noError(t, json.Unmarshal([]byte(must(c.get(nil))[1:]), &session))
	c.url += "&sid=" + session.Sid
	t.Cleanup(func() { c.post("1"); c.http.CloseIdleConnections() })
	before := n.engine.Stats().Sessions
	c.post(fmt.Sprintf(`40{"token":%q,"recovery":%t%s}`, who.token, recovery, strings.Join(moreAuth, "")))
	connected, _, _ := strings.Cut(must(c.get(nil)), "\x1e")
	noError(t, json.Unmarshal([]byte(connected[2:]), &socket))
	c.id = socket.Sid
	eventually(t, "a live session", func() bool {
		sockets := n.socketIO.Load().server.To(c.id).Sockets()
		return n.engine.Stats().Sessions > before && len(sockets) == 1 && sockets[0].Receiver().(*socketIOClient).session.Load() != nil
	})
	return c
}

func (n *node) relay(event string, rooms, except []string, attachments ...[]byte) {
	n.socketIO.Load().Relay(&socketio.Command{
		Kind: socketio.CommandEmit, Rooms: rooms, Except: except, Event: socketio.Payload{JSON: []byte(event), Attachments: attachments},
	})
}

// relayed returns the packets since the last call, without klatch's own events.
func (c *relayClient) relayed() (packets []string) {
	c.node.relay(`["end",0]`, []string{c.id}, nil)
	for {
		for packet := range strings.SplitSeq(must(c.get(nil)), "\x1e") {
			if packet == `42["end",0]` {
				return packets
			}
			if !strings.Contains(packet, `{"type":`) {
				packets = append(packets, packet)
			}
		}
	}
}

// TestRelayAudience checks who receives a broadcast of a fleet.
func TestRelayAudience(t *testing.T) {
	t.Parallel()
	n := newNode(t, nodeConfig{engine: engine.Config{External: func(token string) (engine.ExternalUser, error) {
		return engine.ExternalUser{Username: "42", Rooms: []string{"claimed"}}, nil
	}}})
	ann, bob, eve := n.register("ann"), n.register("bob"), n.register("eve")
	create := func(room rooms.NewRoom, members ...account) engine.ID {
		created, _, err := roomadmin.AdminCreateRoom(t.Context(), n.engine, engine.TheOperator, members[0].ID, room)
		noError(t, err)
		for _, m := range members[1:] {
			_, err := rooms.SetMember(t.Context(), n.engine, members[0].who, created.ID, m.ID, engine.RoleMember)
			noError(t, err)
		}
		return created.ID
	}
	order := create(rooms.NewRoom{Name: "bike", Key: "order:7", Private: true}, ann, bob)
	create(rooms.NewRoom{Name: "tea"}, ann)
	create(rooms.NewRoom{Name: "staff", Private: true}, bob)
	squatted := n.room("user-42", eve)
	_, _, err := rooms.CreateRoom(t.Context(), n.engine, eve.who, rooms.NewRoom{Name: "staff", Private: true})
	noError(t, err)

	native := n.raw(client.JSON)
	native.hello(ann, "")
	eventually(t, "a live session", func() bool { return n.engine.Stats().Sessions == 1 })
	clients := map[string]*relayClient{}
	for name, who := range map[string]account{"ann": ann, "ann2": ann, "bob": bob, "eve": eve, "sub": {token: "a.b.c"}} {
		clients[name] = n.relayClient(t, who, true)
	}
	reaches := func(to, except, want string) {
		t.Helper()
		n.relay(`["x",1]`, strings.Fields(to), strings.Fields(except))
		var got []string
		for name, c := range clients {
			for range c.relayed() {
				got = append(got, name)
			}
		}
		if slices.Sort(got); strings.Join(got, " ") != want {
			t.Errorf("to %q except %q reached %v, want %s", to, except, got, want)
		}
	}
	reaches("order:7", "", "ann ann2 bob")
	reaches("key:order:7 tea bike "+order.String()+" "+clients["bob"].id, "", "ann ann2 bob")
	reaches("tea", "", "ann ann2")
	reaches("claimed", "", "sub")
	reaches("sub:42", "", "sub")
	reaches(bob.ID.String(), "", "bob")
	reaches(clients["ann2"].id, "", "ann2")
	reaches("", "", "ann ann2 bob eve sub")
	reaches("", "order:7 sub:42", "eve")
	reaches("order:7", clients["ann"].id+" unknown", "ann2 bob")
	reaches("unknown key:tea sub:43 \x00 "+strings.Repeat("x", 1000), "", "")

	// A user's choice of a name neither attracts nor blocks events.
	reaches("user-42", "", "")
	reaches("user-42 staff", "", "bob")
	reaches(squatted.String(), "", "eve")
	reaches("", "user-42", "ann ann2 bob sub")

	_, err = rooms.Leave(t.Context(), n.engine, bob.who, order)
	noError(t, err)
	reaches("order:7", "", "ann ann2")

	// Any Socket.IO packet would have been an unreadable frame here.
	want(t, native.call(1, fields{"type": "ping"}), fields{"type": typePong})
}

// TestRelayEvents checks that a fleet can neither forge klatch's events, nor change a
// client's offset, nor send what would end its connection.
func TestRelayEvents(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	ann := n.register("ann")
	recovering, plain := n.relayClient(t, ann, true), n.relayClient(t, ann, false)
	const binary = `["x",{"_placeholder":true,"num":0},"text"`
	for _, c := range []struct {
		event             string
		attachments       int
		plain, recovering string
	}{
		{`["x",{"a":"b"}]`, 0, `42["x",{"a":"b"}]`, `42["x",{"a":"b"}]`},
		{`["x",["b"]]`, 0, `42["x",["b"]]`, `42["x",["b"]]`},
		{`["x",1,"text"]`, 0, `42["x",1,"text"]`, `42["x",1,"text",null]`},
		{`["refresh"]`, 0, `42["refresh"]`, `42["refresh",null]`},
		{binary + "]", 1, "451-" + binary + "] b", "451-" + binary + ",null] b"},
		{event: binary + "]", attachments: maxAttachments + 1},
		{event: `["x",{"_placeholder":true,"num":1}]`, attachments: 1},
		{event: `["x","` + strings.Repeat("x", n.sockets.Config().ReadLimit) + `"]`},
		{event: `["message",{}]`}, {event: `["m\u0065ssage",{}]`}, {event: `["reset",{}]`}, {event: `["checkpoint",{}]`}, {event: `["error",{}]`},
		{event: `["pin_changed",{}]`}, {event: `["disconnect"]`}, {event: `[]`}, {event: `[null]`}, {event: `["x"`}, {event: ``},
	} {
		n.relay(c.event, nil, nil, make([][]byte, c.attachments)...)
		if got := strings.Join(plain.relayed(), " "); got != c.plain {
			t.Errorf("%.60s without recovery: got %.60s", c.event, got)
		}
		if got := strings.Join(recovering.relayed(), " "); got != c.recovering {
			t.Errorf("%.60s: got %.60s", c.event, got)
		}
	}

	// Four times a queue of volatile events does not end a client that is not polling.
	event := socketio.Payload{JSON: []byte(`["x",["` + strings.Repeat("x", 4<<10) + `"]]`)}
	for range 1000 {
		n.socketIO.Load().Relay(&socketio.Command{Kind: socketio.CommandEmit, Volatile: true, Event: event})
	}
	if got := len(plain.relayed()); got == 0 || got > 4 {
		t.Errorf("%d volatile events arrived", got)
	}
}
