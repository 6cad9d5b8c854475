package e2e_test

import (
	"bytes"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/lxzan/gws"

	"github.com/klatch-chat/klatch/engine/client"
)

var watchRounds = flag.Int("watch.rounds", 0, "compare the cost of watching over Socket.IO and WebSocket, in so many rounds")

const hallMembers, hallReactions = 1000, 500

// hallAudience counts what all clients receive.
type hallAudience struct {
	gws.BuiltinEventHandler
	ready, complete, bytes atomic.Int64
	total                  []byte
}

func (a *hallAudience) OnMessage(conn *gws.Conn, m *gws.Message) {
	defer m.Close()
	frame := m.Bytes()
	a.bytes.Add(int64(len(frame)))
	switch {
	case string(frame) == "2": // Engine.IO's ping
		_ = conn.WriteString("3")
	case bytes.Contains(frame, []byte(`"type":"ready"`)):
		a.ready.Add(1)
	case bytes.Contains(frame, a.total):
		if _, counted := conn.Session().Load("complete"); !counted {
			conn.Session().Store("complete", true)
			a.complete.Add(1)
		}
	}
}

// hallProtocol has the formats of a client's frames: hello takes a token and a room, react a message.
type hallProtocol struct{ name, path, hello, react string }

// TestWatchCost lets half of a room of 1,000 react within ten seconds, and measures the node until all have the total.
func TestWatchCost(t *testing.T) {
	if *watchRounds == 0 {
		t.Skip("a measurement: set -watch.rounds")
	}
	const socketIO, emit = "/socket.io/?EIO=4&transport=websocket", `421["react",{"id":%q,"emoji":"👍"}]`
	protocols := []hallProtocol{
		{"watching WebSocket", "/api/v1/ws", `{"type":"hello","token":%q,"watch":{"rooms":[%q]}}`, `{"type":"react","ref":1,"id":%q,"emoji":"👍"}`},
		{"watching Socket.IO", socketIO, `40{"token":%q,"watch":{"rooms":[%q]}}`, emit},
		{"plain Socket.IO", socketIO, `40{"token":%[1]q}`, emit},
	}
	cpu := make([][]float64, len(protocols))
	for range *watchRounds {
		for i, p := range protocols {
			if !t.Run(p.name, func(t *testing.T) { cpu[i] = append(cpu[i], p.measure(t)) }) {
				return
			}
		}
	}
	median := func(i int) float64 { slices.Sort(cpu[i]); return cpu[i][len(cpu[i])/2] }
	for i, p := range protocols {
		t.Logf("%s: a median of %.2f s of CPU, %.2f times the first", p.name, median(i), median(i)/median(0))
	}
	if median(1) > 1.3*median(0) {
		t.Error("watching costs over 1.3 times as much with Socket.IO")
	}
}

func (p hallProtocol) measure(t *testing.T) (cpu float64) {
	n := newGroup(t, buildKlatch(t), 1).nodes[0]
	audience := &hallAudience{total: fmt.Append(nil, `"count":`, hallReactions)}
	var room, message struct{ ID string }
	var tokens []string
	for i := range hallMembers {
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"sub": fmt.Sprint("user", i), "rooms": []string{"hall"}, "exp": time.Now().Add(time.Hour).Unix()}).SignedString([]byte(groupSecret))
		mustSucceed(t, err)
		mustSucceed(t, client.REST{URL: n.url(), Token: token}.Do(t.Context(), http.MethodGet, "/rooms/hall", nil, &room))
		tokens = append(tokens, token)
	}
	mustSucceed(t, client.REST{URL: n.url(), Token: tokens[0]}.Do(t.Context(), http.MethodPost, "/rooms/hall/messages", map[string]string{"body": "Tea?"}, &message))
	var conns []*gws.Conn
	for _, token := range tokens {
		conn, _, err := gws.NewClient(audience, &gws.ClientOption{Addr: "ws://" + n.addr + p.path})
		mustSucceed(t, err)
		t.Cleanup(func() { _ = conn.NetConn().Close() })
		mustSucceed(t, conn.WriteString(fmt.Sprintf(p.hello, token, room.ID)))
		go conn.ReadLoop()
		conns = append(conns, conn)
	}
	await(t, "all are ready", func() bool { return audience.ready.Load() == hallMembers })

	before, pace := n.cpu(), time.Tick(10*time.Second/hallReactions)
	audience.bytes.Store(0)
	for _, conn := range conns[:hallReactions] {
		<-pace
		mustSucceed(t, conn.WriteString(fmt.Sprintf(p.react, message.ID)))
	}
	await(t, "all have the total", func() bool { return audience.complete.Load() == hallMembers })
	cpu = n.cpu() - before
	t.Logf("%.2f s of CPU, %.1f MB", cpu, float64(audience.bytes.Load())/1e6)
	return cpu
}
