package realtime

import (
	"fmt"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
)

// TestResumeAfterMarkers (I5): more markers than the resume limit reset no client of any protocol.
func TestResumeAfterMarkers(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, f client.Format) {
		n := newNode(t, nodeConfig{engine: engine.Config{ResumeLimit: 5}})
		ann, bob := n.register("ann"), n.register("bob")
		busy, own := n.room("busy", ann), n.room("own", ann, bob)
		var posts []engine.Message
		for i := range 20 {
			posts = append(posts, n.post(ann, busy, fmt.Sprint(i)))
		}
		cursor := n.engine.Position().String()
		n.post(ann, own, "missed")
		for _, m := range posts {
			if _, err := n.engine.MoveMarker(t.Context(), &engine.Identity{User: ann.ID}, m.Room, m.ID, false); err != nil {
				t.Fatal(err)
			}
		}
		r := n.raw(f)
		want(t, r.hello(bob, cursor), fields{"resumed": true})
		want(t, r.next("message"), fields{"body": "missed"})
	})
}
