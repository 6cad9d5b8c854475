package jetstream

import (
	"errors"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/engine"
)

// trimmed posts until the stream has lost its beginning twice, and stops the node between two snapshots.
func (s *site) trimmed(n *node, c *chat) {
	s.t.Helper()
	for range 2 {
		first := s.streamState().FirstSeq
		eventually(s.t, "the stream is trimmed", func() bool {
			n.post(c, 5)
			n.peers.wakeKeeper.send()
			return n.peers.state().info.State.FirstSeq > first
		})
	}
}

func frequentSnapshots(c *Config) { c.snapshotAfter = 20 }

// TestDamagedSnapshot: after trimming, a new node starts from the older snapshot if the newest is damaged,
// and replaces that.
func TestDamagedSnapshot(t *testing.T) {
	for name, object := range map[string]func(manifest) string{
		"part":     func(m manifest) string { return m.part(0) },
		"manifest": func(m manifest) string { return manifestsDir + m.ID },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			first := s.add(frequentSnapshots)
			c := first.newChat()
			s.trimmed(first, c)
			first.Stop()
			damaged := s.objects.manifests()[0]
			s.objects.flipByte(object(damaged))

			s.add().has(c)
			eventually(t, "two sound snapshots remain", func() bool {
				all := s.objects.manifests()
				return len(all) == 2 && all[0].ID != damaged.ID && all[1].ID != damaged.ID
			})
		})
	}
}

// TestBehindTheTrim: a node that was away while the stream was trimmed catches up, from a snapshot or, with
// events that only it has, from another node.
func TestBehindTheTrim(t *testing.T) {
	s := newSite(t, 1)
	a, clean, withTail := s.add(frequentSnapshots), s.add(), s.add()
	c := a.newChat()
	converge(t, a, clean, withTail)
	clean.Stop()
	withTail.Stop()
	s.trimmed(a, c)
	offline := alone(t, withTail.fs)
	offline.post(c, 2)
	offline.Stop()

	clean, withTail = s.ready(clean.fs), s.ready(withTail.fs)
	converge(t, a, clean, withTail)
	a.has(c)
	if got := withTail.peers.StreamStats(); got.Fetched == 0 || got.Damage > 0 {
		t.Errorf("the node with a tail: %+v, want fetched events and no damage", got)
	}
}

// TestFullStream: a stream with a size limit refuses writes for a while, and loses none.
func TestFullStream(t *testing.T) {
	s := newSite(t, 1)
	_, err := s.admin().CreateStream(t.Context(), natsjs.StreamConfig{
		Name: "chat", Subjects: []string{"klatch.chat.log.>"}, MaxMsgs: 30, Discard: natsjs.DiscardNew,
	})
	must(t, err)
	n := s.add()
	c := n.newChat()
	s.objects.refusePuts(errors.New("the bucket is down"))
	eventually(t, "the stream is full", func() bool {
		if n.peers.state().full {
			return true
		}
		n.CatchUp(t.Context()) // each barrier is a message
		return false
	})
	n.Stop()
	s.objects.refusePuts(nil)
	n = s.add() // it must start, though it cannot publish
	n.post(c, 40)
	losses["the stream"](s, 0, "") // the next one has no limit
	n.post(c, 1)
	eventually(t, "both snapshots belong to the new stream", func() bool { return s.streamState().FirstSeq > 1 })
	n.Stop()
	s.add().has(c)
}

// losses are the ways in which a stream can lose acknowledged messages. Each gets the number of one of them,
// and a copy of the server's data from before it.
var losses = map[string]func(s *site, seq uint64, earlier string){
	"a message": func(s *site, seq uint64, _ string) { must(s.t, s.stream().DeleteMsg(s.t.Context(), seq)) },
	"the last message": func(s *site, _ uint64, _ string) {
		must(s.t, s.stream().DeleteMsg(s.t.Context(), s.streamState().LastSeq))
	},
	"all messages": func(s *site, _ uint64, _ string) { must(s.t, s.stream().Purge(s.t.Context())) },
	"the stream":   func(s *site, _ uint64, _ string) { must(s.t, s.admin().DeleteStream(s.t.Context(), "chat")) },
	"a rollback": func(s *site, _ uint64, earlier string) {
		s.brokers.Kill(0)
		must(s.t, os.RemoveAll(s.brokers.Data(0)))
		must(s.t, os.CopyFS(s.brokers.Data(0), os.DirFS(earlier)))
		s.brokers.Start(0)
		s.brokers.Wait()
	},
}

// beforeLoss posts on two nodes, and returns the arguments of a loss.
func (s *site) beforeLoss(a, b *node) (c *chat, seq uint64, earlier string) {
	s.t.Helper()
	c, earlier = a.newChat(), s.t.TempDir()
	a.post(c, 2)
	s.brokers.Pause(0)
	must(s.t, os.CopyFS(earlier, os.DirFS(s.brokers.Data(0))))
	s.brokers.Resume(0)
	b.post(c, 2)
	seq = s.streamState().LastSeq
	b.post(c, 2)
	a.post(c, 2)
	last := s.streamState().LastSeq
	eventually(s.t, "both have read all", func() bool { return min(a.peers.state().read.Seq, b.peers.state().read.Seq) >= last })
	return c, seq, earlier
}

// TestLossIsRepaired: running nodes notice what the stream has lost, without any write, and put it into a
// snapshot. Afterwards they can all be destroyed.
func TestLossIsRepaired(t *testing.T) {
	for name, lose := range losses {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			a, b := s.add(), s.add()
			c, seq, earlier := s.beforeLoss(a, b)
			acknowledged := a.Position()
			lose(s, seq, earlier)
			eventually(t, "a snapshot has all", func() bool { return s.objects.manifests()[0].Position.Covers(acknowledged) })
			a.post(c, 1)
			b.post(c, 1)
			converge(t, a, b)
			a.Stop()
			b.Stop()
			s.add().has(c)
		})
	}
}

// TestLossUnderLoad: writes that are acknowledged while the stream is being deleted survive.
func TestLossUnderLoad(t *testing.T) {
	s := newSite(t, 1)
	nodes := []*node{s.add(), s.add(), s.add()}
	chats := make([]*chat, len(nodes))
	for i, n := range nodes {
		chats[i] = n.newChat()
	}
	var deleted atomic.Bool
	var work sync.WaitGroup
	for i, n := range nodes {
		work.Go(func() {
			for !deleted.Load() {
				n.post(chats[i], 20)
			}
			n.post(chats[i], 5)
		})
	}
	admin := s.admin()
	eventually(t, "the load runs", func() bool { return nodes[0].peers.state().read.Seq > 60 })
	must(t, admin.DeleteStream(t.Context(), "chat"))
	deleted.Store(true)
	work.Wait()
	converge(t, nodes...)
	for _, n := range nodes {
		n.Stop()
	}
	n := s.add()
	for _, c := range chats {
		n.has(c)
	}
}

// TestLossWithoutNodes: a new node refuses to serve past a loss. An old data directory repairs it.
func TestLossWithoutNodes(t *testing.T) {
	for _, name := range []string{"a message", "the last message", "all messages"} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			a, b := s.add(), s.add()
			c, seq, earlier := s.beforeLoss(a, b)
			a.Stop()
			b.Stop()
			losses[name](s, seq, earlier)
			fresh := s.stuck(vfs.NewCrashableMem(), "the stream lacks its messages")
			old := s.ready(a.fs)
			eventually(t, "the new node is ready", fresh.Ready)
			fresh.post(c, 1)
			old.Stop()
			fresh.Stop()
			s.add().has(c)
		})
	}
}

// TestRecover: when nobody has the lost events, the operator decides, and all nodes continue with the rest.
func TestRecover(t *testing.T) {
	for name, want := range map[string]struct {
		problem string
		kept    int // messages, at least
	}{
		"a message":  {"the stream lacks its messages", 6},
		"the stream": {"was deleted or rolled back", 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			founder := alone(t, vfs.NewCrashableMem())
			saved := founder.newChat()
			founder.post(saved, 3)
			founder.Stop()
			a, b := s.ready(founder.fs), s.add()
			if err := a.peers.Recover(t.Context()); err == nil || !strings.Contains(err.Error(), "nothing to recover") {
				t.Errorf("recover without a loss: %v", err)
			}
			c, _, earlier := s.beforeLoss(a, b)
			lost, err := s.stream().GetLastMsgForSubject(t.Context(), "klatch.chat.log.events."+b.Writer().String())
			must(t, err)
			a.Stop()
			b.Stop()
			losses[name](s, lost.Sequence, earlier)

			one, other := s.stuck(vfs.NewCrashableMem(), want.problem), s.stuck(vfs.NewCrashableMem(), want.problem)
			must(t, one.peers.Recover(t.Context()))
			eventually(t, "the other node is ready", other.Ready)
			other.post(saved, 1)
			converge(t, one, other, s.add())
			one.has(saved)
			if got := len(one.bodies(c)); got < want.kept || got == len(c.bodies) {
				t.Errorf("%d of %d messages are left, want at least %d and not all", got, len(c.bodies), want.kept)
			}
		})
	}
}

// TestRecoverKeepsSnapshots: a stale node with events of its own cannot replace newer snapshots. An empty
// node brings it up to date.
func TestRecoverKeepsSnapshots(t *testing.T) {
	s := newSite(t, 1)
	a, stale := s.add(frequentSnapshots), s.add()
	c := a.newChat()
	converge(t, a, stale)
	stale.Stop()
	s.trimmed(a, c)
	a.Stop()
	offline := alone(t, stale.fs)
	offline.post(c, 1)
	offline.Stop()

	stale = s.stuck(stale.fs, "with an empty directory")
	if err := stale.peers.Recover(t.Context()); err == nil || !strings.Contains(err.Error(), "cannot install it") {
		t.Fatalf("recover on a stale node: %v", err)
	}
	converge(t, s.add(), stale)
	stale.has(c)
}

// TestRecoverFromDirectory: a directory that has everything loses nothing when the stream is gone.
func TestRecoverFromDirectory(t *testing.T) {
	for _, name := range []string{"the stream", "a rollback"} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			a, b := s.add(), s.add()
			c, seq, earlier := s.beforeLoss(a, b)
			a.Stop()
			b.Stop()
			losses[name](s, seq, earlier)
			a = s.stuck(a.fs, "was deleted or rolled back")
			must(t, a.peers.Recover(t.Context()))
			a.Stop()
			s.add().has(c)
		})
	}
}

// TestCutLog: a node whose log is shorter than its saved place, as after a rebuild, reads the stream again.
func TestCutLog(t *testing.T) {
	s := newSite(t, 1)
	a := s.add()
	c := a.newChat()
	earlier := a.copyDisk()
	a.post(c, 3)
	eventually(t, "the place is saved", func() bool { a.peers.savePlace(); return Used(a.store.Local) })
	place, err := a.store.Local(placeName)
	must(t, err)
	a.Stop()
	cut := openStore(t, earlier).store
	must(t, errors.Join(cut.SetLocal(placeName, place), cut.Close()))
	s.ready(earlier).has(c)
}

// TestNoWritesUntilRepaired: while the bucket takes no snapshot, a damaged stream acknowledges nothing.
func TestNoWritesUntilRepaired(t *testing.T) {
	for _, name := range []string{"the stream", "all messages"} {
		t.Run(name, func(t *testing.T) { noWritesUntilRepaired(t, name) })
	}
}

func noWritesUntilRepaired(t *testing.T, loss string) {
	s := newSite(t, 1)
	n := s.add()
	c := n.newChat()
	n.post(c, 2)
	who := n.signIn(c)
	n.post(c, 1)
	last := s.streamState().LastSeq
	eventually(t, "the node has read all", func() bool { return n.peers.state().read.Seq >= last })
	s.objects.refusePuts(errors.New("the bucket is down"))
	losses[loss](s, 0, "")
	for range 2 { // one before the node has noticed, and one after
		if _, _, err := n.Post(t.Context(), who, engine.NewMessage{Room: c.room, Body: "late", Nonce: "late"}); !errors.Is(err, engine.ErrUnavailable) {
			t.Fatalf("a write on a stream that lacks what came before: %v", err)
		}
	}
	s.objects.refusePuts(nil)
	untilAccepted(t, func() error {
		_, _, err := n.Post(t.Context(), who, engine.NewMessage{Room: c.room, Body: "late", Nonce: "late"})
		return err
	})
	c.bodies = append(c.bodies, "late")
	n.Stop()
	s.add().has(c)
}
