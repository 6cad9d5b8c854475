package jetstream

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

// TestTwelveNodes: nodes that start together found one installation, and converge under writes from all.
func TestTwelveNodes(t *testing.T) {
	s := newSite(t, 3)
	nodes := make([]*node, 12)
	var work sync.WaitGroup
	for i := range nodes {
		work.Go(func() { nodes[i] = s.add() })
	}
	work.Wait()
	chats := make([]*chat, len(nodes))
	for i, n := range nodes {
		work.Go(func() {
			chats[i] = n.newChat()
			nodes[(i+1)%len(nodes)].post(chats[i], 10)
		})
	}
	work.Wait()
	converge(t, nodes...)
	for _, c := range chats {
		nodes[0].has(c)
	}
	eventually(t, "all know each other", func() bool { return len(nodes[0].peers.Members()) == len(nodes) })
}

// TestRestart: a node that keeps its directory takes a new origin, so an old copy of that directory
// cannot use a sequence number twice.
func TestRestart(t *testing.T) {
	s := newSite(t, 1)
	first := s.add()
	c := first.newChat()
	first.post(c, 3)
	old := first.copyDisk()
	first.post(c, 3)

	twin, err := s.start(first.copyDisk())
	if err == nil || !strings.Contains(err.Error(), "is a copy") {
		t.Errorf("a second node with the same ID: %v", err)
	}
	twin.Stop()
	first.Stop()
	again := s.ready(old)
	if again.Writer() == first.Writer() {
		t.Error("the node writes under its old origin")
	}
	again.post(c, 3)
	again.has(c)
	converge(t, again, s.add())
}

// TestNoQuorum: nothing is acknowledged, and reads continue. A client receives reset if it saw a message
// that was lost with its node.
func TestNoQuorum(t *testing.T) {
	s := newSite(t, 3)
	a, b := s.add(), s.add()
	c := a.newChat()
	who, watcher := a.signIn(c), a.connect(c, "")
	a.post(c, 2)
	converge(t, a, b)
	s.replicated()
	before := watcher.lastCursor()

	// Paused servers keep their connections, so the node commits one more write before it notices.
	eventually(t, "a write is committed and not confirmed", func() bool {
		for i := range 3 {
			s.brokers.Pause(i)
		}
		_, _, err := a.Post(t.Context(), who, engine.NewMessage{Room: c.room, Body: "ghost"})
		if !errors.Is(err, engine.ErrUnavailable) {
			t.Fatalf("a write without NATS: %v", err)
		}
		if slices.Contains(a.bodies(c), "ghost") {
			return true
		}
		for i := range 3 {
			s.brokers.Resume(i)
		}
		untilAccepted(t, a.peers.Accepting)
		return false
	})
	ghost := watcher.lastCursor() // no heartbeat has moved it
	a.Stop()
	for i := range 3 {
		s.brokers.Kill(i)
	}
	s.brokers.Start(0) // reachable, but no majority
	eventually(t, "the other node refuses writes", func() bool { return b.peers.Accepting() != nil })
	if _, _, err := b.Post(t.Context(), who, engine.NewMessage{Room: c.room, Body: "refused"}); !errors.Is(err, engine.ErrUnavailable) {
		t.Errorf("a write without quorum: %v", err)
	}
	if _, _, err := accounts.Login(t.Context(), b.Engine, c.user, password, ""); !errors.Is(err, engine.ErrUnavailable) {
		t.Errorf("a sign-in without quorum: %v", err)
	}
	if !b.Ready() || b.Refusal() != nil {
		t.Errorf("the node serves no reads: %v", b.Readiness())
	}
	b.has(c)

	s.brokers.Start(1)
	b.post(c, 1)
	b.has(c)
	if b.connect(c, before).resets() {
		t.Error("a cursor of acknowledged messages is reset")
	}
	if !b.connect(c, ghost).resets() {
		t.Error("a cursor with a lost message is resumed")
	}
}

// hasty refuses every other message of events, as a server does that still counts the previous one as in flight.
type hasty struct {
	natsjs.JetStream
	count atomic.Int64
	check func()
}

func (h *hasty) Publish(ctx context.Context, subject string, data []byte, options ...natsjs.PublishOpt) (*natsjs.PubAck, error) {
	if strings.Contains(subject, subjectEvents) {
		if h.count.Add(1)%2 == 1 {
			return nil, &natsjs.APIError{ErrorCode: natsjs.JSErrCodeStreamWrongLastSequenceConstant}
		}
		h.check()
	}
	return h.JetStream.Publish(ctx, subject, data, options...)
}

// TestStillInFlight: that refusal is no outage, so other writes must not fail.
func TestStillInFlight(t *testing.T) {
	s := newSite(t, 1)
	var running atomic.Pointer[node]
	js := &hasty{check: func() {
		if n := running.Load(); n != nil && errorCode(n.peers.state().unpublished) != 0 {
			t.Errorf("the node refuses writes: %s", n.problem())
		}
	}}
	n := s.add(func(c *Config) {
		c.wrap = func(real natsjs.JetStream) natsjs.JetStream { js.JetStream = real; return js }
	})
	running.Store(n)
	c := n.newChat()
	n.post(c, 3)
	s.add().has(c)
}

// TestTailAfterRestart: events that only a node's disk has reach the stream at its next start.
func TestTailAfterRestart(t *testing.T) {
	s := newSite(t, 1)
	a, b := s.add(), s.add()
	c := a.newChat()
	a.Stop()
	offline := alone(t, a.fs)
	offline.post(c, 5)
	offline.Stop()
	converge(t, b, s.ready(a.fs))
	b.has(c)
}

// TestPresenceAndNotices: presence reaches nodes that start later, and ends with a node that is destroyed.
func TestPresenceAndNotices(t *testing.T) {
	s := newSite(t, 1)
	a := s.add()
	c := a.newChat()
	who := a.signIn(c)
	a.connect(c, "")
	b := s.add()
	online := func() bool {
		members, _, err := rooms.Members(b.Engine, who, c.room, engine.ID{}, 1)
		must(t, err)
		return members[0].Status == engine.Online
	}
	eventually(t, "the user is online on the later node", online)

	listener := b.connect(c, "")
	eventually(t, "a signal crosses", func() bool {
		a.peers.Relay(&engine.SignalNotice{Type: "signal", Room: c.room, User: who.User, Name: "wave"})
		return listener.got(`"wave"`)
	})
	listener.session.Close()
	a.Stop()
	s.add(func(c *Config) { c.Bind = a.peers.Addr() }) // a successor must not pass for it
	eventually(t, "the user is offline", func() bool { return !online() })
	eventually(t, "the node is forgotten", func() bool { return !b.peers.Reaches(a.store.Origin()) })
}

// TestTunnels: nodes reach each other also while NATS is down, because long polls depend on that.
func TestTunnels(t *testing.T) {
	s := newSite(t, 1)
	a, b := s.add(), s.add()
	eventually(t, "the nodes know each other", func() bool { return a.peers.Reaches(b.store.Origin()) && b.peers.Reaches(a.store.Origin()) })
	s.brokers.Kill(0)
	eventually(t, "the node is offline", func() bool { return a.peers.Accepting() != nil })
	out, err := a.peers.Dial(t.Context(), b.store.Origin())
	must(t, err)
	_, err = io.WriteString(out, "poll\n")
	must(t, err)
	eventually(t, "the request arrives", func() bool { // after the checks of the port, which send nothing
		in, err := b.peers.Listener().Accept()
		must(t, err)
		line, _ := bufio.NewReader(in).ReadString('\n')
		return line == "poll\n"
	})
}

// TestReachesLateNode: a new node forwards to one whose status arrives after the request.
func TestReachesLateNode(t *testing.T) {
	s := newSite(t, 1)
	a := s.add()
	a.peers.mu.Lock() // it cannot send a status
	b := s.add()
	reached := make(chan bool, 1)
	b.peers.update(func() { b.peers.listened = -testTimeout }) // however slow this machine is
	go func() { reached <- b.peers.Reaches(a.store.Origin()) }()
	eventually(t, "the request waits or ends", func() bool {
		b.peers.mu.Lock()
		defer b.peers.mu.Unlock()
		return b.peers.changed != nil || len(reached) > 0
	})
	a.peers.mu.Unlock()
	if !<-reached {
		t.Error("the new node takes a running one for gone")
	}
}

// TestWrongKey: the list of members names a node to which polls cannot be forwarded.
func TestWrongKey(t *testing.T) {
	s := newSite(t, 1)
	key, err := cluster.ParseKey(strings.Repeat("A", 43) + "=")
	must(t, err)
	a := s.add()
	s.add(func(c *Config) { c.Key = key })
	eventually(t, "the problem is shown", func() bool {
		all := a.peers.Members()
		return len(all) == 2 && strings.Contains(all[1].Problem, "the cluster keys differ")
	})
}

// TestConsumer: one node runs a consumer, and a new one takes over when all were destroyed.
func TestConsumer(t *testing.T) {
	s := newSite(t, 1)
	var seen sync.Map
	consume := func(n *node) *node {
		_, err := n.Consume(engine.Consumer{Name: "hook", Handle: func(_ context.Context, e *engine.Event) error {
			if p, ok := e.Payload.(*engine.Posted); ok {
				seen.Store(p.Body, true)
			}
			return nil
		}})
		must(t, err)
		return n
	}
	a, b := consume(s.add()), consume(s.add())
	c := a.newChat()
	all := func() bool {
		return !slices.ContainsFunc(c.bodies, func(body string) bool { _, ok := seen.Load(body); return !ok })
	}
	a.post(c, 5)
	b.post(c, 5)
	eventually(t, "all posts are handled", all)
	eventually(t, "one node is the owner", func() bool { return a.Stats().Consumers[0].Owner != b.Stats().Consumers[0].Owner })
	a.Stop()
	b.Stop()
	later := s.add()
	later.post(c, 5)
	consume(later)
	eventually(t, "the posts without a consumer are handled", all)
}

var replacements = flag.Int("jetstream.replacements", 40, "nodes that TestReplacements starts one after the other")

// TestReplacements: cursors stay short, and clients resume, however many nodes have come and gone.
func TestReplacements(t *testing.T) {
	s := newSite(t, 1)
	s.change = func(c *Config) { c.Key = cluster.Key{} } // so that each node has a new origin
	n := s.add()
	c := n.newChat()
	longest := 0
	for range *replacements {
		n.post(c, 1)
		cursor, next := n.connect(c, "").lastCursor(), s.add()
		n.peers.Drain()
		must(t, n.peers.Leave(t.Context()))
		n.Stop()
		if n, longest = next, max(longest, len(cursor)); n.connect(c, cursor).resets() {
			t.Fatalf("a cursor of the previous node is reset after %d posts", len(c.bodies))
		}
	}
	n.has(c)
	t.Logf("the longest cursor has %d characters; one without floors has %d", longest, len(n.Position().String()))
	if limit := 15 * 2 * engine.FloorAfter; longest > limit {
		t.Errorf("a cursor has %d characters, want at most %d", longest, limit)
	}
}

// TestMigration: a node brings its data along, other members of its cluster add theirs, and nobody else's
// data is mixed in.
func TestMigration(t *testing.T) {
	s := newSite(t, 1)
	old := alone(t, vfs.NewCrashableMem())
	c := old.newChat()
	old.post(c, 5)
	large := strings.Repeat("x", 2<<20) // larger than a NATS message
	_, _, err := old.Post(t.Context(), old.signIn(c), engine.NewMessage{Room: c.room, Body: large})
	must(t, err)
	c.bodies = append(c.bodies, large)

	member := alone(t, vfs.NewCrashableMem())
	var events []*engine.Event
	for entry, err := range old.store.Events(old.Writer(), 0, old.Position().Seq(old.Writer())) {
		must(t, err)
		e, err := entry.Load()
		must(t, err)
		events = append(events, e)
	}
	_, err = member.Apply(t.Context(), events)
	must(t, err)
	member.post(c, 2) // which the first node lacks
	old.Stop()
	member.Stop()

	s.ready(old.fs).Stop()
	s.ready(member.fs).Stop()
	s.add().has(c)

	stranger := alone(t, vfs.NewCrashableMem())
	stranger.newChat()
	stranger.Stop()
	refuse := func() {
		t.Helper()
		n, err := s.start(stranger.fs, func(c *Config) {
			c.Admitted = func(context.Context) error { t.Error("the stranger is admitted"); return nil }
		})
		if n.Stop(); err == nil || !strings.Contains(err.Error(), "different installations") {
			t.Errorf("a node of another installation: %v", err)
		}
	}
	refuse()
	last := s.add()
	last.has(c)
	last.Stop()
	losses["the stream"](s, 0, "") // its snapshots remain
	refuse()
	s.ready(stranger.fs, func(c *Config) { c.Stream, c.Objects = "unused", newObjects() })
}

// TestWrongSettings: each mistake ends the start with its remedy.
func TestWrongSettings(t *testing.T) {
	s := newSite(t, 1)
	s.add()
	for name, c := range map[string]natsjs.StreamConfig{
		"orders": {Subjects: []string{"orders.>"}},
		"queue":  {Subjects: []string{"klatch.queue.log.>"}, Retention: natsjs.WorkQueuePolicy},
		"small":  {Subjects: []string{"klatch.small.log.>"}, MaxMsgSize: 1 << 10},
	} {
		c.Name = name
		_, err := s.admin().CreateStream(t.Context(), c)
		must(t, err)
	}
	other := func(stream string) func(*Config) {
		return func(c *Config) { c.Stream, c.Objects, c.Streams = stream, newObjects(), newObjects() }
	}
	for want, change := range map[string]func(*Config){
		"Choose another name":     other("orders"),
		"retention limits":        other("queue"),
		"max_msg_size":            other("small"),
		"the same --files-bucket": other("chat"),
		"correct --nats-stream":   func(c *Config) { c.Stream, c.Objects = "caht", newObjects() },
		"max_payload":             func(c *Config) { c.MaxMessage = 1 << 20 },
	} {
		n, err := s.start(vfs.NewCrashableMem(), change)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		n.Stop()
	}
}

// TestClockAhead: a node whose clock is ahead dates nobody's events, not even after its clock is corrected.
func TestClockAhead(t *testing.T) {
	s := newSite(t, 1)
	good := s.add()
	var ahead atomic.Int64
	ahead.Store(int64(365 * 24 * time.Hour))
	clock := func(c *Config) { c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) } }
	wrong, err := s.start(vfs.NewCrashableMem(), clock, noWait)
	must(t, err)
	eventually(t, "the node reports its clock", func() bool { return strings.Contains(wrong.problem(), "synchronize the clocks") })
	ahead.Store(0)
	eventually(t, "the node is ready", wrong.Ready)
	wrong.newChat()
	wrong.Stop()

	ahead.Store(int64(365 * 24 * time.Hour))
	tried := openStore(t, vfs.NewCrashableMem())
	tried.Start(engine.Config{Now: wrong.peers.cfg.Now})
	tried.Stop()
	s.stuck(tried.fs, "while the clock was ahead")
	good.newChat()
	if by := time.Until(good.Newest().Time().Std()); by > time.Minute {
		t.Errorf("events are dated %s ahead", by)
	}
}

func TestRisks(t *testing.T) {
	safe := natsjs.StreamConfig{Replicas: 3, MaxBytes: 1 << 30, Discard: natsjs.DiscardNew}
	if found := risks(safe); found != nil {
		t.Errorf("a safe stream has the risks %q", found)
	}
	for want, change := range map[string]func(*natsjs.StreamConfig){
		"num_replicas":         func(c *natsjs.StreamConfig) { c.Replicas = 1 },
		"storage":              func(c *natsjs.StreamConfig) { c.Storage = natsjs.MemoryStorage },
		"persist_mode":         func(c *natsjs.StreamConfig) { c.PersistMode = natsjs.AsyncPersistMode },
		"allow_direct":         func(c *natsjs.StreamConfig) { c.AllowDirect = true },
		"max_age":              func(c *natsjs.StreamConfig) { c.MaxAge = time.Hour },
		"max_msgs_per_subject": func(c *natsjs.StreamConfig) { c.MaxMsgsPerSubject = 10 },
		"discard":              func(c *natsjs.StreamConfig) { c.Discard = natsjs.DiscardOld },
	} {
		c := safe
		if change(&c); len(risks(c)) != 1 || !strings.HasPrefix(risks(c)[0], want) {
			t.Errorf("%s: %q", want, risks(c))
		}
	}
}

func TestVersionRisk(t *testing.T) {
	for version, risky := range map[string]bool{"2.9.25": true, "2.10.19": false, "2.10.20": true, "2.10.22-beta": true, "2.10.23": false, "2.11.21": false, "3.0.0": false, "": false} {
		if got := versionRisk(version); (got != "") != risky {
			t.Errorf("%s: %q", version, got)
		}
	}
}
