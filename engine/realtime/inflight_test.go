package realtime

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lxzan/gws"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/engine/internal/inflight"
	"github.com/klatch-chat/klatch/engine/socket"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
)

// fullRooms gives a user rooms of 8 KB each.
func (n *node) fullRooms(who account, count int) {
	for i := range count {
		room := rooms.NewRoom{Name: fmt.Sprint(who.Username, i), Topic: strings.Repeat("🍵", 1000), Data: engine.AppData(`"` + strings.Repeat("x", 4000) + `"`)}
		if _, _, err := rooms.CreateRoom(n.t.Context(), n.engine, who.who, room); err != nil {
			n.t.Fatal(err)
		}
	}
}

// fullMessages posts messages of the largest size.
func (n *node) fullMessages(who account, room engine.ID, count int) {
	for range count {
		n.post(who, room, strings.Repeat("x", 16<<10))
	}
}

// unread opens a connection over a pipe, sends frames, and reads nothing.
func (n *node) unread(frames ...fields) *gws.Conn {
	conn, _, err := gws.NewClient(gws.BuiltinEventHandler{}, &gws.ClientOption{Addr: n.url(), NewDialer: func() (gws.Dialer, error) { return n.config.pipes, nil }})
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { _ = conn.NetConn().Close() })
	for _, f := range frames {
		if err := conn.WriteMessage(gws.OpcodeText, must(json.Marshal(f))); err != nil {
			n.t.Fatal(err)
		}
	}
	return conn
}

// newPatientNode returns a node on pipes that evicts nobody for a minute.
func newPatientNode(t *testing.T) *node {
	return newNode(t, nodeConfig{pipes: pipenet.Listen(), sockets: socket.Config{WriteTimeout: time.Minute}})
}

func TestUnreadReadyIsBounded(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newPatientNode(t)
		ann, bob := n.register("ann"), n.register("bob")
		n.fullRooms(ann, 800)
		n.fullRooms(bob, 200)
		for range testenv.Rounds(9, 99) {
			n.unread(fields{"type": "hello", "token": ann.token})
		}
		time.Sleep(time.Second)
		if queued := n.sockets.Stats().QueueBytes; queued < 6<<20 || queued > 7<<20 {
			t.Errorf("%d bytes wait, want one ready", queued)
		}
		start := time.Now()
		if rooms := n.raw(client.JSON).hello(bob, "")["rooms"].([]any); len(rooms) != 200 || time.Since(start) > 0 {
			t.Errorf("another user has %d rooms after %v", len(rooms), time.Since(start))
		}
		last := n.raw(client.JSON)
		last.send(fields{"type": "hello", "token": ann.token})
		if refusal := last.next("error"); refusal["code"] != "rate_limited" || refusal["retry_after_ms"] == nil || time.Since(start) != inflight.Timeout {
			t.Errorf("after %v: %v", time.Since(start), refusal)
		}
		last.wantClose(engine.CloseRateLimited)
	})
}

func TestUnreadPagesAndReplaysAreBounded(t *testing.T) {
	t.Parallel()
	for _, replay := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			n := newPatientNode(t)
			ann, bob := n.register("ann"), n.register("bob")
			room := n.room("tea", ann, bob)
			frames := []fields{{"type": "hello", "token": ann.token}, {"type": "history", "room": "tea", "limit": 200}}
			if replay {
				frames = []fields{{"type": "hello", "token": ann.token, "cursor": n.engine.Position().Cursor()}}
			}
			n.fullMessages(bob, room, 60)
			for range 99 {
				n.unread(frames...)
			}
			time.Sleep(10 * time.Second)
			if queued := n.sockets.Stats().QueueBytes; queued < 1<<20 || queued > 5<<20 {
				t.Errorf("replay %v: %d bytes wait for one user", replay, queued)
			}
			other := n.raw(client.JSON)
			other.hello(bob, "")
			if ack := other.call(1, fields{"type": "history", "room": "tea"}); ack["type"] != "ack" {
				t.Errorf("another user: %v", ack)
			}
		})
	}
}

// Connections whose ready frames do not fit their user's share together receive them one after the other.
func TestLargeReadyHasAllRooms(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	ann := n.register("ann")
	n.fullRooms(ann, 300)
	everywhere(t, func(t *testing.T, f client.Format) {
		var all []*raw
		for range 3 {
			r, _, err := n.rawIn(t, f, nil)
			if err != nil {
				t.Fatal(err)
			}
			r.send(fields{"type": "hello", "token": ann.token})
			all = append(all, r)
		}
		for _, r := range all {
			if rooms := r.next("ready")["rooms"].([]any); len(rooms) != 300 {
				t.Errorf("%d rooms", len(rooms))
			}
		}
	})
}

// A client may request more pages at once than its queue holds.
func TestPagesAreShortAndEvictNobody(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	ann := n.register("ann")
	n.fullMessages(ann, n.room("tea", ann), 40)
	everywhere(t, func(t *testing.T, f client.Format) {
		r, _, err := n.rawIn(t, f, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.hello(ann, "")
		const atOnce = 20
		for ref := range int64(atOnce) {
			r.send(fields{"type": "history", "ref": ref + 1, "room": "tea", "limit": 200})
		}
		page, got := r.answer(atOnce), 0
		for ref := int64(atOnce + 1); ; ref++ {
			items, _ := page["items"].([]any)
			if size := len(must(json.Marshal(items))); len(items) == 0 || size > pagesize.Max {
				t.Fatalf("a page of %d messages and %d bytes: %v", len(items), size, page["message"])
			}
			if got += len(items); page["prev"] == nil {
				break
			}
			page = r.call(ref, fields{"type": "history", "room": "tea", "limit": 200, "before": page["prev"]})
		}
		if got != 40 {
			t.Errorf("%d messages", got)
		}
	})
}

func TestLongReadyIsEncodedLikeAnyNotice(t *testing.T) {
	t.Parallel()
	r := &engine.Ready{Type: "ready", User: engine.User{DisplayName: `"rooms":[`}, Rooms: make([]engine.RoomView, manyRooms+1), Cursor: "c"}
	r.Rooms[0].Topic, r.Rooms[manyRooms].Data = "tea\n", `{"rooms":[1]}`
	if got, want := wireJSON.Encode(r), socket.TextFrame(must(json.Marshal(r))); !bytes.Equal(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

// queueOf is a link whose queue has these sizes, one after the other and then again.
type queueOf struct {
	link
	sizes []int
	asked atomic.Int64
}

func (q *queueOf) Queued() int { return q.sizes[int(q.asked.Add(1)-1)%len(q.sizes)] }

// Other members can keep a slow client's queue filled. That must not use up its user's share.
func TestResponseIsSentAlthoughEventsFollow(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		sizes []int
		sent  bool
	}{{[]int{300 << 10, 360 << 10, 60 << 10, 120 << 10}, true}, {[]int{300 << 10}, false}} {
		synctest.Test(t, func(t *testing.T) {
			var sent atomic.Bool
			(&connection{link: &queueOf{sizes: c.sizes}}).whenSent(func() { sent.Store(true) })
			if time.Sleep(time.Second); sent.Load() != c.sent {
				t.Errorf("%v: sent is %v", c.sizes, sent.Load())
			}
		})
	}
}
