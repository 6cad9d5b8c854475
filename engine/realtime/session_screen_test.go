package realtime

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/features/people"
)

// opening sends a hello, and returns the frames up to the echo of a post, and their types. It leaves out presence and checkpoints.
func (n *node) opening(f client.Format, who account, room engine.ID, hello fields) (frames []fields, types string) {
	r := n.raw(f)
	hello["type"], hello["token"] = "hello", who.token
	r.send(hello)
	end := n.engine.Position().String()
	r.send(fields{"type": "post", "room": room.String(), "body": end})
	for {
		next := r.find("a frame", func(f fields) bool { return f["type"] != "presence" && f["type"] != "checkpoint" && f["type"] != "ack" })
		if next["body"] == end {
			return frames, strings.TrimSpace(types)
		}
		frames, types = append(frames, next), fmt.Sprint(types, " ", next["type"])
	}
}

// returning speaks the frames of a client with many rooms.
func returning(t *testing.T, f client.Format) []*raw {
	d := openDesk(newNode(t), 60)
	r := d.raw(f)
	r.send(fields{"type": "hello", "token": d.people[1].token, "first_room": d.open[0].String(), "max_replay": int64(1000)})
	r.next("ready")
	return []*raw{r}
}

func TestMaxReplay(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	ann, bob := n.register("ann"), n.register("bob")
	shared, other := n.room("shared", ann, bob), n.room("other", ann)
	for _, c := range []struct {
		name            string
		room            engine.ID
		posts, size     int
		bound           any
		restart, resume bool
	}{
		{"little", shared, 3, 10, 2000, false, true},
		{"little, from the log", shared, 3, 10, 2000, true, true},
		{"many", shared, 11, 10, 2000, false, false},
		{"large", shared, 2, 1000, 2000, true, false},
		{"elsewhere", other, 11, 1000, 2000, false, true},
		{"no bound", shared, 11, 1000, nil, false, true},
	} {
		cursor := n.raw(client.JSON).hello(bob, "")["cursor"]
		for range c.posts {
			n.post(ann, c.room, strings.Repeat("x", c.size))
		}
		if c.restart {
			n.restart()
		}
		wanted := "ready"
		if c.resume && c.room == shared {
			wanted += strings.Repeat(" message", c.posts)
		}
		frames, types := n.opening(client.JSON, bob, shared, fields{"cursor": cursor, "max_replay": c.bound})
		if types != wanted || frames[0]["resumed"] != c.resume {
			t.Errorf("%s: %s, resumed %v", c.name, types, frames[0]["resumed"])
		}
		if _, types = n.opening(client.JSON, bob, shared, fields{"cursor": frames[0]["cursor"]}); types != wanted+" message" {
			t.Errorf("%s: the cursor of ready brings %s", c.name, types)
		}
	}
	if _, types := n.opening(client.JSON, bob, shared, fields{"cursor": "garbage", "max_replay": 2000}); types != "ready" {
		t.Errorf("with a bad cursor: %s", types)
	}
	for _, bound := range []int{-1, 0, largestMaxReplay + 1} {
		r := n.raw(client.JSON)
		r.send(fields{"type": "hello", "token": bob.token, "max_replay": bound})
		want(t, r.next("error"), fields{"code": "invalid_field"})
	}
}

func TestFirstRoom(t *testing.T) {
	t.Parallel()
	formats(t, func(t *testing.T, f client.Format) {
		d := openDesk(newNode(t), 60)
		visitor, maya, tom := d.people[0], d.people[1], d.people[2]
		open, other := d.open[0], d.open[1]
		opens := func(wanted string, hello fields) []fields {
			t.Helper()
			frames, types := d.opening(f, maya, other, hello)
			if types != wanted {
				t.Fatalf("%v: got %s, want %s", hello, types, wanted)
			}
			return frames
		}
		for _, room := range []string{"", "mistyped", d.room("foreign", tom).String(), engine.DerivedID("no", "room").String()} {
			opens("ready", fields{"first_room": room})
		}
		cursor := opens("ready", fields{"first_room": open.String(), "archived": []any{}})[0]["cursor"] // a short list

		d.post(tom, open, "news")
		frames := opens("first_room message ready message message", fields{"first_room": open.String(), "cursor": cursor})
		want(t, frames[0], fields{"resumed": true})
		want(t, frames[1], fields{"body": "news"})

		_, err := people.Block(t.Context(), d.engine, &engine.Identity{User: maya.ID}, tom.ID, true)
		noError(t, err)
		first := opens("first_room ready", fields{"first_room": open.String(), "cursor": cursor, "max_replay": 1})[0]
		want(t, first, fields{"resumed": false, "prev": nil})
		if items := first["items"].([]any); len(items) != 1 || items[0].(fields)["body"] != "Where is my parcel?" {
			t.Errorf("want only the visitor's message: %v", items)
		}

		var ids []string
		for range 8 {
			ids = append(ids, d.post(visitor, open, strings.Repeat("x", 15_000)).ID.String())
		}
		first = opens("first_room ready", fields{"first_room": open.String()})[0]
		if !slices.EqualFunc(first["items"].([]any), ids[4:], func(m any, id string) bool { return m.(fields)["id"] == id }) || first["prev"] != ids[4] {
			t.Errorf("want the four newest of the large messages, got %d before %v", len(first["items"].([]any)), first["prev"])
		}
	})
}
