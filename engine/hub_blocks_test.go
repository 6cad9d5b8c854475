package engine_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// sentBy lists the frames that users cause besides messages, with their counts.
func sentBy(c *client, names map[string]string) (list []string) {
	for _, v := range c.all() {
		if slices.Contains([]string{"reaction", "typing", "signal", "activity_changed"}, v.Type) {
			list = append(list, strings.TrimSpace(fmt.Sprint(v.Type, " ", v.Count, " ", names[fmt.Sprint(v.User)])))
		}
	}
	return list
}

func TestBlockedUsersFramesDoNotArrive(t *testing.T) {
	t.Parallel()
	a := newAbsence(t)
	a.add(a.bob)
	names := map[string]string{a.ada.User.String(): "ada", a.cy.User.String(): "cy"}
	m := a.AddPost(a.bob, a.room, "hello")
	before, ada, cy := a.connect(a.bob, ""), a.connect(a.ada, ""), a.connect(a.cy, "")
	a.ok(people.Block(bg, a.Engine, a.bob, a.cy.User, true))
	after, cursor := a.connect(a.bob, ""), a.Position().String()

	a.ok(a.React(bg, a.cy, a.room, m.ID, "👍", false))
	a.ok(cy.session.Typing(a.room))
	a.ok(cy.session.Signal(a.room, "wave", nil))
	a.ok(a.Post(bg, a.cy, engine.NewMessage{Room: a.room, Body: "reply", ReplyTo: m.ID}))
	a.ok(a.React(bg, a.ada, a.room, m.ID, "👍", false))

	fromRing := a.connect(a.bob, cursor)
	a.ShrinkRing(1)
	a.AddPost(a.ada, a.room, "the ring forgets")
	fromLog := a.connect(a.bob, cursor)
	for name, c := range map[string]*client{"older session": before, "newer session": after, "ring": fromRing, "log": fromLog} {
		if got := sentBy(c, names); !slices.Equal(got, []string{"reaction 1 ada"}) {
			t.Errorf("%s: bob received %q", name, got)
		}
	}
	if got, want := sentBy(ada, names), []string{"reaction 1 cy", "typing 0 cy", "signal 0 cy", "reaction 2 ada"}; !slices.Equal(got, want) {
		t.Errorf("ada received %q, want %q", got, want)
	}

	a.ok(people.Block(bg, a.Engine, a.bob, a.cy.User, false))
	a.ok(cy.session.Signal(a.room, "wave", nil))
	if got := sentBy(before, names); !slices.Contains(got, "signal 0 cy") {
		t.Errorf("after unblocking bob received %q", got)
	}
}

func TestOnlyPostersSignalInAnAnnouncementRoom(t *testing.T) {
	t.Parallel()
	a := newAbsence(t)
	a.ok(a.Update(bg, func(u *engine.Update) error {
		rules, room := engine.RecordType[int]{Name: engine.RecordRoomRule}, engine.RecordOwner{Room: a.room}
		return errors.Join(rules.Set(u, room, engine.RuleAny, 1), rules.Set(u, room, engine.RuleAnnouncement, 1))
	}))
	owner, member := a.connect(a.ada, "").session, a.connect(a.cy, "").session
	a.ok(owner.Signal(a.room, "slide", 2))
	for _, err := range []error{member.Signal(a.room, "slide", 3), member.Typing(a.room)} {
		if err == nil || engine.AsError(err).Code != engine.CodeForbidden {
			t.Errorf("a member: %v", err)
		}
	}
}

// One member cannot send a room more bytes than a slow client receives, whatever they put them in.
func TestLargeFramesCountAsSeveral(t *testing.T) {
	t.Parallel()
	now := time.Now()
	rate := ratelimit.Rate{PerSecond: 20, Burst: 60}
	for name, send := range map[string]func(n *node, c *client, m engine.Message, i int) error{
		"signals": func(n *node, c *client, m engine.Message, _ int) error {
			return errors.Join(n.AllowSignal(m.User), c.session.Signal(m.Room, "big", strings.Repeat("x", 60000)))
		},
		"posts that grow when they are encoded": func(n *node, c *client, m engine.Message, _ int) error {
			_, _, err := n.Post(bg, c.session.Identity(), engine.NewMessage{Room: m.Room, Body: "x" + strings.Repeat("\x01", 16000)})
			return errors.Join(n.Allow(m.User), err)
		},
		"changes of a room": func(n *node, c *client, m engine.Message, i int) error {
			data := engine.AppData(fmt.Sprintf(`"%d%s"`, i, strings.Repeat("x", 4000)))
			change := engine.RoomChange{Title: new(fmt.Sprint(i)), Topic: new(fmt.Sprint(i, strings.Repeat("🍵", 990))), Data: data}
			_, _, err := rooms.UpdateRoom(bg, n.Engine, c.session.Identity(), m.Room, change)
			return errors.Join(n.Allow(m.User), err)
		},
		"streams in small parts": func(n *node, c *client, m engine.Message, i int) error {
			who := c.session.Identity()
			stream, _, err := n.Post(bg, who, engine.NewMessage{Room: m.Room, Stream: true})
			for range 16 {
				if err == nil {
					_, err = n.Append(bg, who, m.Room, stream.ID, strings.Repeat("\x01", 1000), nil)
				}
			}
			if err == nil && i > 5 {
				return errors.New("more than 600 KB were accepted")
			}
			if err == nil {
				_, err = n.Delete(bg, who, m.Room, stream.ID)
			}
			return err
		},
		"edits": func(n *node, c *client, m engine.Message, i int) error {
			_, _, err := n.Edit(bg, c.session.Identity(), m.Room, m.ID, fmt.Sprint(i, strings.Repeat("x", 16000)))
			return errors.Join(n.Allow(m.User), err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := openNode(t, func(c *engine.Config) { c.UserRate, c.Now = rate, func() time.Time { return now } })
			bob, ada := n.AddUser("bob"), n.AddUser("ada")
			m := n.AddPost(ada, n.AddRoom("hall", ada, bob), "hello")
			sender, reader := n.connect(ada, ""), n.connect(bob, "")
			var err error
			sent := 0
			for ; err == nil && sent < rate.Burst; sent++ {
				err = send(n, sender, m, sent)
			}
			var refusal *engine.Error
			if !errors.As(err, &refusal) || refusal.Code != engine.CodeRateLimited || refusal.RetryAfter <= 0 {
				t.Fatalf("after %d: %v", sent, err)
			}
			reader.mu.Lock()
			defer reader.mu.Unlock()
			if sent < 3 || reader.bytes > 600<<10 {
				t.Errorf("%d were sent, and the reader received %d bytes", sent, reader.bytes)
			}
		})
	}
}

func TestOwnSessionsLearnOfBlocks(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	n := openNodeOn(t, fs)
	ada, bob, cy := n.AddUser("ada"), n.AddUser("bob"), n.AddUser("cy")
	n.AddRoom("hall", ada, bob, cy)
	live, blocked, cursor := n.connect(bob, ""), n.connect(cy, ""), n.Position().String()
	block := func(user engine.ID, on bool) {
		_, err := people.Block(bg, n.Engine, bob, user, on)
		n.ok(err)
	}
	block(ada.User, true)
	block(cy.User, true)
	block(ada.User, false)
	clients := map[string]*client{"live": live, "resumed": n.connect(bob, cursor), "blocked": blocked, "blocked, resumed": n.connect(cy, cursor)}
	n.Stop()
	clients["resumed after a restart"] = openNodeOn(t, fs).connect(bob, cursor)
	for name, c := range clients {
		got, want := map[engine.ID]bool{}, map[engine.ID]bool{ada.User: false, cy.User: true}
		for _, v := range c.all() {
			if v.Type == "block_changed" {
				got[v.ID] = v.Blocked
			}
		}
		if strings.HasPrefix(name, "blocked") {
			want = nil
		}
		if !maps.Equal(got, want) {
			t.Errorf("%s: received %v, want %v", name, got, want)
		}
	}
}
