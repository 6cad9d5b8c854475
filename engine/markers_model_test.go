package engine_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// markerModel has users read on two nodes, with and without an ack. The nodes exchange their logs
// late. Relays arrive late or never; a peer of an earlier version ignores all of them.
type markerModel struct {
	t       *testing.T
	rng     *rand.Rand
	nodes   []*node
	peers   []*peers
	room    engine.ID
	posts   []engine.Message
	devices []*markerDevice
	newest  map[engine.ID]engine.ID // by user
}

// markerDevice is a client that keeps the last marker that it has received for each user.
type markerDevice struct {
	*client
	who      *engine.Identity
	optedOut bool
	node     *node
	cursor   string
	taken    int // frames of client
	markers  map[string]engine.ID
}

func newMarkerModel(t *testing.T, seed uint64) *markerModel {
	m := &markerModel{t: t, rng: rand.New(rand.NewPCG(seed, 3)), newest: map[engine.ID]engine.ID{}}
	for range 2 {
		p := newPeers()
		n := openNode(t, func(c *engine.Config) { c.Peers = p })
		n.StopMarkers()
		n.ShrinkRing(1 + m.rng.IntN(20))
		m.nodes, m.peers = append(m.nodes, n), append(m.peers, p)
	}
	first := m.nodes[0]
	users := []*engine.Identity{first.AddUser("ann"), first.AddUser("bob")}
	m.room = first.AddRoom("lobby", users...)
	for range 200 {
		m.posts = append(m.posts, first.AddPost(users[0], m.room, "x"))
	}
	gossip(t, m.nodes)
	for i := range 4 {
		d := &markerDevice{who: users[i%2], optedOut: i < 2, markers: map[string]engine.ID{}}
		m.devices = append(m.devices, d)
		m.connect(d)
	}
	return m
}

func (m *markerModel) connect(d *markerDevice) {
	if d.node, d.taken = m.nodes[m.rng.IntN(2)], 0; d.optedOut {
		d.client = d.node.connectOptedOut(stamped{}, d.who, d.cursor)
	} else {
		d.client = d.node.connectOver(stamped{}, d.who, d.cursor)
	}
}

// take handles the frames that have arrived, except the last lost ones.
func (d *markerDevice) take(lost int) {
	for frames := d.all(); d.taken < len(frames)-lost; d.taken++ {
		f := frames[d.taken]
		if f.Cursor != "" {
			d.cursor = f.Cursor
		}
		if f.Type == "read" {
			d.markers[f.User.(string)] = f.ID
		}
	}
}

func (m *markerModel) step(i int) {
	d, at := m.devices[m.rng.IntN(len(m.devices))], m.rng.IntN(2)
	switch op := m.rng.IntN(100); {
	case op < 50:
		post, user := m.posts[max(0, i-m.rng.IntN(10))], d.who.User
		if op < 40 {
			d.markRead(post)
		} else {
			d.node.markRead(d.who, post)
		}
		if d.take(0); post.ID.Compare(d.markers[user.String()]) > 0 {
			d.markers[user.String()] = post.ID
		}
		if post.ID.Compare(m.newest[user]) > 0 {
			m.newest[user] = post.ID
		}
		if v, err := d.node.Room(d.who, m.room); err != nil || v.LastRead.Compare(post.ID) < 0 {
			m.t.Errorf("after reading %v the marker is %v (%v)", post.ID, v.LastRead, err)
		}
	case op < 70:
		var relayed []any
		m.peers[at].set(func() { relayed, m.peers[at].relayed = m.peers[at].relayed, nil })
		for _, notice := range relayed {
			if m.rng.IntN(4) > 0 {
				m.nodes[1-at].PeerNotice(notice)
			}
		}
	case op < 80:
		hand(m.t, m.nodes[at], m.nodes[1-at])
	case op < 88:
		m.tick(m.rng.IntN(15))
	default:
		d.session.Close()
		d.take(m.rng.IntN(min(3, len(d.all()))))
		gossip(m.t, m.nodes) // or the other node would not know the cursor
		m.connect(d)
	}
}

// tick lets time pass. Events reach the peer before it forgets the markers that they stand for.
func (m *markerModel) tick(ticks int) {
	for _, n := range m.nodes {
		n.TickMarkers(ticks)
	}
	if ticks > 5 {
		gossip(m.t, m.nodes)
	}
}

func (m *markerModel) settle() {
	m.tick(engine.MarkerDelay)
	for _, d := range m.devices {
		d.take(0)
		for user, want := range m.newest {
			d.node.wantStored(&engine.Identity{User: user}, m.room, want)
			if d.optedOut && user != d.who.User {
				want = engine.ID{}
			}
			if got := d.markers[user.String()]; got != want {
				m.t.Errorf("a device of %v (opted out: %v) has the marker %v of %v, want %v", d.who.User, d.optedOut, got, user, want)
			}
		}
	}
}

// I5: every node and every device ends with the newest markers.
func TestI5MarkerModel(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := newMarkerModel(t, seed)
			for i := 0; i < len(m.posts) && !t.Failed(); i++ {
				if m.step(i); i%20 == 19 {
					m.settle()
				}
			}
		})
	}
}
