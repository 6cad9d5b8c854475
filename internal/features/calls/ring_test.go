package calls_test

import (
	"testing"

	"github.com/klatch-chat/klatch/internal/features/calls"
)

func TestRingOf(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		dee := w.person("dee")
		room := w.direct(w.ann, w.bob.User, w.cyd.User, dee.User)
		w.join(room, w.ann)
		w.poll(2)
		line, err := w.Message(w.bob.Identity, room, w.show(w.bob, room).ID)
		if err != nil {
			t.Fatal(err)
		}
		are := func(want ...calls.Ring) {
			t.Helper()
			for i, who := range []person{w.bob, w.cyd, dee} {
				if got, err := calls.RingOf(w.Engine, &line, who.User); got != want[i] || err != nil {
					t.Errorf("callee %d: got %q, %v, want %q", i, got, err, want[i])
				}
			}
		}
		are(calls.Ringing, calls.Ringing, calls.Ringing)
		w.join(room, w.bob)
		w.do(w.cyd, "POST /rooms/"+room.String()+"/call/decline")
		w.poll(2)
		are(calls.Settled, calls.Settled, calls.Ringing)
		w.poll(30)
		w.livekit.Leave(room.String(), w.bob.User.String())
		w.poll(14)
		are(calls.Settled, calls.Settled, calls.Missed)
	})
}
