package core_test

import (
	"fmt"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// Of more than 1,000 rooms with unread replies, the activity lists those with the newest.
func TestActivityBoundsItsRooms(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	const most = 1000
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	var roots []engine.Message
	reply := func(root engine.Message) {
		_, _, err := n.Post(bg, bob, engine.NewMessage{Room: root.Room, Body: "answer", ReplyTo: root.ID, ThreadOnly: true})
		n.ok(err)
	}
	for i := range most + 2 {
		roots = append(roots, n.AddPost(ann, n.AddRoom(fmt.Sprint("room-", i), ann, bob), "question"))
		reply(roots[i])
	}
	reply(roots[0])

	a, err := n.Activity(bg, ann, "", 10)
	if n.ok(err); len(a.Rooms) != most {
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
