package inbox_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// Of more than 1,000 rooms with unread replies, the activity lists those with the newest.
func TestActivityBoundsItsRooms(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	const most = 1000
	n := enginetest.OpenAPI(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	var roots []engine.Message
	reply := func(root engine.Message) {
		_, _, err := n.Post(t.Context(), bob, engine.NewMessage{Room: root.Room, Body: "answer", ReplyTo: root.ID, ThreadOnly: true})
		n.Must(err)
	}
	for i := range most + 2 {
		roots = append(roots, n.AddPost(ann, n.AddRoom(fmt.Sprint("room-", i), ann, bob), "question"))
		reply(roots[i])
	}
	reply(roots[0])

	a, err := inbox.ListActivity(t.Context(), n.Engine, ann, "", 10)
	if n.Must(err); len(a.Rooms) != most {
		t.Fatalf("%d rooms, want %d", len(a.Rooms), most)
	}
	unread := map[engine.ID]int{}
	for _, r := range a.Rooms {
		unread[r.Room] = r.Unread
	}
	for i, want := range map[int]int{0: 2, 1: 0, 2: 0, 3: 1, most + 1: 1} {
		if got := unread[roots[i].Room]; got != want {
			t.Errorf("room %d has %d unread replies, want %d", i, got, want)
		}
	}
}

// A brief page is the start of the whole list, and has all that is unread.
func TestBriefActivity(t *testing.T) {
	t.Parallel()
	n, rng := enginetest.OpenAPI(t), rand.New(rand.NewPCG(1, 1))
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	rooms := []engine.ID{n.AddRoom("tea", ann, bob), n.AddRoom("cake", ann, bob)}
	shorter := 0
	for step := range 60 {
		room := rooms[rng.IntN(2)]
		root := n.AddPost([]*engine.Identity{ann, bob}[rng.IntN(2)], room, []string{"hi", "@ann"}[rng.IntN(2)])
		reply, _, err := n.Post(t.Context(), bob, engine.NewMessage{Room: room, Body: []string{"hi", "@ann", "@room"}[rng.IntN(3)], ReplyTo: root.ID, ThreadOnly: rng.IntN(2) == 0})
		if n.Must(err); rng.IntN(2) == 0 {
			n.Succeeds(n.FollowThread(t.Context(), ann, room, root.ID, false))
		}
		if rng.IntN(2) == 0 {
			n.Succeeds(n.MoveMarker(t.Context(), ann, room, reply.ID, false))
		}
		whole, err1 := inbox.ListActivity(t.Context(), n.Engine, ann, "", 200)
		brief, err2 := inbox.SelectActivity(t.Context(), n.Node.Engine, ann, "", 200, inbox.ActivityOptions{Brief: true})
		n.Must(errors.Join(err1, err2))
		rest := whole.Items[len(brief.Items):]
		if !reflect.DeepEqual(brief.Items, whole.Items[:len(brief.Items)]) || !slices.Equal(brief.Rooms, whole.Rooms) ||
			slices.ContainsFunc(rest, func(e inbox.ActivityEntry) bool { return e.Unread }) {
			t.Fatalf("step %d: the brief page is\n%+v\nof\n%+v", step, brief, whole)
		}
		if len(rest) > 0 {
			next, err := inbox.ListActivity(t.Context(), n.Engine, ann, *brief.Next, 1)
			if shorter++; err != nil || !reflect.DeepEqual(next.Items, rest[:1]) {
				t.Fatalf("step %d: the next page has %+v, %v", step, next.Items, err)
			}
		}
		for _, e := range whole.Items {
			if e.Unread && !e.Message.ReplyTo.IsZero() && rng.IntN(4) == 0 {
				n.Succeeds(seen.ReadThread(t.Context(), n.Engine, ann, e.Message.Room, e.Message.ID))
			}
		}
	}
	if shorter == 0 {
		t.Error("no page was brief")
	}
}
