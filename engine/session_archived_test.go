package engine_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
)

// selectiveClient wants only the archived rooms that it names.
type selectiveClient struct {
	*client
	named []engine.ID
	ready map[engine.ID]bool
}

func (c *selectiveClient) ArchivedRooms() []engine.ID { return append([]engine.ID{}, c.named...) }

func (c *selectiveClient) Send(frame []byte) {
	if c.client.Send(frame); c.ready != nil {
		return
	}
	var ready struct{ Rooms []struct{ ID engine.ID } }
	if err := json.Unmarshal(frame, &ready); err != nil {
		c.t.Error(err)
	}
	c.ready = map[engine.ID]bool{}
	for _, r := range ready.Rooms {
		c.ready[r.ID] = true
	}
}

func (n *node) connectSelective(who *engine.Identity, cursor string, named ...engine.ID) *selectiveClient {
	c := &selectiveClient{client: newClient(n.t), named: named}
	session, err := n.Connect(n.t.Context(), who, c, plain{}, cursor)
	n.ok(err)
	c.session = session
	n.t.Cleanup(session.Close)
	return c
}

// Rooms are archived and opened on two nodes, while a client comes and goes. It must receive every message.
func TestSessionWithoutArchivedRoomsModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		n, peer, rng := openNode(t), openNode(t), rand.New(rand.NewPCG(seed, 1))
		if seed%2 == 0 {
			n.Node.ShrinkRing(1)
		}
		ann, bob := n.AddUser("ann"), n.AddUser("bob")
		rooms := make([]engine.ID, 6+5*seed)
		for i := range rooms {
			rooms[i] = n.AddRoom(fmt.Sprint("ticket", i), bob, ann)
		}
		peer.pull(n)
		var posted []engine.ID
		work := func() {
			for range rng.IntN(12) {
				at, room := []*node{n, peer}[rng.IntN(2)], rooms[rng.IntN(6)]
				n.Succeeds(roomadmin.ArchiveRoom(t.Context(), at.Engine, engine.TheOperator, room, false))
				posted = append(posted, at.AddPost(bob, room, "hello").ID)
				n.Succeeds(roomadmin.ArchiveRoom(t.Context(), at.Engine, engine.TheOperator, room, rng.IntN(4) > 0))
				if rng.IntN(2) == 0 {
					n.pull(peer)
					peer.pull(n)
				}
			}
			n.pull(peer)
		}
		for range 15 {
			peer.pull(n) // or it could post in a room that the session rightly lacks
			cursor := n.Position().Cursor()
			work()
			c := n.connectSelective(ann, cursor)
			work()
			for _, id := range posted {
				c.await(fmt.Sprint("each message, with seed ", seed), is("message", id))
			}
			c.session.Close()
			posted = nil

			want := map[engine.ID]bool{rooms[0]: true}
			for _, id := range rooms {
				if r, err := n.Room(ann, id); err == nil && !r.Archived {
					want[id] = true
				}
			}
			if c = n.connectSelective(ann, n.Position().Cursor(), rooms[0]); !maps.Equal(c.ready, want) {
				t.Fatalf("seed %d: ready has %v, want the open rooms and the named one: %v", seed, c.ready, want)
			}
			c.session.Close()
		}
	}
}

func TestSubscribeNeedsMembership(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	own, other := n.AddRoom("own", bob, ann), n.AddRoom("other", bob)
	m := n.AddPost(bob, own, "a card number")
	n.Succeeds(roomadmin.ArchiveRoom(t.Context(), n.Engine, engine.TheOperator, own, true))
	c := n.connectSelective(ann, "", other)
	n.ok(engine.Subscribe(c.session, []engine.ID{own, other, {1}}))
	secret := n.AddPost(bob, other, "secret")
	n.Succeeds(n.Delete(t.Context(), bob, own, m.ID))
	c.await("the deletion", is("message_deleted", m.ID))
	if len(c.ready) > 0 || slices.ContainsFunc(c.all(), is("message", secret.ID)) {
		t.Errorf("ready has %v, and the session got %v", c.ready, c.all())
	}
}
