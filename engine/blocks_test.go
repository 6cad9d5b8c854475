package engine_test

import (
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

func (n *node) block(who, target *engine.Identity, on bool) {
	n.t.Helper()
	_, err := people.Block(bg, n.Engine, who, target.User, on)
	n.ok(err)
}

// flood posts a message many times.
func (n *node) flood(who *engine.Identity, times int, m engine.NewMessage) {
	var posts sync.WaitGroup
	posts.Add(times)
	for range times {
		n.PostAsync(who, m, func(_ engine.Message, _ engine.Receipt, err error) {
			if err != nil {
				n.t.Error(err)
			}
			posts.Done()
		})
	}
	posts.Wait()
}

func (n *node) replyIn(who *engine.Identity, root engine.Message, body string) engine.Message {
	n.t.Helper()
	m, _, err := n.Post(bg, who, engine.NewMessage{Room: root.Room, Body: body, ReplyTo: root.ID, ThreadOnly: true})
	n.ok(err)
	return m
}

// badges is what a user's client counts in a room.
type badges struct {
	Room, Threads engine.Counts
	Entries       int
}

func (n *node) wantBadges(who *engine.Identity, room engine.ID, want badges) {
	n.t.Helper()
	v, err1 := n.Room(who, room)
	a, err2 := inbox.ListActivity(bg, n.Engine, who, "", 50)
	n.ok(errors.Join(err1, err2))
	got := badges{Room: engine.Counts{Unread: v.Unread, Mentions: v.Mentions}, Entries: len(a.Items)}
	for _, r := range a.Rooms {
		got.Threads = r.Counts
	}
	if got != want {
		n.t.Errorf("the badges are %+v, want %+v", got, want)
	}
}

func counts(unread, mentions int) engine.Counts {
	return engine.Counts{Unread: unread, Mentions: mentions}
}

func TestBlockedUserRaisesNoBadge(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob, eve := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("eve")
	room := n.AddRoom("lobby", ann, bob, eve)
	own, others := n.AddPost(bob, room, "mine"), n.AddPost(ann, room, "hers")
	n.AddPost(eve, room, "@bob")
	n.AddPost(eve, room, "@room")
	n.replyIn(eve, own, "in a thread that bob follows")
	n.replyIn(eve, others, "@bob, follow this one")
	n.replyIn(ann, others, "not for bob")
	for range 2 {
		n.wantBadges(bob, room, badges{counts(3, 2), counts(3, 1), 5})
		n.block(bob, eve, true)
		n.wantBadges(bob, room, badges{Room: counts(1, 0)})
		n.block(bob, eve, false)
	}
}

func TestBlockedFloodHidesNoMention(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob, cat, eve := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("cat"), n.AddUser("eve")
	room := n.AddRoom("lobby", ann, bob, cat, eve)
	root := n.AddPost(bob, room, "mine")
	n.block(bob, eve, true)
	flood := func(times int) {
		n.flood(eve, times, engine.NewMessage{Room: room, Body: "@bob @room"})
		n.flood(eve, times, engine.NewMessage{Room: room, Body: "@bob @room", ReplyTo: root.ID, ThreadOnly: true})
	}
	flood(450)
	first, second, third := n.AddPost(ann, room, "@bob"), n.AddPost(cat, room, "@room"), n.AddPost(cat, room, "@bob")
	reply := n.replyIn(ann, root, "@bob")
	_, err := n.Delete(bg, ann, room, n.AddPost(ann, room, "@bob, deleted").ID)
	n.ok(err)
	flood(1050)
	n.wantBadges(bob, room, badges{counts(3, 3), counts(1, 1), 5})

	var got []engine.ID
	for after := new(""); after != nil; {
		a, err := inbox.ListActivity(bg, n.Engine, bob, *after, 1)
		n.ok(err)
		got, after = append(got, a.Items[0].Message.ID), a.Next
	}
	if want := []engine.ID{reply.ID, reply.ID, third.ID, second.ID, first.ID}; !slices.Equal(got, want) {
		t.Errorf("the activity has %v, want %v", got, want)
	}

	steps := func() int64 {
		before := n.store.Metrics()
		_, err1 := n.store.UnreadAfter(room, bob.User, engine.ID{})
		_, err2 := inbox.ListActivity(bg, n.Engine, bob, "", 50)
		n.ok(errors.Join(err1, err2))
		return int64(n.store.Metrics().Steps - before.Steps)
	}
	few := steps()
	flood(1000)
	if many := steps(); many > few+few/10 {
		t.Errorf("reads took %d steps, and %d after a longer flood", few, many)
	}
}

func TestReactionsLeaveOutBlockedUsers(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob, eve := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("eve")
	room := n.AddRoom("lobby", ann, bob, eve)
	post := engine.NewMessage{Room: room, Body: "hello", Nonce: "n"}
	m, _, err := n.Post(bg, bob, post)
	n.ok(err)
	react := func(who *engine.Identity, emoji string) {
		_, err := n.React(bg, who, room, m.ID, emoji, false)
		n.ok(err)
	}
	react(ann, "👍")
	react(eve, "👍")
	react(eve, "💩")
	want := func(who *engine.Identity, want ...engine.ReactionCount) {
		t.Helper()
		one, err1 := n.Message(who, room, m.ID)
		page, err2 := n.History(who, room, engine.Range{Limit: 1})
		newest, err3 := n.store.Newest(room, 1, who.User)
		var cached engine.Page
		n.ok(errors.Join(err1, err2, err3, json.Unmarshal(newest.JSON, &cached)))
		for _, got := range []engine.Message{one, page.Items[0], cached.Items[0]} {
			if !slices.Equal(got.Reactions, want) {
				t.Errorf("the reactions are %+v, want %+v", got.Reactions, want)
			}
		}
	}
	for range 2 {
		want(bob, engine.ReactionCount{Emoji: "👍", Count: 2}, engine.ReactionCount{Emoji: "💩", Count: 1})
		n.block(bob, eve, true)
		want(bob, engine.ReactionCount{Emoji: "👍", Count: 1})
		reactors, err1 := n.Reactors(bob, room, m.ID)
		repeated, _, err2 := n.Post(bg, bob, post)
		if n.ok(errors.Join(err1, err2)); len(reactors) != 1 || len(reactors[0].Users) != 1 || reactors[0].Users[0].ID != ann.User || len(repeated.Reactions) != 1 {
			t.Errorf("bob sees the reactors %+v, and in a repeated post %+v", reactors, repeated.Reactions)
		}
		want(ann, engine.ReactionCount{Emoji: "👍", Count: 2, Me: true}, engine.ReactionCount{Emoji: "💩", Count: 1})
		n.block(bob, eve, false)
	}
}

func TestBlockOutlastsLeavingDirectRoom(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	bob, eve := n.AddUser("bob"), n.AddUser("eve")
	d, _, err := rooms.DirectRoom(bg, n.Engine, eve, []engine.ID{bob.User})
	n.ok(err)
	old, session := n.AddPost(eve, d.ID, "hello"), n.connect(eve, "").session
	n.block(bob, eve, true)
	_, err = rooms.Leave(bg, n.Engine, bob, d.ID)
	n.ok(err)
	want := func(want error) {
		t.Helper()
		results := map[string]error{"typing": session.Typing(d.ID), "a signal": session.Signal(d.ID, "ring", nil)}
		_, _, results["a post"] = n.Post(bg, eve, engine.NewMessage{Room: d.ID, Body: "hello"})
		_, _, results["an edit"] = n.Edit(bg, eve, d.ID, old.ID, "read this")
		_, results["a reaction"] = n.React(bg, eve, d.ID, old.ID, "👍", false)
		_, results["a pin"] = n.Authorize(eve, d.ID, engine.RightPost)
		for what, err := range results {
			if !errors.Is(err, want) {
				t.Errorf("%s: %v, want %v", what, err, want)
			}
		}
	}
	want(engine.ErrForbidden)
	n.block(bob, eve, false)
	want(nil)
}
