package engine_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// A writer without a connection is gone only when its stream has been interrupted.
func TestInterruptedStreamHasOneSuccessor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann := n.AddUser("ann")
		room := n.AddRoom("ticket", ann)
		start := func(name string, admitted bool) writer {
			t.Helper()
			m, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Stream: true, Nonce: "re-1", Writer: name})
			if admitted {
				n.ok(err)
			} else {
				n.refusedAs(err, engine.CodeConflict, "nonce taken")
			}
			return writer{n, ann, m}
		}
		first := start("one", true)
		first.add("Half")
		pass(59 * time.Second)
		start("two", false)
		pass(2 * time.Second)
		start("two", true)
		start("two", true)
		start("one", false)
		n.refusedAs(n.CheckWriter(ann, first.ID, "one"), engine.CodeConflict, "nonce taken")
		n.ok(n.CheckWriter(ann, first.ID, "two"))
		start("three", false)
		pass(time.Minute)
		n.Succeeds(start("three", true).finish(new("Whole")))
		first.wantStored("Whole", engine.StreamFinished)
		pass(time.Minute)
		start("four", false)
	})
}
