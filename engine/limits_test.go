package engine_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// A new name reaches every small room, whatever the number of the user's rooms.
func TestNewNameReachesAllRooms(t *testing.T) {
	t.Parallel()
	const count = 450
	n := openNode(t, enginetest.PlainTokens)
	n.StopPresence()
	bob := n.Identify("bob" + enginetest.Numbered("room-", count))
	ids := make([]engine.ID, count)
	for i := range ids {
		ids[i] = engine.DerivedID("room", fmt.Sprint("room-", i))
	}
	slices.SortFunc(ids, engine.ID.Compare) // as they are listed
	var listeners []*client
	for i, at := range []int{0, 199, 200, 400, count - 1} {
		who := n.AddUser(fmt.Sprint("member-", i))
		if _, _, err := rooms.Join(bg, n.Engine, who, ids[at]); err != nil {
			t.Fatal(err)
		}
		listeners = append(listeners, n.connect(who, ""))
	}
	name := "Robert"
	if _, _, _, err := accounts.UpdateMe(bg, n.Engine, bob, accounts.ProfileChange{DisplayName: &name}); err != nil {
		t.Fatal(err)
	}
	n.TellPresence()
	for _, c := range listeners {
		c.await("new name", is("user_updated", bob.User))
	}
}

// Everybody whom a message names is mentioned, or its author is told that they are too many.
func TestMentionsAreNeverDropped(t *testing.T) {
	t.Parallel()
	const most = engine.PresenceLimit
	n := openNode(t, enginetest.PlainTokens)
	ann := n.Identify("ann hall")
	room, err := n.FindRoom("hall")
	if err != nil {
		t.Fatal(err)
	}
	for i := range most + 1 {
		n.Identify(fmt.Sprintf("member-%d hall", i))
	}
	all := enginetest.Numbered("@member-", most)
	m := n.AddPost(ann, room, all+all+" @nobody @room")
	if len(m.Mentions) != most || !m.Everyone {
		t.Errorf("%d of %d are mentioned, everyone: %v", len(m.Mentions), most, m.Everyone)
	}
	for body, says := range map[string]string{
		enginetest.Numbered("@member-", most+1): "@room mentions all",
		enginetest.Numbered("@no-", 1001):       "1000 different @names",
	} {
		_, _, err := n.Post(bg, ann, engine.NewMessage{Room: room, Body: body})
		if m := enginetest.Refusal(t, err, engine.CodeInvalidField); !strings.Contains(m, says) {
			t.Errorf("the refusal says %q", m)
		}
		if _, _, err := n.Edit(bg, ann, room, m.ID, body); err == nil {
			t.Error("an edit with too many names was taken")
		}
	}
}
