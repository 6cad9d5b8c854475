package jetstream

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
)

var testKey, _ = cluster.ParseKey(strings.Repeat("k", 42) + "g=")

// leave stops the node as SIGTERM does.
func (n *node) leave() {
	n.t.Helper()
	n.peers.Drain()
	n.Drain()
	must(n.t, n.peers.Leave(n.t.Context()))
	n.Stop()
}

// releases returns the objects of released origins.
func (o *objects) releases() map[string][]byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	all := maps.Clone(o.content)
	maps.DeleteFunc(all, func(name string, _ []byte) bool { return !strings.HasPrefix(name, originsDir) })
	return all
}

// TestOriginsAreReused: replacements and restarts add neither origins nor events, and tokens and cursors
// stay valid.
func TestOriginsAreReused(t *testing.T) {
	s := newSite(t, 3)
	n, other := s.add(), s.add()
	var chats []*chat
	for i := range 6 {
		c := n.newChat()
		n.post(c, 1)
		chats = append(chats, c)
		cursor, seed, fs := n.connect(c, "").lastCursor(), n.peers.engine.Signer().Key.Seed(), n.fs
		converge(t, n, other)
		before := n.Position()
		n.leave()
		for name, content := range s.objects.releases() {
			if bytes.Contains(content, seed) {
				t.Fatalf("%s shows the signing key", name)
			}
		}
		if i%2 == 0 {
			fs = vfs.NewCrashableMem()
		}
		if n = s.ready(fs); !n.Position().Equal(before) || countOrigins(before) != 2 {
			t.Fatalf("start %d has added %d events to %d origins", i, n.Position().Behind(before), countOrigins(before))
		}
		if n.connect(c, cursor).resets() {
			t.Fatal("a cursor of the previous node is reset")
		}
	}
	for _, c := range chats {
		n.has(c)
		other.has(c)
	}
}

// TestOriginHasOneWriter: no directory, copy or restored object continues an origin beside its owner.
func TestOriginHasOneWriter(t *testing.T) {
	s := newSite(t, 1)
	first := s.add()
	c, origin, copied := first.newChat(), first.Writer(), first.copyDisk()
	first.leave()
	released := s.objects.releases()
	heir := s.add()
	if heir.Writer() != origin {
		t.Fatal("the origin is not reused")
	}
	heir.Stop() // it may have events that the stream lacks
	for name, content := range released {
		must(t, s.objects.Put(t.Context(), name, content))
	}
	for _, fs := range []*vfs.MemFS{heir.fs, first.fs, copied, vfs.NewCrashableMem()} {
		n := s.ready(fs)
		if n.post(c, 1); n.Writer() == origin {
			t.Fatal("a node continues the origin of one that has crashed")
		}
		n.Stop()
	}
	s.add().has(c)
	single := alone(t, heir.fs)
	if single.newChat(); single.Writer() == origin {
		t.Error("a directory continues the origin without NATS")
	}
}

func TestCrashLoopAddsNothing(t *testing.T) {
	s := newSite(t, 1)
	n := s.add()
	n.newChat()
	before := n.Position()
	for range 3 {
		n.Stop()
		n = s.ready(n.fs)
	}
	if !n.Position().Equal(before) {
		t.Errorf("the starts have added %d events", n.Position().Behind(before))
	}
	c := n.newChat()
	s.add().has(c)
}

// beforeRemove calls a function before a release is removed.
type beforeRemove struct {
	Objects
	call func()
}

func (b beforeRemove) Remove(ctx context.Context, name string) error {
	if strings.HasPrefix(name, originsDir) {
		b.call()
	}
	return b.Objects.Remove(ctx, name)
}

// TestClaimsCompete: one claim wins, also if the stream loses another's claim halfway.
func TestClaimsCompete(t *testing.T) {
	s := newSite(t, 3)
	var interrupt func()
	slow := s.add(func(c *Config) { c.Objects = beforeRemove{c.Objects, func() { interrupt() }} })
	fast, leaving := s.add(), []*node{s.add(), s.add()}
	converge(t, append(leaving, slow, fast)...)
	var won atomic.Int32
	claim := func(by *node, o engine.Origin) {
		if _, _, err := by.peers.claim(t.Context(), release{origin: o, seq: 1}); err == nil {
			won.Add(1)
		} else if !errors.Is(err, errClaimed) {
			t.Error(err)
		}
	}
	together, trimmed := leaving[0].Writer(), leaving[1].Writer()
	leaving[0].leave()
	leaving[1].leave()

	var claims sync.WaitGroup
	for range 8 {
		claims.Go(func() { claim(fast, together) })
	}
	if claims.Wait(); won.Load() != 1 {
		t.Fatalf("%d concurrent claims have won", won.Load())
	}
	interrupt = func() {
		must(t, s.stream().Purge(t.Context(), natsjs.WithPurgeSubject(fast.peers.prefix+subjectClaim+trimmed.String())))
		claim(fast, trimmed)
	}
	if claim(slow, trimmed); won.Load() != 2 {
		t.Fatalf("%d claims have won around a trim", won.Load()-1)
	}
}

// TestUnusableRelease: a node starts with a new origin if a release is damaged, or has another cluster key.
func TestUnusableRelease(t *testing.T) {
	s := newSite(t, 1)
	first := s.add()
	c, origin := first.newChat(), first.Writer()
	first.leave()
	otherKey, err := cluster.ParseKey(strings.Repeat("o", 43) + "=")
	must(t, err)
	for _, key := range []cluster.Key{otherKey, testKey} {
		n := s.add(func(c *Config) { c.Key = key })
		if n.has(c); n.Writer() == origin {
			t.Fatal("the node uses the release")
		}
		n.newChat()
		n.Stop()
		for name := range s.objects.releases() {
			s.objects.flipByte(name)
		}
	}
}

func FuzzParseRelease(f *testing.F) {
	f.Add(release{7, 1, 0}.String())
	f.Fuzz(func(t *testing.T, name string) {
		if r, ok := parseRelease(name); ok && (r.String() != name || r.seq == 0) {
			t.Errorf("%q is parsed as %s", name, r)
		}
	})
}

// TestNewConsumerSkipsInheritedEvents: the earlier events of a reused origin are not this node's news.
func TestNewConsumerSkipsInheritedEvents(t *testing.T) {
	s := newSite(t, 1)
	first := s.add()
	c := first.newChat()
	first.post(c, 3)
	first.leave()
	admit, handled := make(chan struct{}), make(chan string, 4)
	n, err := s.start(vfs.NewCrashableMem(), noWait, func(c *Config) { c.Admitted = func(context.Context) error { <-admit; return nil } })
	must(t, err)
	_, err = n.Consume(engine.Consumer{Name: "hook", Handle: func(_ context.Context, e *engine.Event) error {
		if p, ok := e.Payload.(*engine.Posted); ok {
			handled <- p.Body
		}
		return nil
	}})
	close(admit)
	must(t, err)
	n.post(c, 1)
	eventually(t, "a post is handled", func() bool { return len(handled) > 0 })
	if got := <-handled; got != c.bodies[3] {
		t.Errorf("the consumer begins with %q", got)
	}
}
