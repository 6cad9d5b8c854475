package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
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
// rooms, be spoken to, and sign in with a token that names one room more.
func TestRoomsOfOneUser(t *testing.T) {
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
}

// A new name reaches every small room, whatever the number of the user's rooms.
func TestNewNameReachesAllRooms(t *testing.T) {
	const rooms = 450
	n := openNode(t, tokensOf)
	n.StopPresence()
	bob := n.let("bob" + numbered("room-", rooms))
	ids := make([]engine.ID, rooms)
	for i := range ids {
		ids[i] = engine.DerivedID("room", fmt.Sprint("room-", i))
	}
	slices.SortFunc(ids, engine.ID.Compare) // as they are listed
	var listeners []*client
	for i, at := range []int{0, 199, 200, 400, rooms - 1} {
		who := n.user(fmt.Sprint("member-", i))
		if _, _, err := n.Join(bg, who, ids[at]); err != nil {
			t.Fatal(err)
		}
		listeners = append(listeners, n.connect(who, ""))
	}
	name := "Robert"
	if _, _, _, err := n.UpdateMe(bg, bob, engine.ProfileChange{DisplayName: &name}); err != nil {
		t.Fatal(err)
	}
	n.TellPresence()
	for _, c := range listeners {
		c.await("new name", is("user_updated", bob.User))
	}
}

// Everybody whom a message names is mentioned, or its author is told that they are too many.
func TestMentionsAreNeverDropped(t *testing.T) {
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
	m := n.post(ann, room, all+all+" @nobody @room")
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
