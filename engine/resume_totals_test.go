package engine_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/storage"
)

func TestCountsOfACrowdLeaveOutBlockedUsers(t *testing.T) {
	t.Parallel()
	h := openHall(t)
	me := h.people[200]
	h.Succeeds(people.Block(bg, h.Engine, me, h.people[90].User, true))
	live := h.view(me, "", nil)
	m := h.addPoll()
	for _, who := range h.people[:100] {
		h.Succeeds(h.React(bg, who, h.room, m.ID, "👍", false))
	}
	for name, v := range map[string]*viewer{"live": live, "resumed": h.view(me, live.all()[0].Cursor, nil)} {
		if text := strings.Join(v.take(), ""); !strings.Contains(text, `"count":99`) || strings.Contains(text, `"count":100`) {
			t.Errorf("%s: the count does not end at 99", name)
		}
	}
}

// A room becomes small, and in the same batch a blocked user reacts. No later frame corrects the fold.
func TestAFoldIsRightAfterItsTallyHasChanged(t *testing.T) {
	t.Parallel()
	h, other := openHall(t), openStill(t)
	m, me, pest := h.addPoll(), h.people[1], h.people[2]
	h.Succeeds(people.Block(bg, h.Engine, me, pest.User, true))
	v := h.view(me, "", &engine.Watch{})
	h.Succeeds(h.React(bg, h.people[0], h.room, m.ID, "👍", false))
	other.Learn(h.node.Node)
	other.Succeeds(rooms.Leave(bg, other.Engine, h.people[200], h.room))
	other.Succeeds(other.React(bg, pest, h.room, m.ID, "👍", false))
	h.Learn(other.Node)
	v.expect("ready reaction_count member_left", `"count":1`)
}

// Events without a frame fill a whole step of the replay.
func TestReplayContinuesAfterSilentEvents(t *testing.T) {
	t.Parallel()
	n := openStill(t)
	n.ShrinkRing(1)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("tea", ann, bob)
	m := n.AddPost(ann, room, "hi")
	n.Succeeds(people.Block(bg, n.Engine, bob, ann.User, true))
	cursor := n.view(bob, "", nil).all()[0].Cursor
	for i := range engine.ReplayEvents {
		n.Succeeds(n.React(bg, ann, room, m.ID, "👍", i%2 == 1))
	}
	last := n.AddPost(bob, room, "enough")
	if !slices.ContainsFunc(n.view(bob, cursor, nil).all(), is("message", last.ID)) {
		t.Error("the replay has lost the message")
	}
}

// A replay sends the present state, which includes events beyond its checkpoints.
func TestALongReplayKeepsItsWitness(t *testing.T) {
	t.Parallel()
	doomed, lacking := openStill(t, stateless), openStill(t, stateless)
	doomed.ShrinkRing(1)
	ann := doomed.AddUser("ann")
	room := doomed.AddRoom("tea", ann)
	cursor := doomed.view(ann, "", nil).all()[0].Cursor
	m := doomed.AddPost(ann, room, "hi")
	for range 20 {
		doomed.AddPost(ann, room, strings.Repeat("x", 8000))
	}
	lacking.Learn(doomed.Node)
	doomed.Succeeds(doomed.React(bg, ann, room, m.ID, "👍", false))
	for _, wire := range []engine.Wire{plain{}, stamped{}} {
		frames := doomed.connectOver(wire, ann, cursor).all()
		for i, f := range frames[slices.IndexFunc(frames, is("message", m.ID)):] {
			if f.Cursor != "" && lacking.connect(ann, f.Cursor).all()[0].Resumed {
				t.Fatalf("%T: a node without the reaction resumes from frame %d (%s)", wire, i, f.Type)
			}
		}
	}
}

// lateBlocks runs a function once, between a read of blocks and its return.
type lateBlocks struct {
	*storage.Store
	between atomic.Pointer[func()]
}

func (s *lateBlocks) Blocks(user engine.ID) ([]engine.ID, error) {
	if f := s.between.Swap(nil); f != nil {
		defer (*f)()
	}
	return s.Store.Blocks(user)
}

// replayingConn calls a function before the first step of its replay.
type replayingConn struct {
	*client
	before func()
}

func (c *replayingConn) Drained(context.Context) error {
	c.before()
	c.before = func() {}
	return nil
}

func TestReplayFollowsAnUnblock(t *testing.T) {
	t.Parallel()
	store := new(lateBlocks)
	n := openStill(t, func(c *engine.Config) { store.Store, c.Store = c.Store.(*storage.Store), store })
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	m := n.AddPost(ann, n.AddRoom("tea", ann, bob), "hi")
	n.Succeeds(people.Block(bg, n.Engine, bob, ann.User, true))
	unblock := func() {
		n.Succeeds(people.Block(bg, n.Engine, bob, ann.User, false))
		n.Succeeds(n.React(bg, ann, m.Room, m.ID, "👍", false))
	}
	c := &replayingConn{newClient(t), func() { store.between.Store(&unblock) }}
	s, err := n.Connect(bg, bob, c, plain{}, "")
	n.Succeeds(nil, err)
	defer s.Close()
	if count(c.all(), "block_changed") != 1 || count(c.all(), "reaction") != 1 {
		t.Errorf("want the unblock and the reaction: %+v", c.all())
	}
}
