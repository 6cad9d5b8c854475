package engine_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

func TestNoticesOfAThread(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob, cat := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("cat")
	room := n.AddRoom("lobby", ann, bob, cat)
	phone, bystander := n.connect(ann, ""), n.connect(cat, "")
	cursor := phone.all()[0].Cursor
	root := n.AddPost(ann, room, "why?")
	reply, _, err := n.Post(t.Context(), bob, engine.NewMessage{Room: room, Body: "because", ReplyTo: root.ID, ThreadOnly: true})
	n.ok(err)
	_, err = seen.ReadThread(t.Context(), n.Engine, ann, room, reply.ID)
	n.ok(err)
	_, err = n.Delete(t.Context(), bob, room, reply.ID)
	n.ok(err)

	for name, c := range map[string]struct {
		*client
		want []string
	}{
		"the root's author": {phone, []string{"message", "thread_updated", "activity_changed", "thread_changed", "thread_updated"}},
		"a bystander":       {bystander, []string{"message", "thread_updated", "thread_updated"}},
		"a second device":   {n.connect(ann, cursor), []string{"message", "thread_updated", "thread_changed", "thread_updated"}},
	} {
		var got []string
		for _, v := range c.all() {
			if v.ID == root.ID {
				got = append(got, v.Type)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s received %v, want %v", name, got, c.want)
		}
	}
}

func TestActivityNoticeConfirmsFollowers(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob, cat := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("cat")
	room := n.AddRoom("lobby", ann, bob, cat)
	root := n.AddPost(ann, room, "why?")
	reply := func(who *engine.Identity) engine.ID {
		m, _, err := n.Post(bg, who, engine.NewMessage{Room: room, Body: "because", ReplyTo: root.ID})
		n.ok(err)
		return m.ID
	}
	want := func(when string, who *engine.Identity, confirmed bool) {
		t.Helper()
		v := n.view(who, "", &engine.Watch{})
		reply(bob)
		n.AddPost(bob, room, "the reply has been published")
		if got := strings.Join(v.take(), "\n"); !strings.Contains(got, "activity_changed") || strings.Contains(got, `"following":true`) != confirmed {
			t.Errorf("%s: received\n%s", when, got)
		}
	}
	want("the root's author", ann, true)
	n.Succeeds(n.FollowThread(bg, ann, room, root.ID, false))
	want("after unfollowing", ann, false)
	own := reply(cat)
	want("after a reply", cat, true)
	n.Succeeds(n.Delete(bg, cat, room, own))
	want("after deleting it", cat, false)
}

// @room in a thread is not unread for those who join later, and nobody has activity in a room that
// they have left.
func TestActivityFollowsMembership(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob, late := n.AddUser("ann"), n.AddUser("bob"), n.AddUser("late")
	room := n.AddRoom("lobby", ann, bob)
	reply, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: "@room", ReplyTo: n.AddPost(ann, room, "news").ID, ThreadOnly: true})
	n.ok(err)
	eventually(t, "the next millisecond", func() bool { return n.AddPost(ann, room, "later").At > reply.At })
	_, _, err = rooms.Join(t.Context(), n.Engine, late, room)
	n.ok(err)
	want := func(who *engine.Identity, items, badges int) {
		t.Helper()
		a, err := inbox.ListActivity(t.Context(), n.Engine, who, "", 10)
		if n.ok(err); len(a.Items) != items || len(a.Rooms) != badges || items > 0 && a.Items[0].Unread != (badges > 0) {
			t.Errorf("%+v; want %d items and %d badges", a, items, badges)
		}
	}
	want(bob, 1, 1)
	want(late, 1, 0)
	for _, role := range []engine.Role{engine.RoleModerator, engine.RoleMember} { // a new role is no new membership
		for _, who := range []*engine.Identity{bob, late} {
			_, err = rooms.SetMember(t.Context(), n.Engine, ann, room, who.User, role)
			n.ok(err)
		}
		want(bob, 1, 1)
		want(late, 1, 0)
	}
	_, err = rooms.Leave(t.Context(), n.Engine, bob, room)
	n.ok(err)
	want(bob, 0, 0)
	left := n.AddPost(ann, room, "gone").At
	eventually(t, "the next millisecond", func() bool { return n.AddPost(ann, room, "later").At > left })
	_, _, err = rooms.Join(t.Context(), n.Engine, bob, room)
	n.ok(err)
	want(bob, 1, 0)
}

// Long mentions shorten a page of the activity, so that it fits a connection's queue. The pages have each once.
func TestActivityPageIsBoundedInBytes(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("lobby", ann, bob)
	var want, got []engine.ID
	for range 12 {
		want = append(want, n.AddPost(ann, room, "@bob "+strings.Repeat("x", 16_000)).ID)
	}
	for after := new(""); after != nil; {
		a, err := inbox.ListActivity(t.Context(), n.Engine, bob, *after, 50)
		if n.ok(err); len(a.Items) > 5 {
			t.Fatalf("a page has %d entries of 16 KB", len(a.Items))
		}
		for _, e := range a.Items {
			got = append(got, e.Message.ID)
		}
		after = a.Next
	}
	if slices.Reverse(got); !slices.Equal(got, want) {
		t.Errorf("the pages have %v, want %v", got, want)
	}
}
