package engine_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

var bg = context.Background()

func TestMessageReachesTheRoomAndNobodyElse(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob, eve := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("eve")
	room := n.AddRoom("general", ann, bob)
	a, b, e := n.connect(ann, ""), n.connect(bob, ""), n.connect(eve, "")
	m := n.AddPost(ann, room, "hello")
	a.await("own echo", is("message", m.ID))
	b.await("message", is("message", m.ID))
	other := n.AddRoom("other", eve)
	e.await("end", is("message", n.AddPost(eve, other, "end").ID))
	for _, v := range e.all() {
		if v.Room == room {
			t.Errorf("eve was told %+v", v)
		}
	}
}

func TestMembershipMovesTheSessions(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("general", ann)
	b := n.connect(bob, "")
	if _, _, err := rooms.Join(bg, n.Engine, bob, room); err != nil {
		t.Fatal(err)
	}
	b.await("join", func(v notice) bool { return v.Type == "member_joined" && v.Room == room })
	b.await("message", is("message", n.AddPost(ann, room, "welcome").ID))
	if _, err := rooms.RemoveMember(bg, n.Engine, ann, room, bob.User); err != nil {
		t.Fatal(err)
	}
	b.await("leave", func(v notice) bool { return v.Type == "member_left" && v.Room == room && v.By == ann.User })
	n.AddPost(ann, room, "secret")
	d, _, err := rooms.DirectRoom(bg, n.Engine, ann, []engine.ID{bob.User})
	if err != nil {
		t.Fatal(err)
	}
	b.await("direct room", is("room_created", d.ID))
	b.await("direct message", is("message", n.AddPost(ann, d.ID, "psst").ID))
	for _, v := range b.all() {
		if v.Body == "secret" {
			t.Error("bob heard the room after he was removed")
		}
	}
	again, _, err := rooms.DirectRoom(bg, n.Engine, bob, []engine.ID{ann.User})
	if err != nil || again.ID != d.ID {
		t.Errorf("the direct room is %s from the other side: %v", again.ID, err)
	}
}

func TestEditDeleteReactRead(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("general", ann, bob)
	b := n.connect(bob, "")
	m := n.AddPost(ann, room, "hello @bob and @all")
	if len(m.Mentions) != 1 || m.Mentions[0] != bob.User || !m.Everyone {
		t.Errorf("mentions are %v, %v", m.Mentions, m.Everyone)
	}
	v, err := n.Room(bob, room)
	if err != nil || v.Unread != 1 || v.Mentions != 1 || v.Last == nil || v.Last.ID != m.ID {
		t.Errorf("room is %+v, %v", v, err)
	}
	if _, _, err := n.Edit(bg, bob, room, m.ID, "mine now"); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("bob edits: %v", err)
	}
	edited, _, err := n.Edit(bg, ann, room, m.ID, "hello")
	if err != nil || edited.Body != "hello" || edited.EditedAt == 0 || len(edited.Mentions) != 0 {
		t.Errorf("edited is %+v, %v", edited, err)
	}
	b.await("edit", func(v notice) bool { return v.Type == "message_edited" && v.Body == "hello" })
	if _, err := n.React(bg, bob, room, m.ID, "👍", false); err != nil {
		t.Fatal(err)
	}
	before := n.Position()
	if _, err := n.React(bg, bob, room, m.ID, "👍", false); err != nil || !n.Position().Equal(before) {
		t.Errorf("the same reaction again: %v", err)
	}
	b.await("reaction", func(v notice) bool { return v.Type == "reaction" && v.Count == 1 })
	hearts := []string{"\u2764", "\u2764\ufe0f"} // as two keyboards write it
	for i, who := range []*engine.Identity{bob, ann} {
		if _, err := n.React(bg, who, room, m.ID, hearts[i], false); err != nil {
			t.Fatal(err)
		}
	}
	b.await("both hearts as one", func(v notice) bool { return v.Type == "reaction" && v.Count == 2 })
	for i, who := range []*engine.Identity{ann, bob} {
		if _, err := n.React(bg, who, room, m.ID, hearts[i], true); err != nil {
			t.Fatal(err)
		}
	}
	got, err := n.Message(bob, room, m.ID)
	if err != nil || len(got.Reactions) != 1 || !got.Reactions[0].Me || got.Reactions[0].Count != 1 {
		t.Errorf("message is %+v, %v", got, err)
	}
	if _, err := n.MoveMarker(bg, bob, room, m.ID, false); err != nil {
		t.Fatal(err)
	}
	if v, err = n.Room(bob, room); err != nil || v.Unread != 0 || v.Mentions != 0 || v.LastRead != m.ID {
		t.Errorf("read room is %+v, %v", v, err)
	}
	if _, err := n.Delete(bg, ann, room, m.ID); err != nil {
		t.Fatal(err)
	}
	b.await("deletion", is("message_deleted", m.ID))
	if got, err = n.Message(bob, room, m.ID); err != nil || !got.Deleted || got.Body != "" {
		t.Errorf("deleted message is %+v, %v", got, err)
	}
	if _, _, err := n.Edit(bg, ann, room, m.ID, "back"); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("edit of a deleted message: %v", err)
	}
}

// I7: a post repeated with its nonce within a day is one message, also when many post it at
// once.
func TestI7NoncesAreIdempotent(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock()
	n := openNode(t, func(c *engine.Config) { c.Now = clock.Now })
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("general", ann, bob)
	ids := make([]engine.ID, 64)
	var wg sync.WaitGroup
	for i := range ids {
		wg.Go(func() {
			m, _, err := n.Post(bg, ann, engine.NewMessage{Room: room, Body: "one", Nonce: "once"})
			if err != nil {
				t.Error(err)
			}
			ids[i] = m.ID
		})
	}
	wg.Wait()
	for _, id := range ids {
		if id != ids[0] {
			t.Fatalf("posts became %s and %s", ids[0], id)
		}
	}
	m, _, err := n.Post(bg, bob, engine.NewMessage{Room: room, Body: "another's", Nonce: "once"})
	if err != nil || m.ID == ids[0] {
		t.Errorf("another user's nonce gave %s, %v", m.ID, err)
	}
	clock.Forward(23 * time.Hour)
	if m, _, err := n.Post(bg, ann, engine.NewMessage{Room: room, Body: "one", Nonce: "once"}); err != nil || m.ID != ids[0] {
		t.Errorf("23 hours later it gave %s, %v", m.ID, err)
	}
	clock.Forward(2 * time.Hour)
	m, _, err = n.Post(bg, ann, engine.NewMessage{Room: room, Body: "new", Nonce: "once"})
	if err != nil || m.ID == ids[0] || m.Body != "new" {
		t.Errorf("25 hours later it gave %+v, %v", m, err)
	}
}

// I7: a nonce stands for one text in one room. Given to another text it is refused, so that
// neither text is lost; in another room it is free.
func TestI7NonceOfAnotherPost(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann := n.AddUser("ann")
	room, other := n.AddRoom("garden", ann), n.AddRoom("cellar", ann)
	post := func(room engine.ID, body string, replyTo engine.ID) (engine.Message, error) {
		m, _, err := n.Post(bg, ann, engine.NewMessage{Room: room, Body: body, Nonce: "n", ReplyTo: replyTo})
		return m, err
	}
	first, err := post(room, "one", engine.ID{})
	if err != nil {
		t.Fatal(err)
	}
	if m, err := post(other, "two", engine.ID{}); err != nil || m.Room != other || m.Body != "two" {
		t.Errorf("in another room the nonce gave %+v, %v", m, err)
	}
	refused := func(what, body string, replyTo engine.ID) {
		t.Helper()
		m, err := post(room, body, replyTo)
		if e := engine.AsError(err); err == nil || e.Code != engine.CodeConflict || len(e.Fields) != 1 || e.Fields[0].Field != "nonce" {
			t.Errorf("%s: %+v, %v", what, m, err)
		}
	}
	repeated := func(what string) {
		t.Helper()
		if m, err := post(room, "one", engine.ID{}); err != nil || m.ID != first.ID {
			t.Errorf("%s: the repeat gave %+v, %v", what, m, err)
		}
	}
	refused("another text", "three", engine.ID{})
	refused("the text as a reply", "one", first.ID)
	if _, _, err := n.Edit(bg, ann, room, first.ID, "three"); err != nil {
		t.Fatal(err)
	}
	repeated("after an edit")
	refused("the edited text", "three", engine.ID{})
	if _, err := n.Delete(bg, ann, room, first.ID); err != nil {
		t.Fatal(err)
	}
	repeated("after its deletion")
	if _, err := rooms.Leave(bg, n.Engine, ann, room); err != nil {
		t.Fatal(err)
	}
	if m, err := post(room, "one", engine.ID{}); err == nil {
		t.Errorf("in a room that was left: %+v", m)
	}
}

// I8: a wait ends when the position is reached, or in time with not_caught_up.
func TestI8WaitFor(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann := n.AddUser("ann")
	room := n.AddRoom("general", ann)
	p := n.Position()
	next := p.With(n.store.Origin(), p.Seq(n.store.Origin())+1)
	done := make(chan error, 1)
	go func() { done <- n.WaitFor(bg, next) }()
	n.AddPost(ann, room, "now")
	if err := <-done; err != nil {
		t.Error(err)
	}
	if err := n.WaitFor(bg, p.With(engine.Origin(42), 1)); !errors.Is(err, engine.ErrNotCaughtUp) {
		t.Errorf("an origin nobody knows: %v", err)
	}
}

func TestPresenceAndTyping(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("general", ann, bob)
	a := n.connect(ann, "")
	b := n.connect(bob, "")
	status := func(want string) func(notice) bool {
		return func(v notice) bool {
			return v.Type == "presence" && v.User == bob.User.String() && v.Status == want
		}
	}
	a.await("online", status("online"))
	if err := b.session.SetStatus(engine.Busy); err != nil {
		t.Fatal(err)
	}
	a.await("busy", status("busy"))
	if err := b.session.Typing(room); err != nil {
		t.Fatal(err)
	}
	a.await("typing", func(v notice) bool { return v.Type == "typing" && v.User == bob.User.String() })
	if err := b.session.Signal(room, "wave", map[string]any{"n": 1}); err != nil {
		t.Fatal(err)
	}
	a.await("signal", func(v notice) bool { return v.Type == "signal" && v.Name == "wave" })
	ms, _, err := rooms.Members(n.Engine, ann, room, engine.ID{}, 10)
	if err != nil || len(ms) != 2 || ms[0].Status == engine.Offline || ms[1].Status == engine.Offline {
		t.Errorf("members are %+v, %v", ms, err)
	}
	name := "Bob the Busy"
	if _, _, _, err := accounts.UpdateMe(bg, n.Engine, bob, accounts.ProfileChange{DisplayName: &name}); err != nil {
		t.Fatal(err)
	}
	a.await("new name", is("user_updated", bob.User))
	if _, _, err := accounts.ChangeAccount(bg, n.Engine, engine.TheOperator, bob.User, accounts.AccountChange{Admin: new(true)}); err != nil {
		t.Fatal(err)
	}
	b.await("new role", func(v notice) bool { return v.Type == "user_updated" && v.Role == "admin" })
	b.session.Close()
	a.await("offline", status("offline"))
}

func TestDrain(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann := n.AddUser("ann")
	var all []*client
	for range 600 { // enough to leave in parts
		all = append(all, n.connect(ann, ""))
	}
	n.Drain()
	for _, c := range all {
		c.awaitClose(engine.CloseLeaving)
	}
	if n.Ready() {
		t.Error("a draining node wants traffic")
	}
	if _, err := n.Connect(bg, ann, newClient(t), plain{}, ""); !errors.Is(err, engine.ErrUnavailable) {
		t.Errorf("connect while draining: %v", err)
	}
}

// I6: what waits for the committer is counted in bytes, bodies of edits too.
func TestI6QueuedEditsAreCounted(t *testing.T) {
	t.Parallel()
	n, store := openSly(t)
	ann := n.AddUser("ann")
	m := n.AddPost(ann, n.AddRoom("general", ann), "hello")
	stall := make(chan struct{})
	store.begin = func() { <-stall }
	var wg sync.WaitGroup
	var once sync.Once
	body := strings.Repeat("x", 16<<10)
	done := make(chan struct{})
	for range 1400 { // 22 MiB
		wg.Go(func() {
			if _, _, err := n.Edit(bg, ann, m.Room, m.ID, body); errors.Is(err, engine.ErrUnavailable) {
				once.Do(func() { close(done) })
			}
		})
	}
	select {
	case <-done:
	case <-time.After(patience):
		t.Error("no edit was refused")
	}
	close(stall)
	wg.Wait()
}

// However a session's end and the telling meet, the room hears of it.
func TestPresenceTellsEveryEnd(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	n.StopPresence()
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	n.AddRoom("general", ann, bob)
	b := n.connect(bob, "")
	told := 0
	for i := range testenv.Rounds(100, 1000) {
		a := n.connect(ann, "")
		n.TellPresence()
		if err := a.session.SetStatus(engine.Busy); err != nil {
			t.Fatal(err)
		}
		closed := make(chan struct{})
		go func() {
			defer close(closed)
			a.session.Close()
		}()
		for done := false; !done; n.TellPresence() {
			select {
			case <-closed:
				done = true
			default:
			}
		}
		all, last := b.all(), ""
		for _, v := range all[told:] {
			if v.Type == "presence" && v.User == ann.User.String() {
				last = v.Status
			}
		}
		if told = len(all); last != "offline" {
			t.Fatalf("round %d: ann has gone, bob heard %q", i, last)
		}
	}
}
