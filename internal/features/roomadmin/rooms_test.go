package roomadmin_test

import (
	"errors"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// Archived rooms can be read and left, and nothing else.
func TestArchivedRoom(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t, func(c *engine.Config) {
		c.External = func(token string) (engine.ExternalUser, error) {
			return engine.ExternalUser{Username: token, Rooms: []string{"garden"}}, nil
		}
	})
	root, ann, bob := n.AddAdmin("root"), n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("garden", ann, bob)
	m := n.AddPost(ann, room, "old")
	live := n.AddClient(ann)
	r, err := roomadmin.ArchiveRoom(t.Context(), n.Engine, root, room, true)
	n.Succeeds(r, err)
	live.Await(enginetest.Frame{Type: "room_updated", ID: room})
	_, _, post := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: "x"})
	_, _, edit := n.Edit(t.Context(), ann, room, m.ID, "y")
	_, react := n.React(t.Context(), bob, room, m.ID, "+1", false)
	_, _, join := rooms.Join(t.Context(), n.Engine, root, room)
	_, invite := rooms.SetMember(t.Context(), n.Engine, ann, room, root.User, engine.RoleMember)
	_, admin := roomadmin.AdminSetMember(t.Context(), n.Engine, root, room, root.User, engine.RoleMember)
	_, _, rename := rooms.UpdateRoom(t.Context(), n.Engine, ann, room, engine.RoomChange{Topic: new("t")})
	for what, err := range map[string]error{"post": post, "edit": edit, "react": react, "join": join, "invite": invite, "admin": admin, "rename": rename} {
		if e := engine.AsError(err); err == nil || e.Code != engine.CodeConflict || e.Message != "the room is archived" {
			t.Errorf("%s: %v", what, err)
		}
	}
	if p, err := n.History(bob, room, engine.Range{Limit: 5}); err != nil || len(p.Items) != 1 {
		t.Errorf("reading: %v", err)
	}
	if list, _, err := rooms.PublicRooms(n.Engine, ann, "", 10); err != nil || len(list) != 1 || list[0].Name != "general" {
		t.Errorf("listed as public: %+v, %v", list, err)
	}
	if list, _, err := n.Engine.RoomsInScope(&engine.Identity{User: ann.User}, engine.ID{}, 10); err != nil || len(list) != 2 || !list[0].Archived {
		t.Errorf("joined: %+v, %v", list, err)
	}
	jwt, err := n.Authenticate(t.Context(), "jwt")
	if err != nil {
		t.Fatal(err)
	}
	before := n.Position()
	if _, err := n.Authenticate(t.Context(), "jwt"); err != nil || !n.Position().Equal(before) {
		t.Errorf("a token that names an archived room writes each time: %v", err)
	}
	r, err = rooms.Leave(t.Context(), n.Engine, bob, room)
	n.Succeeds(r, err)
	r, err = roomadmin.ArchiveRoom(t.Context(), n.Engine, root, room, false)
	n.Succeeds(r, err)
	n.AddPost(ann, room, "new")
	if _, err := n.Authenticate(t.Context(), "jwt"); err != nil {
		t.Error(err)
	}
	if role, err := n.Store().Role(room, jwt.User); err != nil || role != engine.RoleMember {
		t.Errorf("the token's room after it was opened: %v, %v", role, err)
	}
}

// I9: an administrator manages private rooms, and reads those alone that he is in.
func TestI9PrivateRooms(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	root, ann, bob := n.AddAdmin("root"), n.AddUser("ann"), n.AddUser("bob")
	v, _, err := rooms.CreateRoom(t.Context(), n.Engine, ann, rooms.NewRoom{Name: "cellar", Private: true})
	if err != nil {
		t.Fatal(err)
	}
	d, _, err := rooms.DirectRoom(t.Context(), n.Engine, ann, []engine.ID{bob.User})
	if err != nil {
		t.Fatal(err)
	}
	for _, room := range []engine.ID{v.ID, d.ID} {
		m := n.AddPost(ann, room, "hush")
		if _, err := messageadmin.AdminMessage(n.Engine, root, m.ID); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("I9: read by an administrator: %v", err)
		}
		if got, err := messageadmin.AdminMessage(n.Engine, engine.TheOperator, m.ID); err != nil || got.Body != "hush" {
			t.Errorf("the operator: %+v, %v", got, err)
		}
		r, err := messageadmin.AdminDeleteMessage(t.Context(), n.Engine, root, m.ID)
		n.Succeeds(r, err)
		if got, err := n.Message(ann, room, m.ID); err != nil || !got.Deleted {
			t.Errorf("not deleted: %+v, %v", got, err)
		}
	}
	rooms, next, err := roomadmin.List(n.Engine, root, engine.ID{}, 10)
	if err != nil || len(rooms) != 3 || !next.IsZero() || rooms[0].CreatedAt == 0 || rooms[0].Last == nil {
		t.Errorf("%+v, %v", rooms, err)
	}
	if _, err := roomadmin.AdminSetMember(t.Context(), n.Engine, root, d.ID, root.User, engine.RoleMember); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("I9: into a direct room: %v", err)
	}
	r, err := roomadmin.AdminSetMember(t.Context(), n.Engine, root, v.ID, bob.User, engine.RoleOwner)
	n.Succeeds(r, err)
	if list, _, err := roomadmin.AdminMembers(n.Engine, root, v.ID, engine.ID{}, 10); err != nil || len(list) != 2 || list[1].RoomRole != engine.RoleOwner {
		t.Errorf("%+v, %v", list, err)
	}
	r, err = roomadmin.AdminDeleteRoom(t.Context(), n.Engine, root, v.ID)
	n.Succeeds(r, err)
	if _, err := roomadmin.Get(n.Engine, root, v.ID); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("a deleted room: %v", err)
	}
}
