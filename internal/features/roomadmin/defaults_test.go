package roomadmin_test

import (
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/invites"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// roomsOf lists the names of the rooms that a user is in.
func roomsOf(n *enginetest.API, who *engine.Identity) (names []string) {
	n.T.Helper()
	rooms, _, err := n.Engine.RoomsInScope(&engine.Identity{User: who.User}, engine.ID{}, 100)
	if err != nil {
		n.T.Fatal(err)
	}
	for _, r := range rooms {
		names = append(names, r.Name)
	}
	slices.Sort(names)
	return names
}

// Newcomers find the rooms that administrators chose, whichever way their account is made.
func TestNewAccountsJoinDefaultRooms(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t, func(c *engine.Config) {
		c.External = func(token string) (engine.ExternalUser, error) {
			return engine.ExternalUser{Username: token, Rooms: []string{"shed"}}, nil
		}
	})
	before := n.AddUser("before")
	setup, err := invites.SetupInvite(n.Engine)
	if err != nil {
		t.Fatal(err)
	}
	_, token, _, err := accounts.Register(t.Context(), n.Engine, accounts.Registering{Username: "root", Password: "password-root", Invite: setup})
	if err != nil {
		t.Fatal(err)
	}
	root, err := n.Authenticate(t.Context(), token)
	if err != nil {
		t.Fatal(err)
	}
	general, err := n.FindRoom("general")
	if err != nil {
		t.Fatal(err)
	}
	if v, err := n.Room(root, general); err != nil || v.Role != engine.RoleOwner || !v.Default || v.Title != "General" || v.Private {
		t.Errorf("the first room: %+v, %v", v, err)
	}
	n.AddPost(root, general, "older than ann")
	lobby, shut := n.AddRoom("lobby", root), n.AddRoom("shut", root)
	for _, room := range []engine.ID{lobby, shut} {
		r, err := roomadmin.SetDefaultRoom(t.Context(), n.Engine, root, room, true)
		n.Succeeds(r, err)
	}
	_, _, err = rooms.UpdateRoom(t.Context(), n.Engine, root, shut, engine.RoomChange{Private: new(true)})
	if err != nil {
		t.Fatal(err)
	}
	jwt, err := n.Authenticate(t.Context(), "jwt")
	if err != nil {
		t.Fatal(err)
	}
	made, _, err := accounts.AddAccount(t.Context(), n.Engine, root, accounts.NewAccount{Username: "made"})
	if err != nil {
		t.Fatal(err)
	}
	bot, _, err := accounts.AddAccount(t.Context(), n.Engine, root, accounts.NewAccount{Username: "bot", Bot: true})
	if err != nil {
		t.Fatal(err)
	}
	ann := n.AddUser("ann")
	for who, want := range map[*engine.Identity][]string{
		before: nil, {User: bot.ID}: nil, ann: {"general", "lobby"}, {User: made.ID}: {"general", "lobby"}, jwt: {"general", "lobby", "shed"},
	} {
		if got := roomsOf(n, who); !slices.Equal(got, want) {
			t.Errorf("%v is in %v, not %v", who.User, got, want)
		}
	}
	if v, err := n.Room(ann, general); err != nil || v.Unread != 0 || v.Role != engine.RoleMember {
		t.Errorf("general for a newcomer: %+v, %v", v, err)
	}
	_, private := roomadmin.SetDefaultRoom(t.Context(), n.Engine, root, shut, true)
	_, stranger := roomadmin.SetDefaultRoom(t.Context(), n.Engine, ann, lobby, false)
	if engine.AsError(private).Code != engine.CodeConflict || engine.AsError(stranger).Code != engine.CodeForbidden {
		t.Errorf("a private room: %v; as a user: %v", private, stranger)
	}
}

// Scripts set up a server by making the first room themselves.
func TestFirstRoomMadeAgain(t *testing.T) {
	t.Parallel()
	n := enginetest.OpenAPI(t)
	root := n.AddAdmin("root")
	first, _ := n.FindRoom("general")
	v, _, err := rooms.CreateRoom(t.Context(), n.Engine, root, rooms.NewRoom{Name: "general", Topic: "all of us"})
	if err != nil || v.ID != first || v.Topic != "all of us" || v.Role != engine.RoleOwner {
		t.Errorf("%+v, %v", v, err)
	}
	n.AddPost(root, first, "hello")
	if _, _, err := rooms.CreateRoom(t.Context(), n.Engine, root, rooms.NewRoom{Name: "general"}); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("made again after somebody wrote there: %v", err)
	}
}

// Two nodes without contact may each have a first administrator: there is one first room, and
// both own it.
func TestFirstRoomOfTwoNodes(t *testing.T) {
	t.Parallel()
	a, b := enginetest.OpenAPI(t), enginetest.OpenAPI(t)
	ann, bob := a.AddAdmin("ann"), b.AddAdmin("bob")
	a.Learn(b.Node)
	room, err := a.FindRoom("general")
	if err != nil {
		t.Fatal(err)
	}
	for _, who := range []*engine.Identity{ann, bob} {
		if role, err := a.Store().Role(room, who.User); err != nil || role != engine.RoleOwner {
			t.Errorf("%v: %v, %v", who.User, role, err)
		}
	}
	if rooms, _, err := rooms.PublicRooms(a.Engine, ann, "", 10); err != nil || len(rooms) != 1 {
		t.Errorf("rooms: %+v, %v", rooms, err)
	}
}
