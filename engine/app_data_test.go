package engine_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

func TestChangeDataOfAMessage(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("lobby", ann, bob)
	reader := n.connect(bob, "")
	m, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: "offer", Data: `{"price":5}`})
	n.ok(err)
	change := func(c engine.MessageChange) error {
		_, _, err := n.ChangeMessage(t.Context(), ann, room, m.ID, c)
		return err
	}
	want := func(body, data string, edited bool) {
		t.Helper()
		newest, err := n.store.Newest(room, 50, bob.User)
		n.ok(err)
		var p engine.Page
		n.ok(json.Unmarshal(newest.JSON, &p))
		one, err := n.Message(bob, room, m.ID)
		n.ok(err)
		for _, got := range []engine.Message{one, p.Items[0]} {
			if got.Body != body || string(got.Data) != data || (got.EditedAt != 0) != edited {
				t.Errorf("got %q, %s, edited at %d; want %q, %s, %v", got.Body, got.Data, got.EditedAt, body, data, edited)
			}
		}
	}
	want("offer", `{"price":5}`, false)
	n.ok(change(engine.MessageChange{Body: new("offer"), Data: `{ "price": 4 }`}))
	want("offer", `{"price":4}`, false)
	if v := reader.await("new data", is("message_data", m.ID)); string(v.Data) != `{"price":4}` {
		t.Errorf("received %s", v.Data)
	}
	n.ok(change(engine.MessageChange{Body: new("last offer")}))
	want("last offer", `{"price":4}`, true)

	largest := `"` + strings.Repeat("<", 4<<10-2) + `"`
	n.ok(change(engine.MessageChange{Data: engine.AppData(largest)}))
	n.refusedAs(change(engine.MessageChange{Body: new("lost"), Data: engine.AppData("[" + largest + "]")}), engine.CodeTooLarge, "data too_long")
	want("last offer", largest, true)
	n.ok(change(engine.MessageChange{Data: `["\ud83d","\uD83D\uDE00","\\ud83d","\ude00\ud83d"]`}))
	want("last offer", "[\"\uFFFD\",\"\\uD83D\\uDE00\",\"\\\\ud83d\",\"\uFFFD\uFFFD\"]", true)
	n.ok(change(engine.MessageChange{Data: "null"}))
	want("last offer", "", true)

	_, err = n.AdminChangeMessage(t.Context(), engine.TheOperator, m.ID, engine.MessageChange{Data: `"sold"`})
	n.ok(err)
	want("last offer", `"sold"`, true)
	_, err = n.Delete(t.Context(), ann, room, m.ID)
	n.ok(err)
	want("", "", false)

	m, _, err = n.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: "aside", ReplyTo: m.ID, Data: engine.AsideData})
	n.ok(err)
	n.refusedAs(change(engine.MessageChange{Data: "null"}), engine.CodeInvalidField, "data malformed")
}

func TestDataOfARoom(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	reader := n.connect(ann, "")
	r, _, err := rooms.CreateRoom(t.Context(), n.Engine, ann, rooms.NewRoom{Name: "order", Data: `{ "item": 7 }`})
	n.ok(err)
	if v := reader.await("the room", is("room_created", r.ID)); r.Data != `{"item":7}` || string(v.Data) != `{"item":7}` {
		t.Errorf("created with %s, received %s", r.Data, v.Data)
	}
	for _, step := range [][2]engine.AppData{{"", `{"item":7}`}, {"8", "8"}, {"null", ""}} {
		r, _, err = rooms.UpdateRoom(t.Context(), n.Engine, ann, r.ID, engine.RoomChange{Topic: new("topic"), Data: step[0]})
		if n.ok(err); r.Data != step[1] {
			t.Errorf("after %q the data is %q", step[0], r.Data)
		}
	}
	reader.await("new data", func(v notice) bool { return v.Type == "room_updated" && string(v.Data) == "8" })
	_, _, err = rooms.UpdateRoom(t.Context(), n.Engine, ann, r.ID, engine.RoomChange{Data: "{"})
	n.refusedAs(err, engine.CodeInvalidField, "data malformed")

	direct, _, err := rooms.DirectRoom(t.Context(), n.Engine, ann, []engine.ID{bob.User})
	n.ok(err)
	_, err = roomadmin.AdminUpdateRoom(t.Context(), n.Engine, engine.TheOperator, direct.ID, engine.RoomChange{Data: "1"})
	n.ok(err)
	if direct, err = n.Room(bob, direct.ID); err != nil || direct.Data != "1" {
		t.Errorf("the direct room has %q: %v", direct.Data, err)
	}
}

func TestSystemMessages(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, impostor, operator := n.AddUser("ann"), n.AddUser("system"), engine.TheOperator
	r, _, err := rooms.CreateRoom(t.Context(), n.Engine, ann, rooms.NewRoom{Name: "order", Private: true})
	n.ok(err)
	reader := n.connect(ann, "")
	paid := engine.NewMessage{Room: r.ID, Body: "@ann has paid", Nonce: "paid"}
	_, _, err = n.PostSystem(t.Context(), impostor, paid)
	n.refusedAs(err, engine.CodeForbidden, "")
	m, _, err := n.PostSystem(t.Context(), operator, paid)
	n.ok(err)
	again, _, err := n.PostSystem(t.Context(), operator, paid)
	if n.ok(err); !m.System || !again.System || again.ID != m.ID {
		t.Errorf("posted %+v, and again %+v", m, again)
	}
	if v := reader.await("the message", is("message", m.ID)); !v.Author.Bot || v.Author.ID != engine.SystemUser() || !strings.HasPrefix(v.Author.Username, "system-") {
		t.Errorf("its author is %+v", v.Author)
	}
	if v, err := n.Room(ann, r.ID); err != nil || v.Members != 1 || v.Unread != 1 || v.Mentions != 1 {
		t.Errorf("the room is %+v: %v", v, err)
	}
	_, err = n.AdminChangeMessage(t.Context(), operator, m.ID, engine.MessageChange{Body: new("refunded")})
	n.ok(err)
	reader.await("the edit", is("message_edited", m.ID))

	m, _, err = n.PostSystem(t.Context(), operator, engine.NewMessage{Room: r.ID, Stream: true})
	n.ok(err)
	w := writer{n, operator, m}
	w.add("packing")
	n.refusedAs(writer{n, ann, m}.try("!", nil), engine.CodeForbidden, "")
	_, err = w.finish(nil)
	n.ok(err)
	writer{n, ann, m}.wantStored("packing", engine.StreamFinished)

	_, _, _, err = accounts.IssueBotToken(t.Context(), n.Engine, operator, m.User, accounts.BotToken{})
	n.refusedAs(err, engine.CodeConflict, "")
	_, _, err = accounts.ChangeAccount(t.Context(), n.Engine, operator, m.User, accounts.AccountChange{Password: new("correct horse")})
	n.refusedAs(err, engine.CodeConflict, "")
	_, err = accounts.DeleteAccount(t.Context(), n.Engine, operator, m.User)
	n.refusedAs(err, engine.CodeConflict, "")
	_, _, err = accounts.ChangeAccount(t.Context(), n.Engine, operator, m.User, accounts.AccountChange{DisplayName: new("The Shop")})
	n.ok(err)
}
