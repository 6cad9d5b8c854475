package rooms_test

import (
	"net/url"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/text/eventline"
)

func TestAddedLine(t *testing.T) {
	t.Parallel()
	n, ctx := enginetest.Open(t, engine.Config{}), t.Context()
	ada, bob, fay := n.AddUser("ada"), n.AddUser("bob"), n.AddUser("channel") // in a message, this name mentions all
	room := n.AddRoom("coffee", ada, bob)
	for range 2 {
		call := &feature.Call{Engine: n.Engine, Who: ada, Room: room, Query: url.Values{"announce": {"true"}}}
		if _, err := rooms.Announcing(ctx, call, fay.User, func() (engine.Receipt, error) {
			return rooms.SetMember(ctx, n.Engine, ada, room, fay.User, engine.RoleMember)
		}); err != nil {
			t.Fatal(err)
		}
	}
	page, err := n.History(bob, room, engine.Range{Limit: 10})
	if err != nil || len(page.Items) != 1 {
		t.Fatalf("want one line: %+v, %v", page, err)
	}
	line := page.Items[0]
	if line.Event != "added" || line.User != ada.User || line.Body != "Added @channel to this room." || !slices.Equal(line.Mentions, []engine.ID{fay.User}) {
		t.Errorf("the line is %+v", line)
	}

	for who, want := range map[*engine.Identity]int{bob: 0, fay: 1} {
		cached, err1 := n.Room(who, room)
		scanned, err2 := n.Engine.Store().UnreadAfter(room, who.User, engine.ID{})
		concern, err3 := n.ConcernOf(who.User, cached.Room, &line)
		if err := engine.FirstError(err1, err2, err3); err != nil || cached.Unread != want || scanned.Messages != want || concern.Unread != (want == 1) {
			t.Errorf("want %d unread: %+v, %+v, %+v, %v", want, cached, scanned, concern, err)
		}
	}

	for body, data := range map[string]string{line.Body: ` {"klatch": {"event": "added"}}`, eventline.ArrivalBody: eventline.ArrivalData} {
		if _, _, err := n.Post(ctx, bob, engine.NewMessage{Room: room, Body: body, Data: data}); err == nil {
			t.Errorf("a member has posted the line %q", body)
		}
		m, _, err := n.ChangeMessage(ctx, bob, room, n.AddPost(bob, room, body).ID, engine.MessageChange{Data: engine.AppData(data)})
		if err != nil || m.Event != "" {
			t.Errorf("after a change of its data: %+v, %v", m, err)
		}
	}
	if _, _, err := n.Edit(ctx, ada, room, line.ID, eventline.AddedBody("bob")); err == nil {
		t.Error("its author has changed the line")
	}
}

// More lines than a count looks at do not hide the message that follows them.
func TestMessageAfterManyLines(t *testing.T) {
	t.Parallel()
	n := enginetest.Open(t, engine.Config{})
	ada, bob := n.AddUser("ada"), n.AddUser("bob")
	room := n.AddRoom("coffee", ada, bob)
	for range 410 {
		if _, _, err := n.Post(t.Context(), ada, engine.NewMessage{Room: room, Body: eventline.ArrivalBody, Data: eventline.ArrivalData, EventLine: true}); err != nil {
			t.Fatal(err)
		}
	}
	n.AddPost(ada, room, "welcome")
	if v, err := n.Room(bob, room); err != nil || v.Unread != 1 {
		t.Errorf("%d are unread: %v", v.Unread, err)
	}
}
