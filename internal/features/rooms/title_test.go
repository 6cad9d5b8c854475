package rooms_test

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// A room is called what people call it, and has a name for links and commands.
func TestRoomTitles(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	for _, c := range []struct{ title, name string }{
		{"Küche", "kuche"},
		{"Team Nord", "team-nord"},
		{"  Ada’s Café №1 ☕ ", "adas-cafe-no1"},
		{"Große Straße", "grosse-strasse"},
		{"Вопросы", "room"},
		{"質問", "room-2"},
		{"Вопросы 3", "room-3"},
		{"küche!", "kuche-2"},
		{strings.Repeat("ü", 100), strings.Repeat("u", 55)},
	} {
		v, _, err := rooms.CreateRoom(t.Context(), n.Engine, ann, rooms.NewRoom{Title: c.title})
		if err != nil || v.Title != strings.TrimSpace(c.title) || v.Name != c.name {
			t.Errorf("%q: title %q, name %q, not %q: %v", c.title, v.Title, v.Name, c.name, err)
		}
	}
	for _, title := range []string{"KÜCHE", "\u200b", strings.Repeat("é", 101), "two\nlines", ""} {
		if v, _, err := rooms.CreateRoom(t.Context(), n.Engine, bob, rooms.NewRoom{Title: title}); err == nil {
			t.Errorf("%q is accepted: %+v", title, v)
		}
	}
	secret, _, err := rooms.CreateRoom(t.Context(), n.Engine, bob, rooms.NewRoom{Title: "Team Süd", Private: true})
	if err != nil {
		t.Fatal(err)
	}
	if v, _, err := rooms.CreateRoom(t.Context(), n.Engine, ann, rooms.NewRoom{Title: "Team Süd"}); err != nil || v.Name != secret.Name {
		t.Errorf("a private room shows in the name of another: %+v, %v", v, err)
	}
}

// Clients that know only names see what others see.
func TestRoomTitlesAndNamesChangeTogether(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann := n.AddUser("ann")
	made, _, err := rooms.CreateRoom(t.Context(), n.Engine, ann, rooms.NewRoom{Title: "kitchen"})
	if err != nil {
		t.Fatal(err)
	}
	room := made.ID
	live := n.AddClient(ann)
	change := func(c engine.RoomChange, title, name string) {
		t.Helper()
		v, _, err := rooms.UpdateRoom(t.Context(), n.Engine, ann, room, c)
		if err != nil || v.Title != title || v.Name != name {
			t.Errorf("title %q, name %q, not %q and %q: %v", v.Title, v.Name, title, name, err)
		}
	}
	change(engine.RoomChange{Title: new("Küche")}, "Küche", "kuche")
	live.Await(enginetest.Frame{Type: "room_updated", ID: room})
	change(engine.RoomChange{Title: new("Große Küche")}, "Große Küche", "grosse-kuche")
	change(engine.RoomChange{Name: new("grosse-kuche"), Topic: new("pots")}, "Große Küche", "grosse-kuche")
	change(engine.RoomChange{Title: new("Küche")}, "Küche", "grosse-kuche") // the name has been set
	change(engine.RoomChange{Title: new("Küche 2"), Name: new("k2")}, "Küche 2", "k2")
	change(engine.RoomChange{Name: new("cellar")}, "", "cellar")
	change(engine.RoomChange{Title: new("Keller"), Private: new(true)}, "Keller", "cellar")
	change(engine.RoomChange{Title: new("")}, "", "cellar")

	// A name that was given stays, even if it is the one that the title would have brought.
	if made, _, err = rooms.CreateRoom(t.Context(), n.Engine, ann, rooms.NewRoom{Name: "order-7", Title: "Order 7"}); err != nil {
		t.Fatal(err)
	}
	room = made.ID
	change(engine.RoomChange{Title: new("Blue bike")}, "Blue bike", "order-7")
}
