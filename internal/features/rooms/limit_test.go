package rooms_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/bans"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// A user who is in as many rooms as one may join is told so, and may still open direct
// rooms, be spoken to, and sign in with a token that names one room more. Bots, and rooms that an
// administrator has archived, do not count.
func TestRoomsOfOneUser(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	const most = 5000
	n := enginetest.OpenAPI(t, enginetest.PlainTokens)
	claims := enginetest.Numbered("room-", most)
	bob, ann := n.Identify("bob"+claims), n.Identify("ann open")
	open, err := n.FindRoom("open")
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = rooms.Join(t.Context(), n.Engine, bob, open)
	if m := enginetest.Refusal(t, err, engine.CodeForbidden); !strings.Contains(m, "bob is in 5000 rooms") {
		t.Errorf("the refusal says %q", m)
	}
	for _, from := range []*engine.Identity{bob, ann} {
		other := ann
		if from == ann {
			other = n.Identify("eve")
		}
		if _, _, err := rooms.DirectRoom(t.Context(), n.Engine, from, []engine.ID{other.User}); err != nil {
			t.Errorf("a direct room: %v", err)
		}
	}
	if _, _, err := rooms.DirectRoom(t.Context(), n.Engine, n.Identify("eve"), []engine.ID{bob.User}); err != nil {
		t.Errorf("a direct room with somebody in %d rooms: %v", most, err)
	}
	n.Identify("bob" + claims + " open")
	if r, err := n.Room(bob, open); err != nil || r.Role != engine.RoleMember {
		t.Errorf("after a token that names one room more: %+v, %v", r, err)
	}

	ok := func(results ...any) {
		t.Helper()
		if err, _ := results[len(results)-1].(error); err != nil {
			t.Fatal(err)
		}
	}
	ok(accounts.AddAccount(t.Context(), n.Engine, engine.TheOperator, accounts.NewAccount{Subject: "robot", Bot: true}))
	ok(rooms.Join(t.Context(), n.Engine, n.Identify("robot"+claims), open))
	for _, name := range []string{"room-0", "room-1"} { // an owner's archived rooms still count
		room, err := n.FindRoom(name)
		ok(err)
		ok(roomadmin.AdminSetMember(t.Context(), n.Engine, engine.TheOperator, room, bob.User, engine.RoleOwner))
		ok(rooms.Archive(t.Context(), n.Engine, bob, room, true))
	}
	_, _, err = rooms.CreateRoom(t.Context(), n.Engine, bob, rooms.NewRoom{Name: "one-more"})
	enginetest.Refusal(t, err, engine.CodeForbidden)
	for _, name := range []string{"room-0", "room-1"} {
		room, err := n.FindRoom(name)
		ok(err)
		ok(roomadmin.ArchiveRoom(t.Context(), n.Engine, engine.TheOperator, room, true))
	}
	ok(rooms.CreateRoom(t.Context(), n.Engine, bob, rooms.NewRoom{Name: "one-more"}))
}

// Members cannot fill the list of somebody's rooms.
func TestAddingOthersIsLimited(t *testing.T) {
	t.Parallel()
	const byOne, byAll = 50, 250
	n := enginetest.OpenAPI(t, enginetest.PlainTokens)
	bob, made := n.Identify("bob"), 0
	add := func(who *engine.Identity) (engine.ID, error) {
		made++
		r, _, err := rooms.CreateRoom(t.Context(), n.Engine, who, rooms.NewRoom{Name: fmt.Sprint("room-", made)})
		if err == nil {
			_, err = rooms.SetMember(t.Context(), n.Engine, who, r.ID, bob.User, engine.RoleMember)
		}
		return r.ID, err
	}
	must := func(_ any, err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	refused := func(says string, who *engine.Identity) {
		t.Helper()
		if _, err := add(who); !strings.Contains(enginetest.Refusal(t, err, engine.CodeForbidden), says) {
			t.Fatal(err)
		}
	}

	mallory := n.Identify("mallory")
	var added [byOne]engine.ID
	for i := range added {
		var err error
		added[i], err = add(mallory)
		must(nil, err)
	}
	refused("you have added bob to 50 rooms", mallory)
	_, _, err := rooms.DirectRoom(t.Context(), n.Engine, mallory, []engine.ID{bob.User, n.Identify("eve").User})
	enginetest.Refusal(t, err, engine.CodeForbidden)
	_, _, err = rooms.DirectRoom(t.Context(), n.Engine, mallory, []engine.ID{bob.User})
	must(nil, err)

	must(n.MoveMarker(t.Context(), bob, added[0], n.AddPost(mallory, added[0], "welcome").ID, false))
	must(rooms.Leave(t.Context(), n.Engine, bob, added[1]))
	n.AddPost(mallory, added[2], "unread")
	must(add(mallory))
	must(add(mallory))
	refused("you have added bob", mallory)

	for i := range byAll - byOne {
		_, _, err := rooms.DirectRoom(t.Context(), n.Engine, n.Identify(fmt.Sprint("puppet-", i/byOne)), []engine.ID{bob.User, n.Identify(fmt.Sprint("third-", i%byOne)).User})
		must(nil, err)
	}
	ann := n.Identify("ann")
	refused("bob has been added to too many rooms", ann)
	_, _, err = rooms.Join(t.Context(), n.Engine, bob, added[1])
	must(nil, err)
	bot, _, err := accounts.AddAccount(t.Context(), n.Engine, engine.TheOperator, accounts.NewAccount{Username: "dispatcher", Bot: true})
	must(nil, err)
	must(add(&engine.Identity{User: bot.ID}))
	must(bans.Ban(t.Context(), n.Engine, engine.TheOperator, engine.Ban{User: mallory.User}))
	must(add(ann))
}

// However many accounts add somebody, a fifth of their rooms is left for their own choice.
func TestOthersLeaveRoomToJoin(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	n := enginetest.OpenAPI(t, enginetest.PlainTokens)
	bob := n.Identify("bob" + enginetest.Numbered("room-", 4000))
	ann := n.Identify("ann")
	room := n.AddRoom("open", ann)
	if _, err := rooms.SetMember(t.Context(), n.Engine, ann, room, bob.User, engine.RoleMember); !strings.Contains(enginetest.Refusal(t, err, engine.CodeForbidden), "other members cannot add") {
		t.Error(err)
	}
	if _, _, err := rooms.Join(t.Context(), n.Engine, bob, room); err != nil {
		t.Error(err)
	}
}
