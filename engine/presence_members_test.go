package engine_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// arrive signs users of another backend in, all at once; their tokens name the room.
func (n *node) arrive(names string, from, to int) []*engine.Identity {
	n.t.Helper()
	who := make([]*engine.Identity, to-from)
	var wg sync.WaitGroup
	for i := range who {
		wg.Go(func() {
			var err error
			if who[i], err = n.Authenticate(bg, fmt.Sprint(names, from+i)); err != nil {
				n.t.Error(err)
			}
		})
	}
	wg.Wait()
	return who
}

func count(notices []notice, typ string) (n int) {
	for _, v := range notices {
		if v.Type == typ {
			n++
		}
	}
	return n
}

func moved(typ string, who *engine.Identity) func(notice) bool {
	return func(v notice) bool { return v.Type == typ && v.User == who.User.String() }
}

func ofSize(members int) func(notice) bool {
	return func(v notice) bool { return v.Type == "room_updated" && v.Members == members }
}

// In a large room joins and leaves reach the sessions of the user concerned; the others
// receive the number of members, at most once a tick.
func TestJoinsOfLargeRoomsAreCounted(t *testing.T) {
	t.Parallel()
	n := openNode(t, external("hall"))
	n.StopPresence()
	ann := n.arrive("member-", 0, engine.PresenceLimit+1)[0]
	room, err := n.FindRoom("hall")
	if err != nil {
		t.Fatal(err)
	}
	watch := n.connect(ann, "")
	size := engine.PresenceLimit + 1
	bob := n.AddUser("bob")
	window, phone := n.connect(bob, ""), n.connect(bob, "")
	if _, _, err := rooms.Join(bg, n.Engine, bob, room); err != nil {
		t.Fatal(err)
	}
	n.arrive("newcomer-", 0, 500)
	size += 501
	n.TellPresence()
	for _, c := range []*client{window, phone, watch} {
		c.await("the room's size", ofSize(size))
	}
	for _, c := range []*client{window, phone} {
		c.await("own join", moved("member_joined", bob))
	}
	if _, err := rooms.Leave(bg, n.Engine, bob, room); err != nil {
		t.Fatal(err)
	}
	for _, c := range []*client{window, phone} {
		c.await("own leave", moved("member_left", bob))
	}
	n.TellPresence()
	watch.await("the room's size", ofSize(size-1))
	if got := watch.all(); count(got, "member_joined")+count(got, "member_left") > 0 || count(got, "room_updated") != 2 {
		t.Errorf("for 501 joins and a leave a member received %v", got)
	}
	if n := count(window.all(), "room_updated"); n != 1 {
		t.Errorf("one who has left received %d sizes", n)
	}
}

// eager is a connection that acts when it receives Ready, before the session is live.
type eager struct {
	*client
	ready func()
}

func (c eager) Send(frame []byte) {
	c.client.Send(frame)
	if count(c.all(), "ready") == 1 && len(c.all()) == 1 {
		c.ready()
	}
}

// A session that resumes, or begins, ends with the right number of members, also when
// some came while it was opened.
func TestSizeOfLargeRoomsWhileConnecting(t *testing.T) {
	t.Parallel()
	n := openNode(t, external("hall"))
	n.StopPresence()
	ann := n.arrive("member-", 0, engine.PresenceLimit)[0]
	size := engine.PresenceLimit
	cursor := n.Position().String()
	for _, cursor := range []string{"", cursor} {
		c := newClient(t)
		s, err := n.Connect(bg, ann, eager{c, func() {
			n.arrive("newcomer-", size, size+10)
			size += 10
			n.TellPresence()
		}}, plain{}, cursor)
		if err != nil {
			t.Fatal(err)
		}
		if n := count(c.all(), "room_updated"); n != 0 {
			t.Fatalf("%d sizes before the session was live", n)
		}
		n.TellPresence()
		c.await("the room's size", ofSize(size))
		s.Close()
	}
}
