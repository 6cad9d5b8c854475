package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

type volatilePeers struct{ *peers }

func (volatilePeers) Volatile() bool { return true }

func stateless(c *engine.Config) { c.Peers = volatilePeers{newPeers()} }

// TestI5VanishedEvent: wherever a connection ends after a message, its last cursor is reset on a node that
// lacks the message, and resumed on one that has it. The message is live, from the ring, or from the log.
func TestI5VanishedEvent(t *testing.T) {
	t.Parallel()
	for _, wire := range []engine.Wire{plain{}, stamped{}} {
		for _, source := range []string{"live", "ring", "log"} {
			t.Run(fmt.Sprintf("%T %s", wire, source), func(t *testing.T) {
				doomed, lacking, complete := openNode(t, stateless), openNode(t, stateless), openNode(t, stateless)
				if source == "log" {
					doomed.ShrinkRing(1)
				}
				ann, bob := doomed.AddUser("ann"), doomed.AddUser("bob")
				room := doomed.AddRoom("tea", ann, bob)
				c := doomed.connectOver(wire, bob, "")
				before := c.all()[0].Cursor
				lacking.Learn(doomed.Node)
				ghost := doomed.AddPost(ann, room, "for @bob")
				doomed.AddPost(ann, room, "another")
				complete.Learn(doomed.Node)
				if source != "live" {
					c = doomed.connectOver(wire, bob, before)
				}
				c.await("the message", is("message", ghost.ID))

				cursor, seen := "", false
				for i, frame := range c.all() {
					if frame.Cursor != "" {
						cursor = frame.Cursor
					}
					seen = seen || frame.ID == ghost.ID
					there := complete.connect(bob, cursor).all()
					if !there[0].Resumed || !seen && !slices.ContainsFunc(there, is("message", ghost.ID)) {
						t.Errorf("after frame %d (%s), a node with the message sends %+v", i, frame.Type, there)
					}
					if resumed := lacking.connect(bob, cursor).all()[0].Resumed; seen && resumed || i == 0 && !resumed {
						t.Errorf("after frame %d (%s), a node without the message: resumed is %v", i, frame.Type, resumed)
					}
				}
			})
		}
	}
}
