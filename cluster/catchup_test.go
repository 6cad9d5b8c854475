package cluster

import (
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/memberlist"

	"github.com/klatch-chat/klatch/engine"
)

// leftBehind returns a running node, and the disk of a stopped member that lacks 20 of its events.
func leftBehind(t *testing.T) (*node, vfs.FS) {
	a := openNode(t, vfs.NewMem(), engine.DurableLocal)
	b := openNode(t, vfs.NewMem(), engine.DurableLocal, a)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	eventually(t, "linked", linked(a, b))
	converge(t, a, b)
	b.Stop()
	for _, body := range many("missed", 20) {
		a.post(ann, room, body)
	}
	return a, b.fs
}

func (n *node) refuses(text string) func() bool {
	return func() bool { return strings.Contains(fmt.Sprint(n.Refusal()), text) && !n.Ready() }
}

// holdCommitter blocks a node's committer until release is called.
func (n *node) holdCommitter() (release func()) {
	held, released := make(chan struct{}), make(chan struct{})
	var update sync.WaitGroup
	update.Go(func() {
		_, _ = n.Engine.Update(n.t.Context(), func(*engine.Update) error { close(held); <-released; return nil })
	})
	<-held
	release = sync.OnceFunc(func() { close(released); update.Wait() })
	n.t.Cleanup(release)
	return release
}

// I11: a node that has seen a peer with more events serves nothing: without a link, after that peer's
// death, and after a restart. Only the operator can accept the loss.
func TestBehindWithoutLink(t *testing.T) {
	t.Parallel()
	a, disk := leftBehind(t)
	b := openNodeWith(t, disk, func(c *Config) { c.admit = func(engine.Origin) bool { return false } })
	waits := "lacks 20 events, and has no link to the nodes that have them (" + a.cluster.Node()
	if !b.refuses(waits)() {
		t.Fatalf("without a link: %v", b.Readiness())
	}
	a.Stop()
	b.Stop()
	b = openNodeWith(t, disk, func(c *Config) { c.startTimeout = time.Millisecond })
	if !b.refuses(waits)() {
		t.Fatalf("after a restart: %v", b.Readiness())
	}
	if lag := b.cluster.Stats().Origins; len(lag) != 1 || lag[0].Events != 20 {
		t.Errorf("its metrics have the lag %+v", lag)
	}
	must(t, b.cluster.Forget(a.cluster.Node()))
	eventually(t, "it serves what it has", b.Ready)
}

// A dead node's last events do not keep a node out of a cluster that serves without them.
func TestBehindOnlyADeadNode(t *testing.T) {
	t.Parallel()
	a, disk := leftBehind(t)
	var admitted atomic.Bool
	b := openNodeWith(t, disk, func(c *Config) { c.admit = func(engine.Origin) bool { return admitted.Load() } })
	b.cluster.mu.Lock()
	b.cluster.noteAheadLocked(7, engine.Position{}.With(7, 5))
	b.cluster.mu.Unlock()
	admitted.Store(true)
	eventually(t, "ready", linked(a, b))
}

// A node that reached nobody at its start stops serving when its first link shows that it is behind.
func TestStartedAloneAndBehind(t *testing.T) {
	t.Parallel()
	a, disk := leftBehind(t)
	a.Stop()
	b := openNodeWith(t, disk, func(c *Config) { c.startTimeout = time.Millisecond })
	must(t, b.Readiness())
	release := b.holdCommitter()
	openNode(t, a.fs, engine.DurableLocal, b)
	eventually(t, "it refuses clients", b.refuses("still receiving"))
	release()
	eventually(t, "it serves again", b.Ready)
}

// A committer that is busy for longer than every timeout neither ends a link nor gets an event twice.
func TestBusyCommitterKeepsItsLink(t *testing.T) {
	t.Parallel()
	a := openNode(t, vfs.NewMem(), engine.DurableLocal)
	b := openNode(t, vfs.NewMem(), engine.DurableLocal, a)
	ann := a.AddUser("ann")
	room := a.AddRoom("hall", ann)
	eventually(t, "linked", linked(a, b))
	converge(t, a, b)
	l, release := b.cluster.allLinks()[0], b.holdCommitter()
	before := l.stats.eventsReceived.Load()
	for _, body := range many("m", 200) {
		_, _, err := a.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: body + strings.Repeat("x", 8000)})
		must(t, err)
	}
	eventually(t, "the reader has waited", func() bool { return l.raw.lastRead.age(time.Now()) > linkTimeout+2*heartbeatEvery })
	release()
	converge(t, a, b)
	if got := l.stats.eventsReceived.Load() - before; l.ended() || got != 200 {
		t.Errorf("the link has carried %d of 200 events; ended: %v", got, l.ended())
	}
}

// Gossip's timeouts expire on a saturated network. The member stays for as long as its link works.
func TestLinkOutlivesGossip(t *testing.T) {
	t.Parallel()
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked", linked(a, b))
	l := a.cluster.allLinks()[0]
	(*delegate)(a.cluster).NotifyLeave(&memberlist.Node{Name: b.run()})
	if l.ended() || !a.cluster.Reaches(b.origin()) {
		t.Fatal("the member is gone")
	}
	b.Stop()
	eventually(t, "it goes with its link", func() bool { return !a.cluster.Reaches(b.origin()) })
}

// After a long transfer, the events of its start are not enough; yet a busy peer can be caught.
func TestGoalIsRecent(t *testing.T) {
	at := func(seq uint64) engine.Position { return engine.Position{}.With(1, seq) }
	l, start := &link{helloPosition: at(100)}, time.Now()
	for _, step := range []struct {
		seconds, rtt time.Duration
		mine, peers  uint64
		want         bool
	}{
		{30, 0, 99, 120, false},
		{60, 0, 100, 150, false},
		{80, 10, 150, 150, false}, // the status has waited behind events
		{81, 0, 150, 170, false},
		{83, 0, 170, 175, true},
	} {
		now := start.Add(step.seconds * time.Second)
		l.peerStatus.Store(&peerStatus{position: at(step.peers), received: now, rtt: step.rtt * time.Second})
		if got := l.reachedLocked(at(step.mine), now); got != step.want {
			t.Errorf("%+v: got %v", step, got)
		}
	}
}

func TestSlowSnapshotIsGivenUp(t *testing.T) {
	t.Parallel()
	n := openNode(t, vfs.NewMem(), engine.DurableOne)
	seed, err := n.store.Seed()
	must(t, err)
	defer seed.Discard()
	for rate, givenUp := range map[int64]bool{40_000: true, 1 << 20: false} {
		conn, _ := net.Pipe()
		l := &link{raw: &meteredConn{Conn: conn}, done: make(chan struct{})}
		c := &Cluster{snapshotTransfer: &snapshotTransfer{from: l, receiver: seed, since: time.Now()}}
		l.raw.reading.set()
		l.raw.received.Store(11 * rate)
		c.watchSnapshotLocked(time.Now().Add(11 * time.Second))
		if l.ended() != givenUp || (c.snapshotTries == snapshotTries) != givenUp {
			t.Errorf("at %d bytes a second: %v after %d tries", rate, l.fault, c.snapshotTries)
		}
	}
}
