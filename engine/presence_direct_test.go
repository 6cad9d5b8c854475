package engine_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// TestI9PresenceInDirectRooms: nobody finds out who is online by writing to them.
func TestI9PresenceInDirectRooms(t *testing.T) {
	t.Parallel()
	disk := vfs.NewMem()
	n := openNodeOn(t, disk)
	ann, bob, cat, dan := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("cat"), n.AddUser("dan")
	direct := func(with ...engine.ID) engine.ID {
		t.Helper()
		r, _, err := rooms.DirectRoom(bg, n.Engine, ann, with)
		if err != nil {
			t.Fatal(err)
		}
		return r.ID
	}
	shows := func(room engine.ID, user *engine.Identity, want engine.Status) {
		t.Helper()
		members, _, err := rooms.Members(n.Engine, ann, room, engine.ID{}, 10)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range members {
			if m.ID == user.User && m.Status != want || m.ID == ann.User && m.Status == "" {
				t.Errorf("ann sees that %s is %q, not %q", m.Username, m.Status, want)
			}
		}
	}
	presence := func(of *engine.Identity) func(notice) bool {
		return func(v notice) bool { return v.Type == "presence" && v.User == of.User.String() }
	}
	n.AddRoom("general", ann, dan)
	watch := n.connect(ann, "")
	toBob, toCat, toDan := direct(bob.User), direct(cat.User), direct(dan.User)
	direct(bob.User, cat.User) // another direct room that they ignore changes nothing
	first := n.AddPost(ann, toBob, "are you there?")
	n.connect(bob, "")
	n.connect(cat, "")
	d := n.connect(dan, "")
	watch.await("presence of dan, whose room ann shares", presence(dan))
	if err := d.session.SetStatus(engine.Busy); err != nil { // sent after everything above
		t.Fatal(err)
	}
	watch.await("dan being busy", func(v notice) bool { return presence(dan)(v) && v.Status == "busy" })
	for _, v := range watch.all() {
		if presence(bob)(v) || presence(cat)(v) {
			t.Errorf("ann was sent %+v", v)
		}
	}
	shows(toBob, bob, "")
	shows(toCat, cat, "")
	shows(toDan, dan, engine.Busy)

	if _, err := n.MoveMarker(bg, bob, toBob, first.ID, false); err != nil {
		t.Fatal(err)
	}
	n.AddPost(cat, toCat, "hello")
	watch.await("presence of bob, who has read", presence(bob))
	watch.await("presence of cat, who has written", presence(cat))
	shows(toBob, bob, engine.Online)

	n.Stop()
	n = openNodeOn(t, disk)
	shows(toBob, bob, engine.Offline)
	shows(toCat, cat, engine.Offline)
	shows(toDan, dan, engine.Offline)
}

// TestI9PresenceAcrossNodes: a node shows the presence of those who answer on another one.
func TestI9PresenceAcrossNodes(t *testing.T) {
	t.Parallel()
	a, b := openNode(t), openNode(t)
	ann, bob := a.AddUser("ann"), a.AddUser("bob")
	d, _, err := rooms.DirectRoom(bg, a.Engine, ann, []engine.ID{bob.User})
	if err != nil {
		t.Fatal(err)
	}
	hand(t, a, b)
	watch := a.connect(ann, "")
	a.PeerPresent(b.Writer(), []engine.Presence{{User: bob.User, Status: engine.Busy}})
	b.AddPost(bob, d.ID, "hello")
	hand(t, b, a)
	got := watch.await("presence of bob", func(v notice) bool { return v.Type == "presence" && v.User == bob.User.String() })
	if got.Status != string(engine.Busy) {
		t.Errorf("bob is %q", got.Status)
	}
}
