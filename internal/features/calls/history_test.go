package calls_test

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
	"github.com/klatch-chat/klatch/internal/text/eventline"
	"github.com/klatch-chat/klatch/storage"
)

// The data of lines.
const (
	going  = ""
	ended  = `"ended":true`
	missed = ended + `,"missed":true`
	lasted = ended + `,"seconds":`
)

func (w *world) setState(room engine.ID, who person, state string) {
	w.livekit.With(room.String(), func(r fakelivekit.Room) { r[who.User.String()].State = state })
}

func (w *world) unread(who person, room engine.ID) bool {
	return !bytes.Contains(w.do(who, "GET /rooms/"+room.String()), []byte(`"unread":0`))
}

func TestOneQuietLine(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		cyd := w.device(w.cyd)
		w.join(w.tea, w.bob)
		w.setState(w.tea, w.bob, "JOINED")
		w.poll(2)
		w.lines(w.tea)
		w.setState(w.tea, w.bob, "ACTIVE")
		w.join(w.tea, w.ann)
		w.poll(2)
		line, position := w.lines(w.tea, going)[0], w.Position()
		w.poll(60)
		if c := cyd.call(); c.Count != 2 || c.Users[0].Username != "bob" || c.ID != line.ID || c.Ring || cyd.frames != 2 || !position.Covers(w.Position()) {
			t.Errorf("an unchanged call has caused events, or %d frames: %+v", cyd.frames, c)
		}
		w.hangUp(w.tea)
		if w.lines(w.tea, lasted+"60"); cyd.call().Count != 0 || w.device(w.cyd).frames != 0 || w.unread(w.cyd, w.tea) || line.User != w.bob.User {
			t.Errorf("after the end: %+v, %+v", cyd.call(), line)
		}
		_, _, err := w.Post(t.Context(), w.bob.Identity, engine.NewMessage{Room: w.tea, Body: eventline.CallBody, Data: eventline.CallData})
		enginetest.Refusal(t, err, engine.CodeForbidden)
		_, _, err = w.ChangeMessage(t.Context(), w.bob.Identity, w.tea, line.ID, engine.MessageChange{Data: "1"})
		enginetest.Refusal(t, err, engine.CodeForbidden)
	})
}

func TestChangesWaitBeforeACrowd(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var cyd *device
		for range 3000 {
			cyd = w.device(w.cyd)
		}
		shows := func(count int) {
			t.Helper()
			if w.poll(2); cyd.call().Count != count || cyd.call().ID.IsZero() != (count == 0) {
				t.Errorf("want %d: %+v", count, cyd.call())
			}
		}
		w.join(w.tea, w.ann)
		shows(1)
		w.join(w.tea, w.bob)
		shows(1)
		shows(2)
		w.livekit.Restart()
		shows(0)
	})
}

func TestLineOutlastsErasureAndExport(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.join(w.tea, w.ann)
		w.poll(12)
		w.hangUp(w.tea)
		w.Succeeds(w.Storage.Erase(t.Context(), w.TokenID(), nil))
		var file bytes.Buffer
		w.Succeeds(w.Storage.Export(t.Context(), &file, storage.ExportOptions{}))
		copied := enginetest.New(t, t.TempDir(), storage.Options{})
		w.Succeeds(copied.OpenStore().Import(t.Context(), &file, nil))
		(&node{Node: copied.Start(engine.Config{}), t: t}).lines(w.tea, lasted+"10")
	})
}

func TestCallOutlastsRestarts(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.join(w.tea, w.ann, w.bob)
		w.poll(2)
		w.do(w.ann, restriction("bob", "muted"))
		w.restart()
		w.poll(2)
		cyd := w.device(w.cyd)
		w.down.Store(true)
		for _, want := range []int{2, 2, 0} {
			if w.poll(2); cyd.call().Count != want {
				t.Errorf("without LiveKit: %+v, want %d", cyd.call(), want)
			}
		}
		w.poll(300)
		w.livekit.Restart()
		w.down.Store(false)
		w.poll(20)
		w.join(w.tea, w.bob, w.ann)
		w.poll(2)
		w.may(w.bob, "listen")
		w.lines(w.tea, going)
		w.livekit.Restart() // and nobody returns
		w.poll(30)
		w.lines(w.tea, lasted+"330")

		w.join(w.tea, w.ann)
		w.poll(2)
		w.livekit.Restart()
		time.Sleep(time.Hour)
		w.restart()
		w.poll(30)
		w.lines(w.tea, lasted+"330", ended)
	})
}

// A browser that tries to resume after a crash makes LiveKit create the room, seconds before anybody joins it.
func TestCallOutlastsAnEmptyNewRoom(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){
		"between two polls": func(*world) {},
		"after a poll":      func(w *world) { w.poll(2) },
		"with klatch":       func(w *world) { w.restart() },
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				w.join(w.tea, w.ann)
				w.poll(4)
				w.livekit.Restart()
				meanwhile(w)
				w.join(w.tea, w.ann)
				w.livekit.Leave("", w.ann.User.String())
				w.poll(20)
				w.lines(w.tea, going)
				w.join(w.tea, w.ann)
				w.poll(2)
				w.lines(w.tea, going)
			})
		})
	}
}

func TestDeletedLineStaysDeleted(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.join(w.tea, w.bob)
		w.poll(2)
		w.do(w.ann, restriction("bob", "muted"))
		w.do(w.bob, "DELETE /rooms/tea/messages/"+w.lines(w.tea, going)[0].ID.String())
		w.poll(4)
		w.may(w.bob, "listen")
		w.hangUp(w.tea)
		w.lines(w.tea)
	})
}

func TestRinging(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*world, engine.ID)
		line string
	}{
		"answered": {func(w *world, room engine.ID) {
			w.join(room, w.bob)
			w.poll(10)
			w.livekit.Leave(room.String(), w.bob.User.String())
		}, lasted + "10"},
		"declined":  {func(w *world, room engine.ID) { w.do(w.bob, "POST /rooms/"+room.String()+"/call/decline") }, missed + `,"declined":true`},
		"cancelled": {func(w *world, room engine.ID) { w.livekit.Leave(room.String(), w.ann.User.String()) }, missed},
		"ignored":   {func(w *world, _ engine.ID) { w.poll(44) }, missed},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				room := w.direct(w.ann, w.bob.User)
				ann, desk := w.device(w.ann), w.device(w.bob)
				w.join(room, w.ann)
				w.poll(2)
				phone := w.device(w.bob)
				if a := ann.call(); !desk.call().Ring || !phone.call().Ring || !w.show(w.bob, room).Ring || a.Ring || !a.Unanswered || len(a.Waiting) != 1 {
					t.Fatalf("ringing: %+v, %+v, %+v", a, desk.call(), phone.call())
				}
				c.then(w, room)
				w.poll(2)
				if desk.call().Ring || phone.call().Ring || w.show(w.bob, room).Ring && name != "cancelled" || ann.call().Waiting != nil {
					t.Errorf("it still rings: %+v", desk.call())
				}
				w.hangUp(room)
				if w.lines(room, c.line); !w.unread(w.bob, room) || w.unread(w.ann, room) {
					t.Error("the line should be unread only for bob")
				}
			})
		})
	}
}

// A push can reach a device before its node has polled. The device must not take the call for a missed one.
func TestRingOnANodeThatHasNotPolled(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		room := w.direct(w.ann, w.bob.User)
		w.join(room, w.ann)
		w.poll(2)
		if c := w.addNode(t).show(w.bob, room); !c.Ring {
			t.Errorf("it does not ring: %+v", c)
		}
	})
}

func TestSilentRings(t *testing.T) {
	for name, request := range map[string]string{
		"block":       "PUT /me/blocks/ann",
		"pause":       `PUT /me/pause {"duration_s":3600}`,
		"quiet hours": `PUT /me/preferences/notifications {"quiet_hours":{"from":"22:00","to":"07:00","time_zone":"UTC"}}`, // the bubble starts at midnight
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				room := w.direct(w.ann, w.bob.User, w.cyd.User)
				w.do(w.bob, request)
				w.join(room, w.ann)
				w.poll(2)
				if w.device(w.bob).call().Ring || !w.device(w.cyd).call().Ring || len(w.device(w.ann).call().Waiting) != 2 {
					t.Errorf("only cyd should be rung, and ann should not learn that: %+v", w.device(w.bob).call())
				}
			})
		})
	}
}

func TestRingLimit(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		pair, group := w.direct(w.ann, w.bob.User), w.direct(w.ann, w.bob.User, w.cyd.User)
		bob := w.device(w.bob)
		call := func(room engine.ID, rings bool, answering ...person) {
			t.Helper()
			w.join(room, w.ann)
			w.poll(2)
			c := bob.call()
			if line, err := w.Message(w.bob.Identity, room, c.ID); err != nil || c.Ring != rings || c.Quiet == rings || slices.Contains(line.Mentions, w.bob.User) != rings {
				t.Fatalf("want a ring %v: %+v, %+v, %v", rings, c, line, err)
			}
			w.join(room, answering...)
			w.poll(2)
			w.hangUp(room)
		}
		for range 4 {
			call(pair, true, w.bob)
		}
		for range 3 {
			call(pair, true)
		}
		call(pair, false)
		call(group, false)
		time.Sleep(5 * time.Minute)
		call(pair, true)
	})
}
