package engine_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// strangersRead stores markers of users whom no test connects, in turn.
func (n *node) strangersRead(room engine.ID, users, markers int) {
	n.appendMany(markers, func(i int) *engine.Event { return markerEvent(room, numberedID(i%users), numberedID(i)) })
}

func (n *node) dropMarkers() {
	n.t.Helper()
	_, err := n.EnableExpiry(bg)
	if err == nil {
		_, err = n.store.Erase(bg, engine.MakeID(n.Newest(), 1), nil)
	}
	if err != nil {
		n.t.Fatal(err)
	}
}

func (c *client) wantReset(want bool) {
	c.t.Helper()
	if got := slices.ContainsFunc(c.all(), isType("reset")); got != want {
		c.t.Fatalf("reset: %v, in %.500v", got, fmt.Sprint(c.all()))
	}
}

// I5: a client has missed one message, and others have stored 105,000 markers in a room that it is not in.
func TestI5MarkersDoNotUseUpTheWindow(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	disk, limit := vfs.NewMem(), func(c *engine.Config) { c.ResumeLimit = 30_000 }
	n, other := openNodeOn(t, disk, limit), openNode(t, limit)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	busy, own := n.AddRoom("busy", ann), n.AddRoom("own", ann, bob)
	seen := n.AddPost(ann, own, "seen")
	cursor := n.connect(bob, "").await("ready", isType("ready")).Cursor
	missed := n.AddPost(ann, own, "missed")
	for _, m := range []engine.Message{seen, missed} {
		n.markRead(ann, m)
		n.markRead(bob, m) // on a second device
	}
	n.strangersRead(busy, 100, 105_000)
	resumes := func(n *node) {
		t.Helper()
		bot, page := n.connectOver(stamped{}, bob, cursor), n.connectOptedOut(plain{}, bob, cursor)
		for _, c := range []*client{bot, page} {
			c.wantReset(false)
			c.await("the message", is("message", missed.ID))
			c.wantMarkers(bob, missed)
		}
		bot.wantMarkers(ann, missed)
		page.wantMarkers(ann)
		if _, size := n.LogIndexSize(); size > 16<<10 {
			t.Errorf("102 markers take %d bytes", size)
		}
	}
	resumes(n)
	handTo(t, n, other)
	resumes(other)

	n.Stop()
	n = openNodeOn(t, disk, limit)
	if read, _ := n.LogIndexSize(); read > 12_000 {
		t.Errorf("the start has read %d entries", read)
	}
	var crowd sync.WaitGroup
	for range 8 {
		crowd.Go(func() {
			if can, reason := n.CanResume(bg, cursor); !can {
				t.Error(reason)
			}
		})
	}
	n.strangersRead(busy, 100, 2000) // while the index grows backwards
	crowd.Wait()
	resumes(n)
}

// Other events still count, also those that the start did not read, and their markers leave with them.
func TestWindowEndsAtTheLimit(t *testing.T) {
	t.Parallel()
	disk, limit := vfs.NewMem(), func(c *engine.Config) { c.ResumeLimit = 20 }
	n := openNodeOn(t, disk, limit)
	ann := n.AddUser("ann")
	room := n.AddRoom("lobby", ann)
	var cursors []string
	for range 30 {
		cursors = append(cursors, n.Position().String())
		n.AddPost(ann, room, "hi")
		n.strangersRead(room, 3, 100)
	}
	for range 2 {
		for i, cursor := range slices.Backward(cursors) {
			n.connect(ann, cursor).wantReset(i < 10)
		}
		n.Stop()
		n = openNodeOn(t, disk, limit)
	}
	n.connect(ann, cursors[10]).wantReset(false)
	n.postMany(ann, room, 40)
	if entries, size := n.LogIndexSize(); entries > 40 || size > 0 {
		t.Errorf("the index spans %d entries, with %d bytes of markers", entries, size)
	}
}

// I5: past its memory the index forgets markers, and a client gets all that it has missed, or a reset.
func TestI5MarkerIndexIsBounded(t *testing.T) {
	t.Parallel()
	const budget, rounds, each = 256 << 10, 10, 1000
	disk, limit := vfs.NewMem(), func(c *engine.Config) { c.ResumeLimit = 20 }
	n := openNodeOn(t, disk, limit)
	n.LimitMarkerIndex(budget)
	ann := n.AddUser("ann")
	rooms := []engine.ID{n.AddRoom("one", ann), n.AddRoom("two", ann), n.AddRoom("three", ann)}
	var cursors []string
	for round := range rounds {
		cursors = append(cursors, n.Position().String())
		n.appendMany(each, func(i int) *engine.Event { return markerEvent(rooms[i%3], numberedID(round*each+i), numberedID(i)) })
	}
	for range 2 {
		n.ShrinkRing(1)
		n.AddPost(ann, rooms[0], "empties the ring")
		served := 0
		for i, cursor := range slices.Backward(cursors) {
			if frames := n.connect(ann, cursor).all(); frames[0].Resumed {
				served++
				if got := len(slices.DeleteFunc(frames, func(v notice) bool { return v.Type != "read" })); got != (rounds-i)*each {
					t.Errorf("cursor %d receives %d markers", i, got)
				}
			}
		}
		if _, size := n.LogIndexSize(); size > budget || served < 3 || served == rounds {
			t.Errorf("%d bytes serve %d cursors", size, served)
		}
		n.Stop()
		n = openNodeOn(t, disk, limit)
		n.LimitMarkerIndex(budget)
	}
}

// A single node's cursor names the stamp of its last event. That is mostly a marker, and leaves the log.
func TestI5CursorAtADroppedMarker(t *testing.T) {
	t.Parallel()
	disk, old := vfs.NewMem(), vfs.NewMem()
	s := newMarkerScene(openNodeOn(t, disk))
	s.Stop()
	if ok, err := vfs.Clone(disk, old, "data", "data"); !ok || err != nil {
		t.Fatal(ok, err)
	}
	var cursors []string
	for hours, disk := range []*vfs.MemFS{disk, old} {
		n := openNodeOn(t, disk, func(c *engine.Config) {
			c.Now = func() time.Time { return time.Now().Add(time.Duration(1+hours) * time.Hour) }
		})
		restored := disk == old
		if restored {
			n.AddPost(s.ann, s.lobby, "has the number of a lost marker")
		}
		for _, m := range s.m {
			if n.markRead(s.bob, m); !restored {
				cursors = append(cursors, n.connect(s.ann, "").await("ready", isType("ready")).Cursor)
			}
		}
		n.dropMarkers()
		for _, cursor := range cursors {
			n.connect(s.ann, cursor).wantReset(restored)
		}
	}
}

// markerClient keeps the markers and messages that it receives.
type markerClient struct {
	who      *engine.Identity
	wire     engine.Wire
	optedOut bool
	cursor   string
	markers  map[string]engine.ID // by room and user
	messages map[engine.ID]bool
}

// visit connects, and is cut off after a share of the frames.
func (v *markerClient) visit(n *node, share float64) {
	connect := n.connectOver
	if v.optedOut {
		connect = n.connectOptedOut
	}
	c := connect(v.wire, v.who, v.cursor)
	c.session.Close()
	c.wantReset(false)
	frames := c.all()
	for _, f := range frames[:int(share*float64(len(frames)))] {
		if f.Cursor != "" {
			v.cursor = f.Cursor
		}
		if key := fmt.Sprintf("%s%v", f.Room, f.User); f.Type == "read" && f.ID.Compare(v.markers[key]) > 0 {
			v.markers[key] = f.ID
		} else if f.Type == "message" {
			v.messages[f.ID] = true
		}
	}
}

// I5, I9: nodes store markers in any order, exchange their logs late, drop markers and restart. Clients move
// between them and are cut off at any frame. Each ends with exactly the markers that it may see.
func TestI5ResumedMarkersModel(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	for seed := range uint64(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { resumeMarkers(t, rand.New(rand.NewPCG(seed, 3))) })
	}
}

func resumeMarkers(t *testing.T, rng *rand.Rand) {
	disks, nodes := []*vfs.MemFS{vfs.NewMem(), vfs.NewMem(), vfs.NewMem()}, make([]*node, 3)
	open := func(i int) {
		nodes[i] = openNodeOn(t, disks[i], newPeers().with, func(c *engine.Config) { c.ResumeLimit = 120 })
		nodes[i].ShrinkRing(1 + rng.IntN(8))
	}
	for i := range nodes {
		open(i)
	}
	exchange := func() {
		for i := range 9 {
			handTo(t, nodes[i/3], nodes[i%3])
		}
	}
	first := nodes[0]
	who := []*engine.Identity{first.AddUser("ann"), first.AddUser("bob"), first.AddUser("cid")}
	small, large, foreign := first.AddRoom("small", who...), first.AddRoom("large", who...), first.AddRoom("foreign", who[2])
	personal, _, err := rooms.CreateRoom(bg, first.Engine, who[0], rooms.NewRoom{Name: "personal", Private: true})
	if err == nil {
		_, err = rooms.SetMember(bg, first.Engine, who[0], personal.ID, who[1].User, engine.RoleMember)
	}
	if err != nil {
		t.Fatal(err)
	}
	first.appendMany(engine.PresenceLimit, func(i int) *engine.Event { return memberEvent(large, numberedID(i)) })
	exchange()
	rooms := []engine.ID{small, large, foreign, personal.ID}
	var clients []*markerClient
	for i := range 8 {
		clients = append(clients, &markerClient{who[i%2], []engine.Wire{plain{}, stamped{}}[i/2%2], i >= 4, first.Position().String(), map[string]engine.ID{}, map[engine.ID]bool{}})
	}
	var posts []engine.ID
	for step := 1; step <= 300; step++ {
		switch i, op := rng.IntN(3), rng.IntN(100); {
		case op < 25:
			nodes[i].appendMany(1+rng.IntN(3), func(int) *engine.Event {
				return markerEvent(rooms[rng.IntN(4)], who[rng.IntN(3)].User, numberedID(step+rng.IntN(40)))
			})
		case op < 35:
			nodes[i].strangersRead(foreign, 5, 700)
		case op < 45:
			posts = append(posts, nodes[i].AddPost(who[0], small, "hi").ID)
		case op < 65:
			handTo(t, nodes[rng.IntN(3)], nodes[i])
		case op < 72:
			nodes[i].Stop()
			open(i)
		case op < 74:
			nodes[i].dropMarkers()
		default:
			clients[rng.IntN(len(clients))].visit(nodes[i], rng.Float64())
		}
		if step%50 > 0 {
			continue
		}
		exchange()
		for i, v := range clients {
			n := nodes[rng.IntN(3)]
			if v.visit(n, 1); len(v.messages) != len(posts) {
				t.Fatalf("step %d: client %d has %d of %d messages", step, i, len(v.messages), len(posts))
			}
			for pair := range len(rooms) * len(who) {
				room, reader := rooms[pair/3], who[pair%3]
				want, err := n.store.Marker(room, reader.User)
				if room == foreign || reader != v.who && (room == large || room == small && v.optedOut) {
					want = engine.ID{}
				}
				if got := v.markers[room.String()+reader.User.String()]; err != nil || got != want {
					t.Fatalf("step %d: client %d has marker %d at %s, want %s (%v)", step, i, pair, got, want, err)
				}
			}
		}
	}
}
