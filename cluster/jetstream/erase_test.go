package jetstream

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/klauspost/compress/s2"
	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv/residue"
)

const marker = "xylophonist"

// postSecret posts the marker, and returns what deletes that message.
func (n *node) postSecret(c *chat) (deleteIt func()) {
	n.t.Helper()
	var m engine.Message
	untilAccepted(n.t, func() (err error) {
		m, _, err = n.Post(n.t.Context(), n.signIn(c), engine.NewMessage{Room: c.room, Body: marker, Nonce: "secret"})
		return err
	})
	c.bodies = append(c.bodies, "")
	return func() {
		untilAccepted(n.t, func() error { _, err := n.Delete(n.t.Context(), n.signIn(c), c.room, m.ID); return err })
	}
}

// order returns an order that covers all events of a node.
func (n *node) order() engine.ID { return engine.MakeID(n.Newest(), 0) }

// erase does what the worker of a node does.
func (n *node) erase(order engine.ID) {
	for {
		_, err := n.store.Erase(n.t.Context(), order, nil)
		if err == nil {
			err = n.peers.Erase(n.t.Context(), order)
		}
		if !errors.Is(err, engine.ErrUnavailable) {
			if err != nil {
				n.t.Error(err)
			}
			return
		}
		retry.Sleep(n.t.Context(), retryDelay)
	}
}

// inBucket reports whether any part of a snapshot has the marker.
func (s *site) inBucket() bool {
	s.objects.mu.Lock()
	defer s.objects.mu.Unlock()
	return slices.ContainsFunc(slices.Collect(maps.Keys(s.objects.content)), func(name string) bool {
		part, err := s2.Decode(nil, s.objects.content[name])
		if strings.HasPrefix(name, partsDir) {
			must(s.t, err)
		}
		return bytes.Contains(part, []byte(marker))
	})
}

// inStream reports whether any message has the marker.
func (s *site) inStream() bool {
	stream := s.stream()
	for state := stream.CachedInfo().State; state.FirstSeq <= state.LastSeq; state.FirstSeq++ {
		m, err := stream.GetMsg(s.t.Context(), state.FirstSeq)
		if errors.Is(err, natsjs.ErrMsgNotFound) {
			continue
		}
		if must(s.t, err); bytes.Contains(m.Data, []byte(marker)) {
			return true
		}
	}
	return false
}

// onDisk returns the files of a NATS server that have the marker. It compresses only large messages.
func (s *site) onDisk(server int) []string {
	found, err := residue.Find(vfs.Default, s.brokers.Data(server), marker)
	must(s.t, err)
	return found
}

// TestErase: three nodes erase together while a user posts. The text leaves the stream, the bucket and the
// servers' files, and a new node finds all else.
func TestErase(t *testing.T) {
	s := newSite(t, 3)
	s.change = func(c *Config) { c.snapshotAfter = 30 }
	nodes := []*node{s.add(), s.add(), s.add()}
	a := nodes[0]
	c := a.newChat()
	deleteIt := a.postSecret(c)
	for !s.inBucket() {
		a.post(c, 5)
	}
	//lint:ignore SA1019 S2 is the stored format
	must(t, s.objects.Put(t.Context(), partsDir+"20200101T000000Z-CRASHED/000000", s2.Encode(nil, []byte(marker))))
	deleteIt()
	converge(t, nodes...)
	if !s.inStream() || len(s.onDisk(0)) < 2 {
		t.Fatalf("before the erasure, the stream has it: %v; the files: %q", s.inStream(), s.onDisk(0))
	}

	order := a.order()
	var erasing sync.WaitGroup
	for _, n := range nodes {
		erasing.Go(func() { n.erase(order) })
	}
	a.post(c, 10)
	erasing.Wait()
	if s.inStream() || s.inBucket() {
		t.Fatalf("the stream has it: %v; the bucket: %v", s.inStream(), s.inBucket())
	}
	for i := range 3 {
		// The server's Raft log keeps a block that was partly in use until its next compaction, minutes later.
		eventually(t, "the stream's files lack it", func() bool {
			return !slices.ContainsFunc(s.onDisk(i), func(file string) bool { return !strings.Contains(file, "/_js_/") })
		})
		t.Log("left in the Raft log:", s.onDisk(i))
	}

	before := s.objects.manifests()
	fresh := s.add()
	fresh.has(c)
	if fresh.erase(order); s.objects.manifests()[0].ID != before[0].ID {
		t.Error("a new node has written snapshots for an erasure that was finished")
	}
	for _, n := range nodes {
		if stats := n.peers.StreamStats(); stats.Damage+stats.Failures != 0 {
			t.Errorf("the erasure has disturbed a node: %+v", stats)
		}
	}
}

// TestErasedTextStaysOut: a node that has not erased postpones its snapshots. When it must write one,
// or publishes an old event again, another node erases once more without being asked.
func TestErasedTextStaysOut(t *testing.T) {
	s := newSite(t, 1)
	s.change = func(c *Config) { c.snapshotAfter = 10 }
	a, slow := s.add(), s.add()
	c := a.newChat()
	a.postSecret(c)()
	converge(t, a, slow)
	order := a.order()
	a.erase(order)
	clean := func() bool { return !s.inStream() && !s.inBucket() }
	if !clean() {
		t.Fatal("the text is left")
	}
	eventually(t, "the server's files lack it", func() bool { return len(s.onDisk(0)) == 0 })

	k := &keeper{Node: slow.peers}
	eventually(t, "the slow node postpones its snapshots", func() bool { return k.postponed(k.state()) })
	written := func() uint64 { return slow.peers.state().written }
	before := written()
	a.Stop()
	slow.post(c, 25)
	eventually(t, "a snapshot is due on the slow node", func() bool { return k.leads() && k.snapshotDue(k.state()) })
	if must(t, k.work(t.Context())); written() != before || !clean() {
		t.Fatal("a node that has not erased has written a snapshot")
	}

	slow.peers.noteDamage(errors.New("a test says so"))
	if slow.post(c, 1); !s.inBucket() {
		t.Fatal("the repair has not written the text, so this test proves nothing")
	}
	s.ready(a.fs)
	eventually(t, "the snapshot is replaced", clean)

	data, _, err := slow.peers.readEvents(engine.Position{}, slow.store.Position(), batchBytes)
	if must(t, err); !bytes.Contains(data, []byte(marker)) {
		t.Fatal("the slow node's log lacks the text")
	}
	_, err = slow.peers.publish(t.Context(), subjectEvents+"delayed", data)
	must(t, err)
	eventually(t, "the repeated message is trimmed", clean)
	s.add().has(c)
}

// TestEraseReportsFailure: Erase returns an error while the bucket refuses snapshots, and trims nothing.
func TestEraseReportsFailure(t *testing.T) {
	s := newSite(t, 1)
	a := s.add()
	c := a.newChat()
	a.postSecret(c)()
	order := a.order()
	if err := a.peers.Erase(t.Context(), order); !errors.Is(err, engine.ErrUnavailable) {
		t.Errorf("before the store's erasure: %v", err)
	}
	s.objects.refusePuts(errors.New("access denied"))
	_, err := a.store.Erase(t.Context(), order, nil)
	must(t, err)
	if err := a.peers.Erase(t.Context(), order); err == nil || !strings.Contains(err.Error(), "access denied") || !s.inStream() {
		t.Errorf("the stream has the message: %v; the error: %v", s.inStream(), err)
	}
	a.Stop()
	s.add().has(c)
}

// TestFormats: members say which store format they support, and one that lacks the cluster's is ignored.
func TestFormats(t *testing.T) {
	s := newSite(t, 1)
	a := s.add(func(c *Config) { c.NewestFormat, c.Format = 2, c.Store.(interface{ Format() int }).Format })
	old := s.add()
	listed := func(holds func(cluster.Member) bool) func() bool {
		return func() bool {
			all := a.peers.Members()
			return len(all) == 2 && all[0].Format == 2 && all[1].Format == 1 && holds(all[1])
		}
	}
	eventually(t, "the old node is a member", listed(cluster.Member.Reachable))
	untilAccepted(t, func() error { _, err := a.EnableExpiry(t.Context()); return err })
	eventually(t, "it is ignored", listed(func(m cluster.Member) bool {
		return !m.Reachable() && strings.Contains(m.Problem, "upgrade klatch there") && !a.peers.Reaches(old.store.Origin())
	}))
}

// crowded adds barriers before the first padding until the stream is full, as busy writers would.
type crowded struct {
	natsjs.JetStream
	once sync.Once
}

func (c *crowded) Publish(ctx context.Context, subject string, data []byte, options ...natsjs.PublishOpt) (*natsjs.PubAck, error) {
	if prefix, ok := strings.CutSuffix(subject, subjectPadding); ok {
		c.once.Do(func() {
			for err := error(nil); err == nil; {
				_, err = c.JetStream.Publish(ctx, prefix+subjectBarrier, nil)
			}
		})
	}
	return c.JetStream.Publish(ctx, subject, data, options...)
}

// TestEraseFillsStream: a stream that fills during the padding is no failure, after which the keeper would rest.
func TestEraseFillsStream(t *testing.T) {
	s := newSite(t, 1)
	_, err := s.admin().CreateStream(t.Context(), natsjs.StreamConfig{Name: "chat", Subjects: []string{"klatch.chat.log.>"}, MaxMsgs: 100, Discard: natsjs.DiscardNew})
	must(t, err)
	n := s.add(func(c *Config) {
		c.wrap = func(js natsjs.JetStream) natsjs.JetStream { return &crowded{JetStream: js} }
	})
	n.postSecret(n.newChat())()
	if n.erase(n.order()); s.inStream() || s.inBucket() {
		t.Error("erased text has stayed")
	}
}
