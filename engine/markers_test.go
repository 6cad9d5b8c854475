package engine_test

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// optedOut is a client that asks for the markers of direct rooms only.
type optedOut struct{ *client }

func (optedOut) DirectMarkersOnly() bool { return true }

func (n *node) connectOptedOut(w engine.Wire, who *engine.Identity, cursor string) *client {
	n.t.Helper()
	c := newClient(n.t)
	s, err := n.Connect(bg, who, optedOut{c}, w, cursor)
	if err != nil {
		n.t.Fatal(err)
	}
	c.session = s
	n.t.Cleanup(s.Close)
	return c
}

func (c *client) markRead(m engine.Message) {
	c.t.Helper()
	if err := c.session.MoveMarkerSoon(m.Room, m.ID, false); err != nil {
		c.t.Fatal(err)
	}
}

// wantMarkers checks all markers of a user that the client has received.
func (c *client) wantMarkers(of *engine.Identity, want ...engine.Message) {
	c.t.Helper()
	var got []engine.ID
	for _, v := range c.all() {
		if v.Type == "read" && v.User == of.User.String() {
			got = append(got, v.ID)
		}
	}
	if !slices.EqualFunc(got, want, func(id engine.ID, m engine.Message) bool { return id == m.ID }) {
		c.t.Errorf("received the markers %v, want those of %v", got, want)
	}
}

func (n *node) markRead(who *engine.Identity, m engine.Message) {
	n.t.Helper()
	if _, err := n.MoveMarker(bg, who, m.Room, m.ID, false); err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) wantStored(who *engine.Identity, room, want engine.ID) {
	n.t.Helper()
	if got, err := n.store.Marker(room, who.User); err != nil || got != want {
		n.t.Errorf("the stored marker is %v, want %v (%v)", got, want, err)
	}
}

func (n *node) wantUnread(who *engine.Identity, read engine.Message, unread int) {
	n.t.Helper()
	if v, err := n.Room(who, read.Room); err != nil || v.LastRead != read.ID || v.Unread != unread || v.Mentions != unread {
		n.t.Errorf("the room is %+v, want %d unread mentions after %v (%v)", v, unread, read.ID, err)
	}
}

func (n *node) written() uint64 { return n.Position().Seq(n.Writer()) }

// markerScene is a room in which Ann has mentioned Bob three times. Its node stores markers only
// in TickMarkers.
type markerScene struct {
	*node
	ann, bob *engine.Identity
	lobby    engine.ID
	m        [3]engine.Message
}

func newMarkerScene(n *node) *markerScene {
	n.StopMarkers()
	s := &markerScene{node: n, ann: n.AddUser("ann"), bob: n.AddUser("bob")}
	s.lobby = n.AddRoom("lobby", s.ann, s.bob)
	for i := range s.m {
		s.m[i] = n.AddPost(s.ann, s.lobby, "@bob")
	}
	return s
}

func TestMarkersAreAnnouncedAtOnceAndStoredOnce(t *testing.T) {
	t.Parallel()
	s := newMarkerScene(openNode(t))
	page, phone := s.connectOptedOut(plain{}, s.bob, ""), s.connectOptedOut(plain{}, s.bob, "")
	annPage, annBot := s.connectOptedOut(plain{}, s.ann, ""), s.connect(s.ann, "")
	before, cached := s.written(), s.store.Mark(engine.About(engine.AboutMarker, s.lobby, s.bob.User))
	page.markRead(s.m[0])
	if s.store.Fresh(cached) {
		t.Error("cached responses are still valid")
	}
	s.wantUnread(s.bob, s.m[0], 2)
	page.markRead(s.m[1])
	page.markRead(s.m[0]) // never backwards
	s.wantUnread(s.bob, s.m[1], 1)
	reloaded, lateBot := s.connectOptedOut(plain{}, s.bob, ""), s.connect(s.ann, "")
	reloaded.wantMarkers(s.bob, s.m[1])

	s.TickMarkers(engine.MarkerDelay - 1)
	s.wantStored(s.bob, s.lobby, engine.ID{})
	s.TickMarkers(1)
	s.wantStored(s.bob, s.lobby, s.m[1].ID)
	page.markRead(s.m[0]) // nor behind the stored one
	s.wantUnread(s.bob, s.m[1], 1)
	if events := s.written() - before; events != 1 || s.PendingMarkers() != 0 {
		t.Errorf("%d events were stored, and %d markers are pending", events, s.PendingMarkers())
	}
	page.wantMarkers(s.bob)
	annPage.wantMarkers(s.bob)
	phone.wantMarkers(s.bob, s.m[0], s.m[1])
	annBot.wantMarkers(s.bob, s.m[0], s.m[1])
	lateBot.wantMarkers(s.bob, s.m[1])
}

// countingWire counts the read markers that it encodes.
type countingWire struct{ markers *atomic.Int64 }

func (w countingWire) Encode(notice any) []byte {
	if _, ok := notice.(*engine.ReadNotice); ok {
		w.markers.Add(1)
	}
	return plain{}.Encode(notice)
}

func TestMarkersOfABusyRoomShareOneSync(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n, store := openSly(t)
		var members []*engine.Identity
		for i := range 10 {
			members = append(members, n.AddUser(fmt.Sprint("user-", i)))
		}
		room, wire := n.AddRoom("lobby", members...), countingWire{new(atomic.Int64)}
		var pages []*client
		for _, who := range members {
			pages = append(pages, n.connectOptedOut(wire, who, ""))
		}
		before, batches := n.written(), new(atomic.Int64)
		store.begin = func() { batches.Add(1) }
		var last engine.Message
		for range 25 {
			last = n.AddPost(members[0], room, "x")
			for _, page := range pages {
				page.markRead(last)
			}
			time.Sleep(time.Second)
		}
		time.Sleep(6 * time.Second)
		synctest.Wait()
		n.wantStored(members[9], room, last.ID)
		if events := n.written() - before; events != 25+10 || batches.Load() != 25+1 || wire.markers.Load() != 0 {
			t.Errorf("%d events in %d batches, and %d encoded markers", events, batches.Load(), wire.markers.Load())
		}
	})
}

func TestMarkersOptOutWhenResuming(t *testing.T) {
	t.Parallel()
	for _, ring := range []int{8192, 1} {
		t.Run(fmt.Sprint("ring ", ring), func(t *testing.T) {
			s := newMarkerScene(openNode(t))
			s.ShrinkRing(ring)
			direct, _, err := rooms.DirectRoom(bg, s.Engine, s.ann, []engine.ID{s.bob.User})
			if err != nil {
				t.Fatal(err)
			}
			hello := s.AddPost(s.ann, direct.ID, "hello")
			cursor, live := s.Position().String(), s.connectOptedOut(stamped{}, s.ann, "")
			s.markRead(s.bob, hello)
			s.markRead(s.ann, s.m[0])
			s.markRead(s.bob, s.m[1])
			last := s.AddPost(s.bob, s.lobby, "last")
			s.markRead(s.bob, s.m[2])
			resumed := s.connectOptedOut(stamped{}, s.ann, cursor)
			for _, c := range []*client{live, resumed} {
				c.wantMarkers(s.bob, hello)
				c.wantMarkers(s.ann, s.m[0])
				c.await("the last message", is("message", last.ID))
				c.session.Checkpoint()
				at, err := s.ParseCursor(c.all()[len(c.all())-1].Cursor)
				if err != nil || !at.Covers(s.Position()) {
					t.Errorf("the cursor %v does not cover the markers that were left out (%v)", at, err)
				}
			}
			s.connect(s.ann, cursor).await("Bob's marker", is("read", s.m[2].ID))
		})
	}
}

func TestMarkersInDirectRoomsArePrompt(t *testing.T) {
	t.Parallel()
	s := newMarkerScene(openNode(t))
	direct, _, err := rooms.DirectRoom(bg, s.Engine, s.ann, []engine.ID{s.bob.User})
	if err != nil {
		t.Fatal(err)
	}
	hello := s.AddPost(s.ann, direct.ID, "hello")
	ann := s.connectOptedOut(plain{}, s.ann, "")
	s.connectOptedOut(plain{}, s.bob, "").markRead(hello)
	ann.wantMarkers(s.bob, hello)
	s.TickMarkers(1)
	s.wantStored(s.bob, direct.ID, hello.ID)
	ann.wantMarkers(s.bob, hello)
}

func TestMarkersWithAnAckWhileOneIsPending(t *testing.T) {
	t.Parallel()
	s := newMarkerScene(openNode(t))
	page, ann := s.connect(s.bob, ""), s.connect(s.ann, "")
	page.markRead(s.m[1])
	s.markRead(s.bob, s.m[0])
	s.wantStored(s.bob, s.lobby, s.m[0].ID)
	s.wantUnread(s.bob, s.m[1], 1)
	s.markRead(s.bob, s.m[2])
	before := s.written()
	s.TickMarkers(engine.MarkerDelay)
	s.wantUnread(s.bob, s.m[2], 0)
	page.wantMarkers(s.bob, s.m[1], s.m[2])
	ann.wantMarkers(s.bob, s.m[1], s.m[2])
	if s.written() != before {
		t.Error("the older marker was stored after the newer one")
	}
}

func TestMarkersAreStoredWhenASessionOrTheNodeEnds(t *testing.T) {
	t.Parallel()
	disk := vfs.NewCrashableMem()
	s := newMarkerScene(openNodeOn(t, disk))
	page := s.connect(s.bob, "")
	page.markRead(s.m[0])
	page.session.Close()
	s.TickMarkers(1)
	s.connect(s.bob, "").markRead(s.m[1])
	openNodeOn(t, disk.CrashClone(vfs.CrashCloneCfg{})).wantUnread(s.bob, s.m[0], 2)
	s.Stop()
	n := openNodeOn(t, disk)
	n.wantUnread(s.bob, s.m[1], 1)

	page = n.connect(s.bob, "")
	n.Drain()
	page.markRead(s.m[2]) // a frame that was on its way
	n.wantStored(s.bob, s.lobby, s.m[2].ID)
}

func TestMarkersNeedAMemberAndAMessage(t *testing.T) {
	t.Parallel()
	s := newMarkerScene(openNode(t))
	page := s.connect(s.bob, "")
	page.markRead(s.m[0])
	elsewhere := s.AddPost(s.ann, s.AddRoom("other", s.ann, s.bob), "x")
	page.markRead(elsewhere)
	if err := page.session.MoveMarkerSoon(s.lobby, elsewhere.ID, false); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("a message of another room: %v", err)
	}
	if err := s.connect(s.AddUser("eve"), "").session.MoveMarkerSoon(s.lobby, s.m[0].ID, false); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("a user who is no member: %v", err)
	}
	s.connect(s.ann, "").markRead(s.m[1]) // now the hub knows the message
	if _, err := rooms.Leave(bg, s.Engine, s.bob, s.lobby); err != nil {
		t.Fatal(err)
	}
	if err := page.session.MoveMarkerSoon(s.lobby, s.m[1].ID, false); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("a user who has left: %v", err)
	}
}

func TestMarkersAreDroppedWithTheirSubject(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*markerScene) (engine.Receipt, error){
		"member": func(s *markerScene) (engine.Receipt, error) { return rooms.Leave(bg, s.Engine, s.bob, s.lobby) },
		"room":   func(s *markerScene) (engine.Receipt, error) { return rooms.DeleteRoom(bg, s.Engine, s.ann, s.lobby) },
		"account": func(s *markerScene) (engine.Receipt, error) {
			return accounts.DeleteAccount(bg, s.Engine, engine.TheOperator, s.bob.User)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newMarkerScene(openNode(t))
			s.connect(s.bob, "").markRead(s.m[0])
			if _, err := end(s); err != nil {
				t.Fatal(err)
			}
			before := s.written()
			if s.TickMarkers(engine.MarkerDelay); s.written() != before || s.PendingMarkers() != 0 {
				t.Errorf("%d events were stored, and %d markers are pending", s.written()-before, s.PendingMarkers())
			}
		})
	}
}

func TestI6MarkersBeyondTheLimitAreStoredAtOnce(t *testing.T) {
	t.Parallel()
	s := newMarkerScene(openNode(t))
	s.LimitMarkers(1)
	s.connect(s.ann, "").markRead(s.m[0])
	s.connect(s.bob, "").markRead(s.m[1])
	s.wantStored(s.ann, s.lobby, engine.ID{})
	s.wantStored(s.bob, s.lobby, s.m[1].ID)
}

func TestMarkersWaitWhileTheNodeTakesNoWrites(t *testing.T) {
	t.Parallel()
	p := newPeers()
	s := newMarkerScene(openNode(t, func(c *engine.Config) { c.Peers = p }))
	s.connect(s.bob, "").markRead(s.m[0])
	p.set(func() { p.refusal = engine.ErrUnavailable })
	if err := s.connect(s.ann, "").session.MoveMarkerSoon(s.lobby, s.m[0].ID, false); !errors.Is(err, engine.ErrUnavailable) {
		t.Errorf("a new marker: %v", err)
	}
	s.TickMarkers(engine.MarkerDelay)
	s.wantStored(s.bob, s.lobby, engine.ID{})
	p.set(func() { p.refusal = nil })
	s.TickMarkers(engine.MarkerDelay)
	s.wantStored(s.bob, s.lobby, s.m[0].ID)
}

// A node never stores the marker of a peer, and forgets it if the peer does not.
func TestMarkersOfAPeerExpire(t *testing.T) {
	t.Parallel()
	s := newMarkerScene(openNode(t))
	s.markRead(s.bob, s.m[0])
	s.PeerNotice(&engine.ReadNotice{Type: "read", Room: s.lobby, User: s.bob.User, ID: s.m[1].ID})
	s.TickMarkers(engine.MarkerDelay)
	s.wantUnread(s.bob, s.m[1], 1)
	s.TickMarkers(engine.MarkerDelay)
	s.wantUnread(s.bob, s.m[0], 2)
}

func TestMarkersOfAPeerAreStoredIfTheClientRepeatsThem(t *testing.T) {
	t.Parallel()
	s := newMarkerScene(openNode(t))
	s.PeerNotice(&engine.ReadNotice{Type: "read", Room: s.lobby, User: s.bob.User, ID: s.m[1].ID})
	s.markRead(s.bob, s.m[1])
	s.TickMarkers(2 * engine.MarkerDelay)
	s.wantUnread(s.bob, s.m[1], 1)
}

// discard is a connection that has opted out, and drops its frames.
type discard struct{ optedOut }

func (discard) Send([]byte) {}

// BenchmarkMarker moves the markers of a room of 200 for each new message.
func BenchmarkMarker(b *testing.B) {
	n := openNode(b)
	var members []*engine.Identity
	for i := range 200 {
		members = append(members, n.AddUser(fmt.Sprint("user-", i)))
	}
	room := n.AddRoom("lobby", members...)
	var sessions []*engine.Session
	for _, who := range members {
		s, err := n.Connect(bg, who, discard{optedOut{newClient(b)}}, plain{}, "")
		if err != nil {
			b.Fatal(err)
		}
		sessions = append(sessions, s)
	}
	var m engine.Message
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if i%len(sessions) == 0 {
			b.StopTimer()
			m = n.AddPost(members[0], room, "x")
			b.StartTimer()
		}
		if err := sessions[i%len(sessions)].MoveMarkerSoon(room, m.ID, false); err != nil {
			b.Fatal(err)
		}
	}
}

// Clients add the messages after last to unread, so it must count exactly those up to last.
func TestUnreadCountsUpToLast(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("lobby", ann, bob)
	var posted []engine.ID
	var posting sync.WaitGroup
	posting.Go(func() {
		for range engine.UnreadLimit - 1 {
			posted = append(posted, n.AddPost(bob, room, "@ann").ID)
		}
	})
	seen := map[engine.Last][2]int{}
	for v := (engine.RoomView{}); v.Unread < engine.UnreadLimit-1 && !t.Failed(); {
		var err error
		n.store.InvalidateMarker(room, ann.User) // the count is read anew, while last is cached
		if v, err = n.Room(ann, room); err != nil {
			t.Error(err)
		} else if v.Last != nil {
			seen[*v.Last] = [2]int{max(seen[*v.Last][0], v.Unread), max(seen[*v.Last][1], v.Mentions)}
		}
	}
	posting.Wait()
	for last, counts := range seen {
		if want := slices.Index(posted, last.ID) + 1; counts != [2]int{want, want} {
			t.Errorf("counts %v with message %d as the last", counts, want)
		}
	}
}

// A node without sessions takes a peer's marker without reading the stored one. A session that opens later
// receives it only if it is the newer one.
func TestMarkersRelayedToAVacantNode(t *testing.T) {
	t.Parallel()
	s := newMarkerScene(openNode(t))
	s.markRead(s.ann, s.m[2])
	s.markRead(s.bob, s.m[0])
	for _, who := range []*engine.Identity{s.ann, s.bob} {
		s.PeerNotice(&engine.ReadNotice{Type: "read", Room: s.lobby, User: who.User, ID: s.m[1].ID})
	}
	s.wantUnread(s.ann, s.m[2], 0)
	s.wantUnread(s.bob, s.m[1], 1)

	ann := s.connect(s.ann, "")
	bob := s.connect(s.bob, "")
	bob.wantMarkers(s.bob, s.m[1])
	ann.markRead(s.m[1])
	ann.markRead(s.m[2])
	ann.wantMarkers(s.ann)
	bob.wantMarkers(s.ann)
}
