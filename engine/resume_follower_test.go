package engine_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// follower is a user's client that loses its connection again and again and
// keeps a picture of all messages, drawn from what it was sent alone.
type follower struct {
	who    *engine.Identity
	wire   engine.Wire
	rng    *rand.Rand
	live   *client
	cursor string
	seen   map[engine.ID]*picture
	times  map[engine.ID]int // frames of type message, by id
}

type picture struct {
	body    string
	deleted bool
	gone    bool // left the views as a duplicate
}

func newFollower(who *engine.Identity, seed uint64) *follower {
	return &follower{who: who, wire: plain{}, rng: rand.New(rand.NewPCG(seed, 5)), seen: map[engine.ID]*picture{}, times: map[engine.ID]int{}}
}

// hop ends the connection, if there is one, at whatever it has received, and connects to a node.
func (f *follower) hop(n *node) {
	f.drop()
	f.live = n.connectOver(f.wire, f.who, f.cursor)
}

func (f *follower) drop() {
	if f.live == nil {
		return
	}
	f.live.session.Close()
	// What a broken connection delivered is a prefix of what was sent.
	all := f.live.all()
	keep := all[:f.rng.IntN(len(all)+1)]
	for _, v := range keep {
		f.take(v)
	}
	f.live = nil
}

func (f *follower) take(v notice) {
	if v.Cursor != "" {
		f.cursor = v.Cursor
	}
	p := f.seen[v.ID]
	if p == nil {
		p = &picture{}
	}
	switch v.Type {
	case "message":
		f.times[v.ID]++
		*p = picture{body: v.Body, deleted: v.Deleted || p.deleted}
	case "message_edited":
		p.body = v.Body
	case "message_deleted":
		p.deleted, p.gone = p.deleted || !v.Duplicate, v.Duplicate
	default:
		return
	}
	if p.deleted {
		p.body = ""
	}
	f.seen[v.ID] = p
}

// check holds the picture against a node's history.
func (f *follower) check(t *testing.T, n *node, rooms []engine.ID) {
	t.Helper()
	visible := 0
	for _, room := range rooms {
		var before engine.ID
		for {
			page, err := n.History(f.who, room, engine.Range{Before: before, Limit: engine.MaxPage})
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range page.Items {
				visible++
				p := f.seen[m.ID]
				switch {
				case p == nil || p.gone:
					t.Errorf("message %s %q was never delivered", m.ID, m.Body)
				case p.body != m.Body || p.deleted != m.Deleted:
					t.Errorf("message %s is %q (deleted %v), the client thinks %q (%v)", m.ID, m.Body, m.Deleted, p.body, p.deleted)
				}
			}
			if page.Prev == nil {
				break
			}
			before = *page.Prev
		}
	}
	known := 0
	for _, p := range f.seen {
		if !p.gone {
			known++
		}
	}
	if known != visible {
		t.Errorf("the client knows %d messages, the node %d", known, visible)
	}
}

// traffic posts, edits, deletes and reacts at random on any of the nodes.
type traffic struct {
	t     *testing.T
	rng   *rand.Rand
	nodes []*node
	who   []*engine.Identity
	rooms [][]engine.ID // of each user
	mine  []engine.Message
}

func (x *traffic) step(number int) {
	n := x.nodes[x.rng.IntN(len(x.nodes))]
	i := x.rng.IntN(len(x.who))
	who, rooms := x.who[i], x.rooms[i]
	room := rooms[x.rng.IntN(len(rooms))]
	var err error
	switch op := x.rng.IntN(10); {
	case op < 6 || len(x.mine) == 0:
		var m engine.Message
		nonce := fmt.Sprint("n", x.rng.IntN(400))
		m, _, err = n.Post(bg, who, engine.NewMessage{Room: room, Body: "message " + nonce, Nonce: nonce})
		x.mine = append(x.mine, m)
	case op < 8:
		m := x.mine[x.rng.IntN(len(x.mine))]
		_, _, err = n.Edit(bg, &engine.Identity{User: m.User}, m.Room, m.ID, fmt.Sprint("edit ", number))
	case op < 9:
		m := x.mine[x.rng.IntN(len(x.mine))]
		if !slices.Contains(rooms, m.Room) {
			who = &engine.Identity{User: m.User}
		}
		_, err = n.React(bg, who, m.Room, m.ID, "👍", x.rng.IntN(2) == 0)
	default:
		m := x.mine[x.rng.IntN(len(x.mine))]
		_, err = n.Delete(bg, &engine.Identity{User: m.User}, m.Room, m.ID)
	}
	// A message may be deleted, hidden as a duplicate, or not yet here.
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		x.t.Errorf("step %d: %v", number, err)
	}
}

// finish connects once more and reads until it has the last message and a
// checkpoint: everything missed lies before that.
func (f *follower) finish(t *testing.T, n *node, end engine.ID) {
	f.hop(n)
	if f.seen[end] == nil {
		f.live.await("end", is("message", end))
	}
	f.live.await("checkpoint", func(v notice) bool { return v.Type == "checkpoint" })
	f.live.session.Close()
	for _, v := range f.live.all() {
		f.take(v)
		if v.Type == "reset" {
			t.Errorf("reset: %s", v.Reason)
		}
	}
}
