package engine_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// tape is a connection that also keeps its frames as text.
type tape struct {
	*client
	text    strings.Builder // guarded by client.mu
	drained func()          // runs whenever the engine waits for the client
}

func (c *tape) Send(frame []byte) {
	c.mu.Lock()
	c.text.Write(frame)
	c.mu.Unlock()
	c.client.Send(frame)
}

func (c *tape) Drained(context.Context) error {
	if c.drained != nil {
		c.drained()
	}
	return nil
}

func (c *tape) has(text string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return strings.Contains(c.text.String(), text)
}

func (n *node) record(w engine.Wire, who *engine.Identity, cursor string) *tape {
	n.t.Helper()
	c := &tape{client: newClient(n.t)}
	var err error
	if c.session, err = n.Connect(bg, who, c, w, cursor); err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(c.session.Close)
	return c
}

// absence is a private room of ada and cy while bob is not connected.
type absence struct {
	*node
	ada, bob, cy *engine.Identity
	room         engine.ID
}

// ok fails the test if the last result of a call is an error.
func (a absence) ok(results ...any) {
	a.t.Helper()
	err, _ := results[len(results)-1].(error)
	a.node.ok(err)
}

func (a absence) add(who *engine.Identity) {
	a.t.Helper()
	a.ok(rooms.SetMember(bg, a.Engine, a.ada, a.room, who.User, engine.RoleMember))
}

func newAbsence(t *testing.T) absence {
	n := openNode(t)
	a := absence{node: n, ada: n.AddUser("ada"), bob: n.AddUser("bob"), cy: n.AddUser("cy-hunter2")}
	r, _, err := rooms.CreateRoom(bg, n.Engine, a.ada, rooms.NewRoom{Name: "vault", Private: true})
	n.ok(err)
	a.room = r.ID
	a.add(a.cy)
	return a
}

// A resume shows the present state under present rights, although the ring has the original frames.
func TestResumeShowsThePresent(t *testing.T) {
	t.Parallel()
	const secret = "hunter2"
	cases := []struct {
		name     string
		stranger bool // bob is not in the room when they leave
		happens  func(a absence)
	}{
		{"deleted before bob was added", true, func(a absence) {
			a.ok(a.Delete(bg, a.ada, a.room, a.AddPost(a.ada, a.room, secret).ID))
			a.add(a.bob)
		}},
		{"deleted", false, func(a absence) {
			a.ok(a.Delete(bg, a.ada, a.room, a.AddPost(a.ada, a.room, secret).ID))
		}},
		{"edited", false, func(a absence) {
			a.ok(a.Edit(bg, a.ada, a.room, a.AddPost(a.ada, a.room, secret).ID, "oops"))
		}},
		{"edited twice", false, func(a absence) {
			m := a.AddPost(a.ada, a.room, "first")
			a.ok(a.Edit(bg, a.ada, a.room, m.ID, secret))
			a.ok(a.Edit(bg, a.ada, a.room, m.ID, "third"))
		}},
		{"data replaced", false, func(a absence) {
			m, _, err := a.Post(bg, a.ada, engine.NewMessage{Room: a.room, Body: "order", Data: `"` + secret + `"`})
			a.ok(err)
			a.ok(a.ChangeMessage(bg, a.ada, a.room, m.ID, engine.MessageChange{Data: "null"}))
		}},
		{"expired", false, func(a absence) {
			m := a.AddPost(a.ada, a.room, secret)
			a.ok(a.EnableExpiry(bg))
			a.ok(a.Expire(bg, a.room, engine.Time(m.At.Std().Add(time.Hour).UnixMilli())))
		}},
		{"topic replaced", false, func(a absence) {
			a.ok(rooms.UpdateRoom(bg, a.Engine, a.ada, a.room, engine.RoomChange{Topic: new(secret)}))
			a.ok(rooms.UpdateRoom(bg, a.Engine, a.ada, a.room, engine.RoomChange{Topic: new("")}))
		}},
		{"room deleted", true, func(a absence) {
			a.add(a.bob)
			a.AddPost(a.ada, a.room, secret)
			a.ok(rooms.DeleteRoom(bg, a.Engine, a.ada, a.room))
		}},
		{"added by mistake", true, func(a absence) {
			a.add(a.bob)
			a.AddPost(a.ada, a.room, secret)
			a.ok(rooms.RemoveMember(bg, a.Engine, a.ada, a.room, a.bob.User))
		}},
		{"author's account deleted", false, func(a absence) {
			a.AddPost(a.cy, a.room, "hello")
			a.ok(accounts.DeleteAccount(bg, a.Engine, engine.TheOperator, a.cy.User))
		}},
	}
	for _, c := range cases {
		for _, wire := range []engine.Wire{plain{}, stamped{}} {
			t.Run(fmt.Sprintf("%s/%T", c.name, wire), func(t *testing.T) {
				a := newAbsence(t)
				if !c.stranger {
					a.add(a.bob)
				}
				lobby := a.node.AddRoom("lobby", a.ada, a.bob)
				cursor := a.Position().String()
				c.happens(a)
				a.AddPost(a.ada, lobby, "welcome back")

				got := a.record(wire, a.bob, cursor)
				if got.has(secret) || !got.has("welcome back") || got.has(`"reset"`) {
					t.Errorf("bob received %s", &got.text)
				}
			})
		}
	}
}

// Posts that nothing has revised still come from the ring.
func TestResumeUsesTheRingBesideRevisions(t *testing.T) {
	a := newAbsence(t)
	a.add(a.bob)
	old := a.AddPost(a.ada, a.room, "old")
	cursor := a.Position().String()
	m := a.AddPost(a.ada, a.room, "new")
	a.ok(a.React(bg, a.cy, a.room, m.ID, "👍", false))
	a.ok(a.Edit(bg, a.ada, a.room, old.ID, "corrected"))

	if got := a.record(plain{}, a.bob, cursor); !got.has("corrected") || a.Stats().ReplayedEvents != 0 {
		t.Errorf("%d events were read from the log for %s", a.Stats().ReplayedEvents, &got.text)
	}
}

// A client sets the pace of its replay, so it could pause until its user has lost the right to read.
func TestResumeEndsWithTheRight(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(absence){
		"removed":    func(a absence) { a.ok(rooms.RemoveMember(bg, a.Engine, a.ada, a.room, a.bob.User)) },
		"signed out": func(a absence) { a.ok(accounts.Logout(bg, a.Engine, a.bob)) },
	} {
		t.Run(name, func(t *testing.T) {
			a := newAbsence(t)
			a.add(a.bob)
			cursor := a.Position().String()
			for range 40 {
				a.AddPost(a.ada, a.room, strings.Repeat("x", 16000))
			}
			last := a.AddPost(a.ada, a.room, "harmless")
			c, waits := &tape{client: newClient(t)}, 0
			c.drained = func() {
				if waits++; waits == 2 {
					end(a)
					a.ok(a.Edit(bg, a.ada, a.room, last.ID, "hunter2"))
				}
			}
			if s, err := a.Connect(bg, a.bob, c, plain{}, cursor); err == nil {
				s.Close()
			}
			told := c.code == engine.CloseReplaced || slices.ContainsFunc(c.all(), func(v notice) bool { return v.Type == "member_left" })
			if c.has("hunter2") || !told || waits < 2 {
				t.Errorf("received the text: %v; was told: %v; waits: %d", c.has("hunter2"), told, waits)
			}
		})
	}
}

// A node that was cut off receives a post together with its deletion.
func TestLiveSessionsSkipTextDeletedInTheSameBatch(t *testing.T) {
	t.Parallel()
	a, other := newAbsence(t), openNode(t)
	a.add(a.bob)
	for gossip(t, []*node{a.node, other}) > 0 {
	}
	live := other.record(plain{}, a.bob, "")
	m := a.AddPost(a.ada, a.room, "hunter2")
	a.ok(a.Delete(bg, a.ada, a.room, m.ID))

	handOf(t, a.node, other, a.store.Origin())
	live.await("deletion", is("message_deleted", m.ID))
	if live.has("hunter2") {
		t.Errorf("bob received %s", &live.text)
	}
}
