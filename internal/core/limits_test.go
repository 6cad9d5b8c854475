package core_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// tokensOf lets tokens "NAME ROOM ROOM ..." in.
func tokensOf(c *engine.Config) {
	c.External = func(token string) (engine.ExternalUser, error) {
		words := strings.Fields(token)
		return engine.ExternalUser{Username: words[0], Rooms: words[1:]}, nil
	}
}

func numbered(prefix string, n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, " %s%d", prefix, i)
	}
	return b.String()
}

func (n *node) let(token string) *engine.Identity {
	n.t.Helper()
	who, err := n.Authenticate(bg, token)
	if err != nil {
		n.t.Fatal(err)
	}
	return who
}

// refusal returns the message of an error with a code, or fails.
func refusal(t *testing.T, err error, code engine.Code) string {
	t.Helper()
	var e *engine.Error
	if !errors.As(err, &e) || e.Code != code {
		t.Fatalf("%v is no %s", err, code)
	}
	return e.Message
}

// A user who is in as many rooms as one may join is told so, and may still open direct
// rooms, be spoken to, and sign in with a token that names one room more. Bots and archived rooms
// do not count.
func TestRoomsOfOneUser(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	const most = 5000
	n := openNode(t, tokensOf)
	rooms := numbered("room-", most)
	bob, ann := n.let("bob"+rooms), n.let("ann open")
	open, err := n.FindRoom("open")
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = n.Join(bg, bob, open)
	if m := refusal(t, err, engine.CodeForbidden); !strings.Contains(m, "bob is in 5000 rooms") {
		t.Errorf("the refusal says %q", m)
	}
	for _, from := range []*engine.Identity{bob, ann} {
		other := ann
		if from == ann {
			other = n.let("eve")
		}
		if _, _, err := n.DirectRoom(bg, from, []engine.ID{other.User}); err != nil {
			t.Errorf("a direct room: %v", err)
		}
	}
	if _, _, err := n.DirectRoom(bg, n.let("eve"), []engine.ID{bob.User}); err != nil {
		t.Errorf("a direct room with somebody in %d rooms: %v", most, err)
	}
	n.let("bob" + rooms + " open")
	if r, err := n.Room(bob, open); err != nil || r.Role != engine.RoleMember {
		t.Errorf("after a token that names one room more: %+v, %v", r, err)
	}

	ok := func(results ...any) {
		t.Helper()
		if err, _ := results[len(results)-1].(error); err != nil {
			t.Fatal(err)
		}
	}
	ok(n.AddAccount(bg, engine.TheOperator, engine.NewAccount{Subject: "robot", Bot: true}))
	ok(n.Join(bg, n.let("robot"+rooms), open))
	for _, name := range []string{"room-0", "room-1"} {
		room, err := n.FindRoom(name)
		ok(err)
		ok(n.ArchiveRoom(bg, engine.TheOperator, room, true))
	}
	ok(n.CreateRoom(bg, bob, engine.NewRoom{Name: "one-more"}))
}

// A new name reaches every small room, whatever the number of the user's rooms.
func TestNewNameReachesAllRooms(t *testing.T) {
	t.Parallel()
	const rooms = 450
	n := openNode(t, tokensOf)
	n.core.StopPresence()
	bob := n.let("bob" + numbered("room-", rooms))
	ids := make([]engine.ID, rooms)
	for i := range ids {
		ids[i] = engine.DerivedID("room", fmt.Sprint("room-", i))
	}
	slices.SortFunc(ids, engine.ID.Compare) // as they are listed
	var listeners []*client
	for i, at := range []int{0, 199, 200, 400, rooms - 1} {
		who := n.AddUser(fmt.Sprint("member-", i))
		if _, _, err := n.Join(bg, who, ids[at]); err != nil {
			t.Fatal(err)
		}
		listeners = append(listeners, n.connect(who, ""))
	}
	name := "Robert"
	if _, _, _, err := n.UpdateMe(bg, bob, engine.ProfileChange{DisplayName: &name}); err != nil {
		t.Fatal(err)
	}
	n.core.TellPresence()
	for _, c := range listeners {
		c.await("new name", is("user_updated", bob.User))
	}
}

// Everybody whom a message names is mentioned, or its author is told that they are too many.
func TestMentionsAreNeverDropped(t *testing.T) {
	t.Parallel()
	const most = engine.PresenceLimit
	n := openNode(t, tokensOf)
	ann := n.let("ann hall")
	room, err := n.FindRoom("hall")
	if err != nil {
		t.Fatal(err)
	}
	for i := range most + 1 {
		n.let(fmt.Sprintf("member-%d hall", i))
	}
	all := numbered("@member-", most)
	m := n.AddPost(ann, room, all+all+" @nobody @room")
	if len(m.Mentions) != most || !m.Everyone {
		t.Errorf("%d of %d are mentioned, everyone: %v", len(m.Mentions), most, m.Everyone)
	}
	for body, says := range map[string]string{
		numbered("@member-", most+1): "@room mentions all",
		numbered("@no-", 1001):       "1000 different @names",
	} {
		_, _, err := n.Post(bg, ann, engine.NewMessage{Room: room, Body: body})
		if m := refusal(t, err, engine.CodeInvalidField); !strings.Contains(m, says) {
			t.Errorf("the refusal says %q", m)
		}
		if _, _, err := n.Edit(bg, ann, room, m.ID, body); err == nil {
			t.Error("an edit with too many names was taken")
		}
	}
}

// Members cannot fill the list of somebody's rooms.
func TestAddingOthersIsLimited(t *testing.T) {
	t.Parallel()
	const byOne, byAll = 50, 250
	n := openNode(t, tokensOf)
	bob, rooms := n.let("bob"), 0
	add := func(who *engine.Identity) (engine.ID, error) {
		rooms++
		r, _, err := n.CreateRoom(bg, who, engine.NewRoom{Name: fmt.Sprint("room-", rooms)})
		if err == nil {
			_, err = n.SetMember(bg, who, r.ID, bob.User, engine.RoleMember)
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
		if _, err := add(who); !strings.Contains(refusal(t, err, engine.CodeForbidden), says) {
			t.Fatal(err)
		}
	}

	mallory := n.let("mallory")
	var added [byOne]engine.ID
	for i := range added {
		var err error
		added[i], err = add(mallory)
		must(nil, err)
	}
	refused("you have added bob to 50 rooms", mallory)
	_, _, err := n.DirectRoom(bg, mallory, []engine.ID{bob.User, n.let("eve").User})
	refusal(t, err, engine.CodeForbidden)
	_, _, err = n.DirectRoom(bg, mallory, []engine.ID{bob.User})
	must(nil, err)

	must(n.MarkRead(bg, bob, added[0], n.AddPost(mallory, added[0], "welcome").ID))
	must(n.Leave(bg, bob, added[1]))
	n.AddPost(mallory, added[2], "unread")
	must(add(mallory))
	must(add(mallory))
	refused("you have added bob", mallory)

	for i := range byAll - byOne {
		_, _, err := n.DirectRoom(bg, n.let(fmt.Sprint("puppet-", i/byOne)), []engine.ID{bob.User, n.let(fmt.Sprint("third-", i%byOne)).User})
		must(nil, err)
	}
	ann := n.let("ann")
	refused("bob has been added to too many rooms", ann)
	_, _, err = n.Join(bg, bob, added[1])
	must(nil, err)
	bot, _, err := n.AddAccount(bg, engine.TheOperator, engine.NewAccount{Username: "dispatcher", Bot: true})
	must(nil, err)
	must(add(&engine.Identity{User: bot.ID}))
	must(n.Ban(bg, engine.TheOperator, engine.Ban{User: mallory.User}))
	must(add(ann))
}

// However many accounts add somebody, a fifth of their rooms is left for their own choice.
func TestOthersLeaveRoomToJoin(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	n := openNode(t, tokensOf)
	bob := n.let("bob" + numbered("room-", 4000))
	ann := n.let("ann")
	room := n.AddRoom("open", ann)
	if _, err := n.SetMember(bg, ann, room, bob.User, engine.RoleMember); !strings.Contains(refusal(t, err, engine.CodeForbidden), "other members cannot add") {
		t.Error(err)
	}
	if _, _, err := n.Join(bg, bob, room); err != nil {
		t.Error(err)
	}
}
