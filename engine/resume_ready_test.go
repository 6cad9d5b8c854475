package engine_test

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// A client is told that it is catching up while there is something to read from the log for
// it, and only then: not for events of rooms that are not its own.
func TestReadySaysThatAClientIsCatchingUp(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	n.ShrinkRing(1)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	own, other := n.AddRoom("own", ann, bob), n.AddRoom("other", ann)
	before := n.Position().String()
	n.AddPost(ann, own, "missed")
	after := n.Position().String()
	for range 3 {
		n.AddPost(ann, other, "not bob's")
	}
	for cursor, want := range map[string]bool{before: true, after: false, "": false} {
		ready, last := false, false
		for _, v := range n.connect(bob, cursor).all() {
			switch v.Type {
			case "ready":
				ready = v.CatchingUp
			case "checkpoint":
				last = v.CatchingUp
			}
		}
		if ready != want || last {
			t.Errorf("ready says %v, not %v; the last checkpoint %v", ready, want, last)
		}
	}
}

// Clients that are sent away remember all that they were sent, not what the last heartbeat said.
func TestDrainEndsWithACheckpoint(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann := n.AddUser("ann")
	room := n.AddRoom("general", ann)
	c := n.connect(ann, "")
	n.AddPost(ann, room, "hello")
	n.Drain()
	c.awaitClose(engine.CloseLeaving)
	all := c.all()
	if last := all[len(all)-1]; last.Type != "checkpoint" || !isCursorOf(last.Cursor, n.Position()) {
		t.Errorf("the last frame is %+v", last)
	}
}
