package rooms_test

import (
	"errors"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// TestI9LeaveDirectRoom: people can leave a direct room, nobody brings them back, and they
// come back when they want to.
func TestI9LeaveDirectRoom(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	open := func(who, with *engine.Identity) engine.RoomView {
		t.Helper()
		r, _, err := rooms.DirectRoom(t.Context(), n.Engine, who, []engine.ID{with.User})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	d := open(ann, bob)
	if _, err := rooms.Leave(t.Context(), n.Engine, bob, d.ID); err != nil {
		t.Fatal(err)
	}
	open(ann, bob)
	n.AddPost(ann, d.ID, "are you there?")
	if _, err := n.Room(bob, d.ID); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("bob is in the room that he left: %v", err)
	}
	if again := open(bob, ann); again.ID != d.ID || again.Role != engine.RoleMember || again.Members != 2 {
		t.Errorf("bob came back to %+v", again)
	}
}

// TestI9PresenceOfStrangers: who is online is shown to those who share the room.
func TestI9PresenceOfStrangers(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann, bob, eve := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("eve")
	room := n.AddRoom("general", ann, bob)
	n.AddClient(ann)
	for who, want := range map[*engine.Identity]engine.Status{bob: engine.Online, eve: ""} {
		members, _, err := rooms.Members(n.Engine, who, room, engine.ID{}, 10)
		if err != nil || len(members) != 2 || members[0].Status != want {
			t.Errorf("want %q: %+v, %v", want, members, err)
		}
	}
}

// TestI9Blocks: whoever is blocked cannot reach people, and nobody can bring them back to a
// room that they block.
func TestI9Blocks(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	ann, bob, eve := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("eve")
	mine, other := n.AddRoom("mine", eve), n.AddRoom("other", ann)
	d, _, err := rooms.DirectRoom(t.Context(), n.Engine, eve, []engine.ID{bob.User})
	if err != nil {
		t.Fatal(err)
	}
	block := func(target engine.ID, on bool) {
		t.Helper()
		if _, err := people.Block(t.Context(), n.Engine, bob, target, on); err != nil {
			t.Fatal(err)
		}
	}
	add := func(who *engine.Identity, room engine.ID) error {
		_, err := rooms.SetMember(t.Context(), n.Engine, who, room, bob.User, engine.RoleMember)
		return err
	}
	direct := func(users ...engine.ID) error {
		_, _, err := rooms.DirectRoom(t.Context(), n.Engine, eve, users)
		return err
	}
	post := func(who *engine.Identity) error {
		_, _, err := n.Post(t.Context(), who, engine.NewMessage{Room: d.ID, Body: "hello"})
		return err
	}
	old := n.AddPost(eve, d.ID, "hello")
	block(eve.User, true)
	block(other, true)
	if _, _, err := n.Edit(t.Context(), eve, d.ID, old.ID, "read this"); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("an edit reached bob: %v", err)
	}
	for what, err := range map[string]error{
		"a post": post(eve), "a group": direct(ann.User, bob.User), "a room": add(eve, mine), "a blocked room": add(ann, other),
	} {
		if !errors.Is(err, engine.ErrForbidden) {
			t.Errorf("%s reached bob: %v", what, err)
		}
	}
	users, rooms, err := people.BlockedBy(n.Engine, bob)
	if err != nil || len(users) != 1 || users[0].ID != eve.User || len(rooms) != 1 || rooms[0] != other {
		t.Errorf("bob blocks %+v and %v, %v", users, rooms, err)
	}
	block(eve.User, false)
	block(other, false)
	if err := errors.Join(post(eve), direct(ann.User, bob.User), add(eve, mine), add(ann, other)); err != nil {
		t.Errorf("after the blocks: %v", err)
	}
}
