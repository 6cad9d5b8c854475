package engine_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Both sides of a partition have an owner, and the one that is behind writes the last checkpoint.
func TestConsumerRepairsLoweredPosition(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ ordered, quiet bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		t.Run(fmt.Sprintf("%+v", tc), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				consumer := engine.Consumer{Name: "test", Kinds: []engine.Kind{engine.KindPosted}, Ordered: tc.ordered}
				start := func(n *node) *recorder {
					s, c := &recorder{t: t}, consumer
					c.Handle = s.handle
					var err error
					s.stop, err = n.Consume(c)
					noError(t, err)
					return s
				}
				writer := openNode(t)
				ahead, _ := openOwner(t)
				behind, _ := openOwner(t)
				first, second := start(ahead), start(behind)
				ann := writer.AddUser("ann")
				room := writer.AddRoom("hall", ann)
				writer.AddPost(ann, room, "one")
				early := eventsOf(t, writer)
				writer.AddPost(ann, room, "two")
				ahead.give(eventsOf(t, writer))
				first.expect(time.Minute, "one", "two")
				behind.give(early)
				second.expect(time.Minute, "one")
				second.stop()

				ahead.give(eventsOf(t, behind))
				if !tc.quiet {
					writer.AddUser("bob")
					ahead.give(eventsOf(t, writer))
				}
				first.expect(time.Minute)
				before := ahead.Position()
				first.expect(time.Hour)
				if written := ahead.Position().Behind(before); written != 0 {
					t.Errorf("an idle hour wrote %d events", written)
				}

				behind.give(eventsOf(t, writer))
				behind.give(eventsOf(t, ahead))
				if n, err := behind.Backlog(consumer); n != 0 || err != nil {
					t.Errorf("the other node reports a backlog of %d: %v", n, err)
				}
				start(behind).expect(time.Minute) // the next owner repeats nothing
			})
		})
	}
}
