package jetstream

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"
)

// releasedPermissions has the user of release 7221f90's docs. Connections without a user may do anything.
const releasedPermissions = `no_auth_user: admin
authorization { users: [{user: admin, password: admin}, {user: klatch, password: klatch, permissions: {
  publish: ["klatch.chat.>", "_INBOX.>", "$JS.API.STREAM.CREATE.chat", "$JS.API.STREAM.INFO.chat", "$JS.API.STREAM.MSG.GET.chat",
    "$JS.API.STREAM.PURGE.chat", "$JS.API.CONSUMER.CREATE.chat.>", "$JS.API.CONSUMER.MSG.NEXT.chat.>"]
  subscribe: ["klatch.chat.>", "_INBOX.>"]
}}]}`

func restricted(c *Config) { c.Options = []nats.Option{nats.UserInfo("klatch", "klatch")} }

// A field returns an offset in a record of a message block (nats-server, filestore.go, msgFromBufEx).
type field func(record []byte) int

func inBody(record []byte) int         { return len(record) - 9 }
func inLength([]byte) int              { return 2 }
func inHeaderLength(record []byte) int { return 22 + int(record[20]) } // the checksum omits it

// flip changes one bit of a message on the disk of a server.
func (s *site) flip(server int, seq uint64, at field) {
	s.t.Helper()
	path := filepath.Join(s.brokers.Data(server), "$G", "streams", "chat", "msgs", "1.blk")
	block, err := os.ReadFile(path)
	must(s.t, err)
	for rest := block; len(rest) > 0; {
		size := binary.LittleEndian.Uint32(rest) &^ (1 << 31)
		if binary.LittleEndian.Uint64(rest[4:]) == seq {
			rest[at(rest[:size])] ^= 1
			must(s.t, os.WriteFile(path, block, 0o600))
			return
		}
		rest = rest[size:]
	}
	s.t.Fatalf("server %d has no message %d", server, seq)
}

// shutdown stops a server when it has stored all messages.
func (s *site) shutdown(server int) {
	s.t.Helper()
	s.replicated()
	s.brokers.Shutdown(server)
}

// damage flips a bit, and restarts the server to empty its cache.
func (s *site) damage(server int, seq uint64, at field) {
	s.t.Helper()
	s.shutdown(server)
	s.flip(server, seq, at)
	s.brokers.Start(server)
	s.brokers.Wait()
}

// follower returns a server that does not lead the stream.
func (s *site) follower() (server int) {
	s.t.Helper()
	eventually(s.t, "the stream has a leader", func() bool {
		leader, err := s.brokers.Leader(s.t.Context(), "chat")
		server = (leader + 1) % 3
		return err == nil
	})
	return server
}

func (s *site) elect(server int) {
	s.t.Helper()
	conn := s.admin().Conn()
	eventually(s.t, "the server leads the stream", func() bool {
		leader, err := s.brokers.Leader(s.t.Context(), "chat")
		if err == nil && leader != server {
			_, _ = conn.Request("$JS.API.STREAM.LEADER.STEPDOWN.chat", fmt.Appendf(nil, `{"placement":{"preferred":"nats%d"}}`, server), time.Second)
		}
		return err == nil && leader == server
	})
}

// placing puts a node's next consumer on one server, where NATS would choose at random.
type placing struct {
	natsjs.JetStream
	server int
	placed atomic.Bool
}

func (p *placing) install(c *Config) {
	c.wrap = func(real natsjs.JetStream) natsjs.JetStream { p.JetStream = real; return p }
}

func (p *placing) Stream(ctx context.Context, name string) (natsjs.Stream, error) {
	s, err := p.JetStream.Stream(ctx, name)
	return placingStream{s, p}, err
}

type placingStream struct {
	natsjs.Stream
	p *placing
}

func (s placingStream) CreateConsumer(ctx context.Context, config natsjs.ConsumerConfig) (natsjs.Consumer, error) {
	for ; ; config.Name = "" {
		c, err := s.Stream.CreateConsumer(ctx, config)
		if err != nil {
			return nil, err
		}
		if s.p.placed.Load() || c.CachedInfo().Cluster.Leader == fmt.Sprintf("nats%d", s.p.server) {
			s.p.placed.Store(true)
			return c, nil
		}
	}
}

// posted posts, and returns the number of the last post's message.
func (s *site) posted(n *node, c *chat, count int) uint64 {
	s.t.Helper()
	n.post(c, count)
	m, err := s.stream().GetLastMsgForSubject(s.t.Context(), "klatch.chat.log.events."+n.peers.process.String())
	must(s.t, err)
	return m.Sequence
}

// addUnaided starts a node that must become ready without ever advising recover.
func (s *site) addUnaided(change ...func(*Config)) *node {
	s.t.Helper()
	n, err := s.start(vfs.NewCrashableMem(), append(change, noWait)...)
	must(s.t, err)
	eventually(s.t, "the node is ready", func() bool {
		if problem := n.problem(); strings.Contains(problem, "cluster recover") {
			s.t.Fatal(problem)
		}
		return n.Ready()
	})
	return n
}

// TestDamagedReplica: a new node that reads from a server with a flipped bit gets the message from another.
func TestDamagedReplica(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]struct {
		at    field
		leads bool
	}{
		"body on the leader":          {inBody, true},
		"header length on a follower": {inHeaderLength, false},
		"length on the leader":        {inLength, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 3, releasedPermissions)
			s.change = restricted
			first := s.add()
			c := first.newChat()
			seq := s.posted(first, c, 5)
			first.post(c, 5)
			first.Stop()
			p := &placing{server: s.follower()}
			if s.damage(p.server, seq, damage.at); damage.leads {
				s.elect(p.server)
			}
			n := s.addUnaided(p.install)
			n.post(c, 1)
			n.has(c)
		})
	}
}

// TestAllReplicasDamaged: a node reads the stream although no server has all of it, and writes a snapshot.
func TestAllReplicasDamaged(t *testing.T) {
	s := newSite(t, 3)
	first := s.add()
	c := first.newChat()
	damaged := []uint64{s.posted(first, c, 1), s.posted(first, c, 1), s.posted(first, c, 1)}
	first.post(c, 1)
	first.Stop()
	for server, seq := range damaged {
		s.damage(server, seq, inBody)
	}
	s.addUnaided().has(c)
	eventually(t, "a snapshot has the messages", func() bool { return s.objects.manifests()[0].Mark.Seq > damaged[2] })
}

// TestRecoverAsksAllReplicas: recover waits for a server that is down, and skips only what all servers lack.
func TestRecoverAsksAllReplicas(t *testing.T) {
	s := newSite(t, 3, releasedPermissions)
	s.change = restricted
	a, b := s.add(), s.add()
	kept, cut := a.newChat(), b.newChat()
	lost := s.posted(b, cut, 1)
	damaged := s.posted(a, kept, 1)
	a.post(kept, 3)
	a.Stop()
	b.Stop()
	for seq := lost; seq < damaged; seq++ { // so the damaged server has one longer hole
		must(t, s.stream().DeleteMsg(t.Context(), seq))
	}
	p := &placing{server: s.follower()}
	s.shutdown(p.server)
	s.flip(p.server, damaged, inBody)

	p.placed.Store(true)
	s.change = func(c *Config) { restricted(c); p.install(c) }
	name := fmt.Sprintf("nats%d", p.server)
	n := s.stuck(vfs.NewCrashableMem(), name)
	if err := n.peers.Recover(t.Context()); err == nil || !strings.Contains(err.Error(), name) {
		t.Fatalf("recover while a server is down: %v", err)
	}
	s.brokers.Start(p.server)
	eventually(t, "the node advises recover", func() bool { return strings.Contains(n.problem(), "cluster recover") })
	p.placed.Store(false)
	must(t, n.peers.Recover(t.Context()))
	n.has(kept)
}
