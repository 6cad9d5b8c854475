package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// streamReader is a session that joins deltas, and fails on a gap.
type streamReader struct {
	t    testing.TB
	mu   sync.Mutex
	text map[engine.ID]string
	ends map[engine.ID]engine.MessageEdited
}

func (r *streamReader) Send(frame []byte) {
	var n struct {
		engine.MessageEdited
		Offset int
		Text   string
	}
	_ = json.Unmarshal(frame, &n) // other notices have fields of other types
	r.mu.Lock()
	defer r.mu.Unlock()
	switch n.Type {
	case "message_edited":
		r.ends[n.ID] = n.MessageEdited
	case "delta":
		if n.Offset != len(r.text[n.ID]) {
			r.t.Errorf("a delta at %d follows %d bytes", n.Offset, len(r.text[n.ID]))
		}
		r.text[n.ID] += n.Text
	}
}

func (r *streamReader) Drained(context.Context) error  { return nil }
func (r *streamReader) Close(engine.CloseCode, string) {}

func (n *node) readStreams(who *engine.Identity) *streamReader {
	n.t.Helper()
	r := &streamReader{t: n.t, text: map[engine.ID]string{}, ends: map[engine.ID]engine.MessageEdited{}}
	if _, err := n.Connect(n.t.Context(), who, r, jsonWire{}, ""); err != nil {
		n.t.Fatal(err)
	}
	return r
}

func (r *streamReader) awaitText(id engine.ID, text string) {
	r.t.Helper()
	eventually(r.t, "the text so far: "+text, func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.text[id] == text
	})
}

func (r *streamReader) awaitEnd(id engine.ID, body string, state engine.StreamState) {
	r.t.Helper()
	eventually(r.t, "the end: "+body, func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.ends[id].Body == body && r.ends[id].Stream == state
	})
}

// lossyPeers drops every third notice about streams.
type lossyPeers struct {
	*Cluster
	sent atomic.Int64
}

func (p *lossyPeers) Relay(notice any) {
	if _, ok := notice.(*engine.StreamSync); !ok || p.sent.Add(1)%3 != 0 {
		p.Cluster.Relay(notice)
	}
}

// forgetfulPeers drops the first request for the text of a stream.
type forgetfulPeers struct {
	*Cluster
	asked atomic.Bool
}

func (p *forgetfulPeers) Relay(notice any) {
	if n, ok := notice.(*engine.StreamSync); !ok || !n.Want || p.asked.Swap(true) {
		p.Cluster.Relay(notice)
	}
}

// openStreamers returns linked nodes, and a room with a bot.
func openStreamers(t *testing.T, count int, change ...func(*engine.Config)) (nodes []*node, bot *engine.Identity, room engine.ID) {
	for range count {
		nodes = append(nodes, openNodeWith(t, vfs.NewMem(), func(c *Config) {
			if c.Concern = engine.DurableLocal; len(nodes) > 0 {
				c.Join = []string{nodes[0].cluster.Addr()}
			}
		}, change...))
	}
	eventually(t, "linked", linked(nodes...))
	a, _, err := accounts.AddAccount(t.Context(), nodes[0].Engine, engine.TheOperator, accounts.NewAccount{Username: "robot", Bot: true})
	if err != nil {
		t.Fatal(err)
	}
	bot = &engine.Identity{User: a.ID}
	room = nodes[0].AddRoom("lobby", bot)
	converge(t, nodes...)
	return nodes, bot, room
}

// appendAt appends as clients do: if the node lacks text, it sends all again.
func (n *node) appendAt(who *engine.Identity, id engine.ID, had, text string) error {
	_, err := n.Append(n.t.Context(), who, engine.ID{}, id, text, new(len(had)))
	if err != nil && engine.AsError(err).Code == engine.CodeConflict {
		_, err = n.Append(n.t.Context(), who, engine.ID{}, id, had+text, new(0))
	}
	return err
}

// A hundred streams lose nothing, although their writers change nodes,
// and a third of the relayed parts is lost.
func TestHundredStreamsOnThreeNodes(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	nodes, bot, room := openStreamers(t, 3, func(c *engine.Config) { c.Peers = &lossyPeers{Cluster: c.Peers.(*Cluster)} })
	readers := []*streamReader{nodes[0].readStreams(bot), nodes[1].readStreams(bot), nodes[2].readStreams(bot)}
	ids, texts := make([]engine.ID, 100), make([]string, 100)
	var writers sync.WaitGroup
	for i := range ids {
		writers.Go(func() {
			m, _, err := nodes[i%3].Post(t.Context(), bot, engine.NewMessage{Room: room, Stream: true})
			for part := 0; err == nil && part < 30; part++ {
				text := fmt.Sprintf("%d·%d ", i, part)
				err = nodes[(i+1+part/10)%3].appendAt(bot, m.ID, texts[i], text)
				texts[i] += text
			}
			if ids[i] = m.ID; err != nil {
				t.Errorf("stream %d: %v", i, err)
			}
		})
	}
	if writers.Wait(); t.Failed() {
		return
	}
	readers = append(readers, nodes[0].readStreams(bot), nodes[1].readStreams(bot), nodes[2].readStreams(bot))
	for i, id := range ids {
		for _, r := range readers {
			r.awaitText(id, texts[i])
		}
	}
	for i, id := range ids {
		if _, _, err := nodes[i%3].Finish(t.Context(), bot, room, id, engine.MessageChange{}, new(len(texts[i]))); err != nil {
			t.Fatal(err)
		}
	}
	for i, id := range ids {
		for _, r := range readers {
			r.awaitEnd(id, texts[i], engine.StreamFinished)
		}
	}
	converge(t, nodes...)
}

// A stream outlives the node of its writer: a new node gets its text, also if its first request is
// lost, and the others end it.
func TestStreamOfADeadNode(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	var ahead atomic.Int64
	clock := func(c *engine.Config) {
		c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	}
	nodes, bot, room := openStreamers(t, 2, clock)
	reader, text := nodes[1].readStreams(bot), strings.Repeat("é", 4000)
	m, _, err := nodes[0].Post(t.Context(), bot, engine.NewMessage{Room: room, Stream: true})
	if err == nil {
		_, err = nodes[0].Append(t.Context(), bot, room, m.ID, text, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	reader.awaitText(m.ID, text)
	if _, err := nodes[1].Append(t.Context(), bot, room, m.ID, "x", nil); err == nil {
		t.Error("another node took an append without an offset")
	}
	nodes[0].Stop()

	newcomer := openNodeWith(t, vfs.NewMem(), func(c *Config) { c.Concern, c.Join = engine.DurableLocal, []string{nodes[1].cluster.Addr()} },
		clock, func(c *engine.Config) { c.Peers = &forgetfulPeers{Cluster: c.Peers.(*Cluster)} })
	converge(t, nodes[1], newcomer)
	late := newcomer.readStreams(bot)
	late.awaitText(m.ID, text)
	ahead.Store(int64(66 * time.Second))
	reader.awaitEnd(m.ID, text+"…", engine.StreamInterrupted)
	late.awaitEnd(m.ID, text+"…", engine.StreamInterrupted)
}

// mutedPeers drops all notices once muted is set.
type mutedPeers struct {
	*Cluster
	muted *atomic.Bool
}

func (p mutedPeers) Relay(notice any) {
	if !p.muted.Load() {
		p.Cluster.Relay(notice)
	}
}

func TestStreamIsTakenOverOnAnotherNode(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	var muted atomic.Bool
	nodes, bot, room := openStreamers(t, 2, func(c *engine.Config) { c.Peers = mutedPeers{c.Peers.(*Cluster), &muted} })
	a, b := nodes[0].Engine, nodes[1].Engine
	start := func(e *engine.Engine, writer string) engine.ID {
		m, _, _ := e.Post(t.Context(), bot, engine.NewMessage{Room: room, Stream: true, Nonce: "re-1", Writer: writer})
		return m.ID
	}
	var conn engine.WriterConn
	id := start(a, "one")
	a.HoldStream(id, &conn)
	converge(t, nodes...)
	if id.IsZero() || !start(b, "two").IsZero() {
		t.Fatal("want only the first of two live writers admitted")
	}
	conn.Close()
	eventually(t, "a takeover after the connection has closed", func() bool { return start(b, "two") == id })
	converge(t, nodes...)
	if former, present := a.CheckWriter(bot, id, "one"), a.CheckWriter(bot, id, "two"); former == nil || present != nil {
		t.Errorf("the former writer gets %v, and the present one %v", former, present)
	}
	if err := nodes[1].appendAt(bot, id, "", "Half"); err != nil {
		t.Fatal(err)
	}
	nodes[0].readStreams(bot).awaitText(id, "Half")
	if !start(a, "three").IsZero() {
		t.Fatal("a third writer has replaced the live successor")
	}
	muted.Store(true)
	eventually(t, "a takeover from a silent node", func() bool { return start(a, "three") == id })
}
