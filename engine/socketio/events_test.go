package socketio

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestDisconnecting checks that a listener can tell a socket's rooms that it has left, however
// the socket ends.
func TestDisconnecting(t *testing.T) {
	for reason, end := range map[string]func(p *peer){
		ReasonClientDisconnect: func(p *peer) { p.send("41") },
		ReasonServerDisconnect: func(p *peer) { p.send(`42["kick"]`) },
		ReasonTransportClose:   func(p *peer) { _ = p.conn.NetConn().Close() },
	} {
		t.Run(reason, func(t *testing.T) {
			h := open(t, Config{})
			h.Use(func(s *Socket) error {
				s.On("kick", func(*Event) { s.Disconnect(false) })
				s.OnDisconnect(func(reason string) { _ = h.Emit("gone", s.Rooms()) })
				s.OnDisconnecting(func(reason string) {
					rooms := s.Rooms()
					s.Leave("tea")
					_ = s.To(rooms...).Emit("leaving", reason, rooms[1:])
				})
				return s.Join("tea", "coffee")
			})
			leaver, stayer := h.dial(), h.dial()
			leaver.join("/")
			stayer.join("/")
			h.awaitSockets(h.Namespace, 2)
			end(leaver)
			stayer.is(`42["leaving","`+reason+`",["tea","coffee"]]`, `42["gone",null]`)
			if got := len(h.To("tea").Sockets()); got != 1 {
				t.Errorf("the room has %d sockets", got)
			}
		})
	}
}

// awaitSockets waits for sockets whose clients may have seen the answer to CONNECT already.
func (h *house) awaitSockets(n *Namespace, count int) {
	h.t.Helper()
	h.awaitThat("the sockets are connected", func() bool { return len(n.Sockets()) == count })
}

func (h *house) awaitThat(what string, holds func() bool) {
	h.t.Helper()
	testenv.Await(h.t, patience, what, holds)
}

func TestEventMiddleware(t *testing.T) {
	h := open(t, Config{})
	h.OnConnection(func(s *Socket) {
		s.Use(func(e *Event) error {
			switch e.Name {
			case "secret":
				return errors.New("forbidden")
			case "abuse":
				s.Disconnect(false)
			case "old name":
				e.Name = "hello"
			}
			return nil
		})
		s.Use(func(e *Event) error { return s.Emit("second", e.Name) })
		s.OnError(func(e *Event, err error) { _ = e.Ack(err.Error()) })
		s.OnAny(func(e *Event) { _ = s.Emit("any", e.Name) })
		s.On("hello", func(e *Event) { _ = e.Ack("hi") })
		s.On("secret", func(*Event) { t.Error("a refused event reached its listener") })
		s.On("abuse", func(*Event) { t.Error("an event of a disconnected socket reached its listener") })
	})
	p := h.dial()
	p.join("/")
	p.send(`421["secret"]`, `422["old name"]`, `42["abuse"]`)
	p.is(`431["forbidden"]`, `42["second","hello"]`, `42["any","hello"]`, `432["hi"]`, "41")
}

// TestVolatile sends far more than a queue holds to a client that does not read. It stays
// connected, and receives the events that are not volatile.
func TestVolatile(t *testing.T) {
	h := open(t, Config{})
	p := h.dial()
	p.join("/")
	h.awaitSockets(h.Namespace, 1)
	s := h.Sockets()[0]
	_ = s.EmitVolatile("first")
	p.is(`42["first"]`)

	const rounds = 100 // 20 MB: more than the kernel buffers
	var release sync.Mutex
	release.Lock()
	p.pause.Store(&release)
	large := strings.Repeat("x", 100<<10)
	for range rounds {
		if err := errors.Join(s.EmitVolatile("position", large), h.Volatile().Emit("position", large)); err != nil {
			t.Error(err)
			break
		}
	}
	_ = h.Emit("last")
	release.Unlock()
	got := 0
	for p.next() != `42["last"]` {
		got++
	}
	if got == 0 || got >= 2*rounds {
		t.Errorf("%d of %d volatile events arrived", got, 2*rounds)
	}
}

func TestBroadcastWithAck(t *testing.T) {
	h := open(t, Config{})
	ann, bob := h.dial(), h.dial()
	annID, _ := ann.join("/"), bob.join("/")
	h.awaitSockets(h.Namespace, 2)
	results := make(chan string)
	ask := func(ctx context.Context, b Broadcast) {
		acks, err := b.EmitWithAck(ctx, "vote")
		var votes []string
		for _, a := range acks {
			votes = append(votes, string(a.Raw(0)))
		}
		slices.Sort(votes)
		results <- fmt.Sprint(votes, err)
	}
	vote := func(p *peer, votes ...string) {
		id := strings.TrimSuffix(p.wants("42"), `["vote"]`)
		for _, v := range votes {
			p.send("43" + id + "[" + v + "]")
		}
	}
	is := func(want string) {
		t.Helper()
		if got := await(t, results); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	long, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	go ask(long, h.To("empty"))
	is("[] <nil>")
	go ask(long, h.To())
	vote(ann, "1", "7") // only the first counts
	vote(bob, "2")
	is("[1 2] <nil>")

	go ask(long, h.Except(annID))
	vote(bob)
	cancel()
	is("[] context canceled: missing replies of servers: 0, missing acknowledgements: 1")
	for _, s := range h.Sockets() {
		s.acks.mu.Lock()
		if len(s.acks.waiting) > 0 {
			t.Error("an acknowledgement is still expected")
		}
		s.acks.mu.Unlock()
	}
}

func TestDynamicNamespaces(t *testing.T) {
	h := open(t, Config{})
	h.Of("/tenant-0")
	tenants := h.OfMatching(regexp.MustCompile(`^/tenant-`).MatchString)
	tenants.Use(func(s *Socket) error {
		if strings.HasSuffix(s.Namespace().Name(), "closed") {
			return errRefused
		}
		return nil
	})
	tenants.OnConnection(func(s *Socket) { _ = s.Emit("welcome") })
	enter := func(p *peer, name string) {
		t.Helper()
		p.join(name)
		p.is("42" + name + `,["welcome"]`)
	}
	children := func(want int) {
		t.Helper()
		h.awaitThat(fmt.Sprint(want, " children"), func() bool { return len(tenants.Children()) == want })
	}

	p := h.dial()
	for _, name := range []string{"/other", "/tenant-1?x", "/tenant-" + strings.Repeat("1", maxDynamicName)} {
		p.send("40" + name + ",")
		p.is("44" + name + `,{"message":"Invalid namespace"}`)
	}
	p.send("40/tenant-closed,")
	p.is(`44/tenant-closed,{"message":"refused"}`)
	children(0)

	p.join("/tenant-0") // existed before the parent
	enter(p, "/tenant-1")
	enter(p, "/tenant-2")
	_ = tenants.Emit("all")
	p.is(`42/tenant-1,["all"]`, `42/tenant-2,["all"]`)

	// A child that the program has kept reaches the sockets of its successor.
	kept := tenants.Children()[0]
	kept.DisconnectSockets(false)
	p.is("41/tenant-1,")
	children(1)
	enter(p, "/tenant-1")
	_ = kept.Emit("again")
	p.send(`42/tenant-1,["not a protocol error"]`)
	p.is(`42/tenant-1,["again"]`)

	// Of must not open a way around the parent's middleware.
	h.Of("/tenant-closed")
	p.send("40/tenant-closed,")
	p.is(`44/tenant-closed,{"message":"refused"}`)
	_ = p.conn.NetConn().Close()
	children(1)
}

// TestDynamicNamespacesAreBounded checks that connections which race for one child, or exceed
// their limit, leave none behind.
func TestDynamicNamespacesAreBounded(t *testing.T) {
	h := open(t, Config{MaxNamespaces: 4})
	all := h.OfMatching(func(string) bool { return true })
	var clients sync.WaitGroup
	for range 8 {
		p := h.dial()
		clients.Go(func() {
			for i := range 20 {
				_ = p.conn.WriteString(fmt.Sprintf("40/n%d,", i))
			}
			p.closed() // refused too often
		})
	}
	clients.Wait()
	h.awaitThat("no child is left", func() bool { return len(all.Children()) == 0 })
}
