package realtime

import (
	"encoding/base64"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// TestContract holds every frame of the contract, in both formats.
func TestContract(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, f client.Format) { contract(t, f) })
}

// contract speaks every frame and returns the connections.
func contract(t *testing.T, f client.Format) []*raw {
	n := newNode(t)
	ann, bob := n.register("ann"), n.register("bob")
	lobby := n.room("lobby", ann)
	a, b := n.raw(f), n.raw(f)
	conversation{t, n, a, b, ann, bob, lobby}.run()
	again := n.raw(f)
	if ready := again.hello(ann, "garbage"); ready["resumed"] != false {
		t.Errorf("garbage was resumed: %v", ready)
	}
	again.next("reset")
	return []*raw{a, b, again}
}

type conversation struct {
	t        *testing.T
	n        *node
	a, b     *raw
	ann, bob account
	lobby    engine.ID
}

func (c conversation) run() {
	cursor := c.open()
	id := c.posting()
	c.changing(id)
	c.pages(id)
	c.fleeting(id)
	c.streaming()
	c.community()
	c.blocking()
	c.threading()
	c.naming()
	c.leaving()
	c.rooms()
	c.resuming(cursor)
}

func (c conversation) open() (cursor string) {
	ready := c.a.hello(c.ann, "")
	want(c.t, ready, fields{"resumed": false, "node": c.n.store.Origin().String(),
		"heartbeat": fields{"interval_ms": int64(25000), "timeout_ms": int64(20000)}, "max_message": int64(16 << 10)})
	if at, err := time.Parse(time.RFC3339, ready["at"].(string)); err != nil || time.Since(at).Abs() > time.Hour {
		c.t.Errorf("the node's clock is at %v: %v", ready["at"], err)
	}
	want(c.t, ready["user"].(fields), fields{"id": c.ann.ID.String(), "username": "ann"})
	want(c.t, ready["rooms"].([]any)[0].(fields), fields{"id": c.lobby.String(), "name": "lobby", "role": "owner", "last": nil, "last_read": ""})
	want(c.t, c.a.call(1, fields{"type": "ping"}), fields{"type": "pong"})
	c.b.hello(c.bob, "")
	joined := c.b.call(2, fields{"type": "join", "room": "lobby"})
	want(c.t, joined, fields{"type": "ack"})
	want(c.t, joined["room"].(fields), fields{"id": c.lobby.String(), "role": "member", "members": int64(2)})
	want(c.t, c.a.next("member_joined"), fields{"room": c.lobby.String(), "user": c.bob.ID.String(), "username": "bob", "role": "member"})
	return ready["cursor"].(string)
}

func (c conversation) posting() (id string) {
	c.a.send(fields{"type": "post", "ref": int64(3), "room": c.lobby.String(), "body": "héllo @bob <b>", "nonce": "n1"})
	echo := c.a.next("message") // the echo comes first, the ack in the same write
	ack := c.a.answer(3)
	want(c.t, echo, fields{"body": "héllo @bob <b>", "nonce": "n1", "user": c.ann.ID.String(), "room": c.lobby.String(), "id": ack["id"], "at": ack["at"]})
	want(c.t, echo, fields{"mentions": []any{c.bob.ID.String()}})
	want(c.t, ack, fields{"type": "ack", "position": c.n.engine.Position().String()})
	if !reflect.DeepEqual(c.b.next("message"), echo) {
		c.t.Error("bob was told something else than ann")
	}
	reply := c.b.call(4, fields{"type": "post", "room": "lobby", "body": "hi", "reply_to": ack["id"]})
	want(c.t, c.a.next("message"), fields{"id": reply["id"], "reply_to": ack["id"]})
	return ack["id"].(string)
}

func (c conversation) changing(id string) {
	ack := c.a.call(5, fields{"type": "edit", "id": id, "body": "better"})
	want(c.t, ack, fields{"type": "ack", "position": c.n.engine.Position().String()})
	want(c.t, c.b.next("message_edited"), fields{"id": id, "room": c.lobby.String(), "body": "better", "user": c.ann.ID.String()})
	c.b.call(6, fields{"type": "react", "id": id, "emoji": "👍"})
	want(c.t, c.a.next("reaction"), fields{"id": id, "emoji": "👍", "count": int64(1), "user": c.bob.ID.String()})
	c.b.call(7, fields{"type": "react", "id": id, "emoji": "👍", "remove": true})
	want(c.t, c.a.next("reaction"), fields{"remove": true, "count": int64(0)})
	gone := c.a.call(8, fields{"type": "post", "room": "lobby", "body": "oops"})
	c.a.call(9, fields{"type": "delete", "id": gone["id"]})
	want(c.t, c.b.next("message_deleted"), fields{"id": gone["id"], "room": c.lobby.String(), "user": c.ann.ID.String()})
}

func (c conversation) streaming() {
	id := c.a.call(40, fields{"type": "post", "room": "lobby", "body": "", "stream": true})["id"]
	want(c.t, c.a.call(41, fields{"type": "append", "id": id, "text": "süß"}), fields{"offset": int64(5)})
	want(c.t, c.b.next("delta"), fields{"id": id, "room": c.lobby.String(), "offset": int64(0), "text": "süß"})
	want(c.t, c.a.call(42, fields{"type": "append", "id": id, "text": "!", "offset": int64(6)}), fields{"code": "conflict"})
	c.a.call(43, fields{"type": "edit", "id": id, "data": fields{"steps": []any{int64(1), 0.5}}})
	want(c.t, c.b.next("message_data"), fields{"id": id, "data": fields{"steps": []any{int64(1), 0.5}}})
	c.a.call(44, fields{"type": "finish", "id": id, "data": nil})
	if removed := c.b.next("message_data"); removed["id"] != id || len(removed) != 3 {
		c.t.Errorf("without data: %v", removed)
	}
	want(c.t, c.b.next("message_edited"), fields{"id": id, "body": "süß", "stream": "finished"})
}

func (c conversation) community() {
	_, err := community.ChangeCommunity(testContext(c.t), c.n.engine, engine.TheOperator, community.CommunityChange{Name: new("Chess club")})
	noError(c.t, err)
	c.b.next("community_changed")
	_, err = community.SetEmoji(testContext(c.t), c.n.engine, engine.TheOperator, "party", engine.StoredFile{Hash: engine.FileHash{1}, Size: 1})
	noError(c.t, err)
	c.b.next("emoji_changed")
}

func (c conversation) blocking() {
	for _, blocked := range []bool{true, false} {
		_, err := people.Block(testContext(c.t), c.n.engine, &engine.Identity{User: c.bob.ID}, c.ann.ID, blocked)
		noError(c.t, err)
		want(c.t, c.b.next("block_changed"), fields{"id": c.ann.ID.String(), "blocked": blocked})
	}
}

func (c conversation) threading() {
	root := c.a.call(50, fields{"type": "post", "room": "lobby", "body": "why?"})["id"]
	reply := c.b.call(51, fields{"type": "post", "room": "lobby", "body": "because", "reply_to": root, "thread_only": true})["id"]
	for c.a.next("activity_changed")["id"] != root { // past those of earlier replies
	}
	activity := c.a.call(52, fields{"type": "activity", "limit": int64(1)})
	entry := activity["items"].([]any)[0].(fields)
	want(c.t, entry, fields{"kind": "thread", "unread": true})
	want(c.t, entry["root"].(fields)["thread"].(fields), fields{"replies": int64(1), "participants": []any{c.bob.ID.String()}})
	want(c.t, activity["rooms"].([]any)[0].(fields), fields{"room": c.lobby.String(), "unread": int64(1)})
	for _, page := range []struct{ option, value, newest any }{{"collapsed", true, root}, {"collapsed", false, reply}, {"thread", root, reply}} {
		items := c.a.call(53, fields{"type": "history", "room": "lobby", "limit": int64(1), page.option.(string): page.value})["items"].([]any)
		want(c.t, items[0].(fields), fields{"id": page.newest})
	}
	c.a.call(54, fields{"type": "read_thread", "id": reply})
	c.a.call(55, fields{"type": "follow", "id": root, "remove": true})
	want(c.t, c.a.call(56, fields{"type": "thread", "id": root}), fields{"following": false, "last_read": reply, "unread": int64(0)})
}

func (c conversation) pages(id string) {
	want(c.t, c.b.call(57, fields{"type": "get", "paths": []any{"/me"}}), fields{"responses": []any{fields{"status": int64(400)}}}) // this node has no REST
	page := c.b.call(10, fields{"type": "history", "room": "lobby", "limit": int64(2)})
	if items := page["items"].([]any); len(items) != 2 || page["next"] != nil || page["prev"] == nil {
		c.t.Errorf("newest page: %v", page)
	}
	page = c.b.call(11, fields{"type": "history", "room": "lobby", "before": page["prev"]})
	want(c.t, page["items"].([]any)[0].(fields), fields{"id": id, "body": "better"})
	page = c.b.call(12, fields{"type": "history", "room": "lobby", "after": id})
	if len(page["items"].([]any)) != 2 {
		c.t.Errorf("after the first: %v", page)
	}
	page = c.b.call(13, fields{"type": "history", "room": "lobby", "around": id, "limit": int64(200)})
	if len(page["items"].([]any)) != 3 {
		c.t.Errorf("around the first: %v", page)
	}
	page = fields{"incomplete": true}
	for page["incomplete"] == true { // while the machine is busy
		page = c.b.call(31, fields{"type": "search", "q": "bett in:lobby from:ann", "limit": int64(1)})
	}
	want(c.t, page["items"].([]any)[0].(fields), fields{"id": id, "body": "better", "marks": []any{[]any{int64(0), int64(6)}}})
	want(c.t, page, fields{"next": nil, "incomplete": false})
	page = c.b.call(32, fields{"type": "search", "q": "«better» OR best -rf -from:bob after:25.12.2000", "time_zone": "Europe/Berlin", "language": "de"})
	want(c.t, page["items"].([]any)[0].(fields), fields{"id": id})
	want(c.t, page, fields{"excluded": []any{"-rf"}, "literal": `«better» OR best "-rf" -from:bob after:25.12.2000`})
	c.n.room("silent", c.ann)
	page = c.b.call(14, fields{"type": "history", "room": "silent"})
	want(c.t, page, fields{"items": []any{}, "prev": nil, "next": nil})
}

func (c conversation) fleeting(id string) {
	c.b.call(20, fields{"type": "read", "room": "lobby", "id": id})
	want(c.t, c.a.next("read"), fields{"room": c.lobby.String(), "id": id, "user": c.bob.ID.String()})
	c.b.call(21, fields{"type": "typing", "room": "lobby"})
	want(c.t, c.a.next("typing"), fields{"room": c.lobby.String(), "user": c.bob.ID.String()})
	c.b.call(22, fields{"type": "presence", "status": "busy"})
	c.a.find("bob's being busy", func(f fields) bool { return f["type"] == "presence" && f["status"] == "busy" })
	data := fields{"n": int64(1), "deep": []any{true, nil, "x", 1.5}}
	want(c.t, c.b.call(23, fields{"type": "signal", "room": "lobby", "name": "app.ring", "data": data}), fields{"type": "ack"})
	want(c.t, c.a.next("signal"), fields{"room": c.lobby.String(), "user": c.bob.ID.String(), "name": "app.ring", "data": data})
}

func (c conversation) naming() {
	name := "Bobby"
	if _, _, _, err := accounts.UpdateMe(testContext(c.t), c.n.engine, c.bob.who, accounts.ProfileChange{DisplayName: &name}); err != nil {
		c.t.Fatal(err)
	}
	want(c.t, c.a.next("user_updated"), fields{"id": c.bob.ID.String(), "username": "bob", "display_name": name})
}

func (c conversation) leaving() {
	want(c.t, c.b.call(30, fields{"type": "leave", "room": "lobby"}), fields{"type": "ack", "position": c.n.engine.Position().String()})
	want(c.t, c.a.next("member_left"), fields{"room": c.lobby.String(), "user": c.bob.ID.String(), "by": c.bob.ID.String()})
	want(c.t, c.b.call(31, fields{"type": "post", "room": "lobby", "body": "x"}), fields{"type": "error", "code": "forbidden"})
}

// rooms are made, changed and deleted by REST; the sessions hear of it.
func (c conversation) rooms() {
	ctx := testContext(c.t)
	v, _, err := rooms.CreateRoom(ctx, c.n.engine, c.ann.who, rooms.NewRoom{Name: "plans"})
	if err != nil {
		c.t.Fatal(err)
	}
	c.a.find("the new room", func(f fields) bool { return f["type"] == "room_created" && f["name"] == "plans" })
	topic := "what to do"
	if _, _, err := rooms.UpdateRoom(ctx, c.n.engine, c.ann.who, v.ID, engine.RoomChange{Topic: &topic}); err != nil {
		c.t.Fatal(err)
	}
	want(c.t, c.a.next("room_updated"), fields{"id": v.ID.String(), "topic": topic, "name": "plans"})
	old, _, err := c.n.engine.Post(ctx, c.ann.who, engine.NewMessage{Room: v.ID, Body: "old"})
	noError(c.t, err)
	_, err = c.n.engine.EnableExpiry(ctx)
	noError(c.t, err)
	_, _, err = c.n.engine.Expire(ctx, v.ID, old.At+1)
	noError(c.t, err)
	want(c.t, c.a.next("messages_expired"), fields{"room": v.ID.String()})
	if _, err := rooms.DeleteRoom(ctx, c.n.engine, c.ann.who, v.ID); err != nil {
		c.t.Fatal(err)
	}
	want(c.t, c.a.next("room_deleted"), fields{"id": v.ID.String(), "room": v.ID.String()})
}

// resuming gets all of it again, in a second session, and then a checkpoint (I5).
func (c conversation) resuming(cursor string) {
	r := c.n.raw(c.a.format)
	want(c.t, r.hello(c.ann, cursor), fields{"resumed": true, "cursor": cursor})
	want(c.t, r.next("message"), fields{"nonce": "n1"})
	want(c.t, r.next("checkpoint"), fields{"cursor": c.n.engine.Position().String()})
	c.a.mu.Lock()
	defer c.a.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	c.a.frames = append(c.a.frames, r.frames...)
}

// want checks some fields of a frame. Cursors of the same events are equal, whatever
// else they say of them.
func want(t testing.TB, got, want fields) {
	t.Helper()
	for k, v := range want {
		g, ok := got[k]
		if k == "cursor" && ok && sameEvents(g, v) {
			continue
		}
		if !ok || !reflect.DeepEqual(g, v) {
			t.Errorf("%s is %v, not %v, in %v", k, g, v, got)
		}
	}
}

// sameEvents reports whether two cursors cover the same events.
func sameEvents(a, b any) bool {
	p, err := engine.ParsePosition(fmt.Sprint(a))
	q, err2 := engine.ParsePosition(fmt.Sprint(b))
	return err == nil && err2 == nil && p.Equal(q)
}

// TestSignalFormats: what one format can say and the other cannot is shown as the contract has it.
func TestSignalFormats(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	ann, bob := n.register("ann"), n.register("bob")
	n.room("lobby", ann, bob)
	inJSON, inCBOR := n.raw(client.JSON), n.raw(client.CBOR)
	inJSON.hello(ann, "")
	inCBOR.hello(bob, "")
	eventually(t, "two live sessions", func() bool { return n.engine.Stats().Sessions == 2 }) // ready comes before that
	bytes := []byte{0, 1, 0xFE, 0xFF}
	inCBOR.send(fields{"type": "signal", "room": "lobby", "name": "blob", "data": fields{"list": []any{bytes}, "n": int64(1) << 60}})
	want(t, inJSON.next("signal"), fields{"data": fields{"list": []any{base64.StdEncoding.EncodeToString(bytes)}, "n": int64(1) << 60}})
	want(t, inCBOR.next("signal"), fields{"data": fields{"list": []any{bytes}, "n": int64(1) << 60}})
	inJSON.send(fields{"type": "signal", "room": "lobby", "name": "number", "data": []any{int64(1) << 60, 1e30, 0.5}})
	want(t, inCBOR.next("signal"), fields{"data": []any{int64(1) << 60, 1e30, 0.5}})
	inJSON.send(fields{"type": "signal", "room": "lobby", "name": "empty"})
	if got := inCBOR.next("signal"); got["data"] != nil {
		t.Errorf("data of a signal without: %v", got)
	}
}

// TestAckOrder: the acks of posts come in the order of the posts, however many are under way.
func TestAckOrder(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, f client.Format) {
		n := newNode(t)
		ann := n.register("ann")
		n.room("lobby", ann)
		r := n.raw(f)
		r.hello(ann, "")
		const posts = 5 * postsAtOnce
		for i := range posts {
			r.send(fields{"type": "post", "ref": int64(i + 1), "room": "lobby", "body": fmt.Sprint(i)})
		}
		last := ""
		for i := range posts {
			ack := r.next("ack")
			id := ack["id"].(string)
			if ack["ref"] != int64(i+1) || id <= last {
				t.Fatalf("ack %d is %v after %s", i, ack, last)
			}
			last = id
		}
	})
}
