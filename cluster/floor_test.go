package cluster

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// written returns the first events of nodes that are gone.
func written(t *testing.T, n *node, origins int, seq uint64) (events []*engine.Event) {
	t.Helper()
	data, err := n.store.EncodePayload(&engine.NodeKey{Public: make([]byte, 32)})
	if err != nil {
		t.Fatal(err)
	}
	for i := range origins {
		events = append(events, &engine.Event{Origin: engine.Origin(1000 + i), Seq: seq, Stamp: engine.StampAt(time.UnixMilli(1e12)) + engine.Stamp(seq), Kind: engine.KindNodeKey, Data: data})
	}
	return events
}

func apply(t *testing.T, n *node, events []*engine.Event) {
	t.Helper()
	if _, err := n.Apply(t.Context(), events); err != nil {
		t.Fatal(err)
	}
}

// longCursor is what nobody's header may exceed: nginx has room for 4 KiB of headers.
const longCursor = 200

// short reports whether the cursors of all nodes are, as soon as they have a floor.
func short(nodes ...*node) func() bool {
	return func() (short bool) {
		short = true
		for _, n := range nodes {
			n.cluster.makeFloor()
			short = short && len(n.Position().Cursor()) <= longCursor
		}
		return short
	}
}

// TestGoneNodes: ten times as many nodes have written and gone as an HTTP header once had
// room for. New nodes join at once, and cursors stay short. They mean the same on all nodes,
// also after a restart. A gone node that returns with an event that nobody has is heard.
func TestGoneNodes(t *testing.T) {
	const gone = 1350
	a := openNode(t, vfs.NewMem(), engine.DurableOne)
	apply(t, a, written(t, a, gone, 1))
	released := a.Position().String()
	b := openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked and ready", linked(a, b))
	ann := b.AddUser("ann")
	room := b.AddRoom("hall", ann)
	converge(t, a, b)
	eventually(t, "short cursors", short(a, b))
	b.cluster.makeFloor()
	if n := b.cluster.Stats().Writers; n != gone+2 {
		t.Errorf("%d nodes have written, want %d", n, gone+2)
	}
	receipt := b.post(ann, room, "hello")
	if text := receipt.Cursor(); len(text) > longCursor {
		t.Errorf("a receipt has %d characters", len(text))
	}
	for _, text := range []string{receipt.Cursor(), receipt.String(), released} {
		there, err := a.ParseCursor(text)
		if here, err2 := b.ParseCursor(text); err != nil || err2 != nil || !here.Equal(there) {
			t.Errorf("%v, %v: two nodes read one cursor differently", err, err2)
		}
	}

	fs := vfs.NewMem() // of a node that was away, and wrote alone
	alone := openNode(t, fs, engine.DurableOne)
	apply(t, alone, written(t, alone, 2, 1))
	apply(t, alone, written(t, alone, 1, 2))
	alone.Stop()
	c := openNode(t, fs, engine.DurableOne, a)
	eventually(t, "all linked and ready", linked(a, b, c))
	converge(t, a, b, c)
	if seq := a.Position().Seq(1000); seq != 2 {
		t.Errorf("the last event of a node that returned is %d", seq)
	}
	eventually(t, "short cursors on all", short(a, b, c))

	text := b.Position().Cursor()
	b.Stop()
	b = openNode(t, b.fs, engine.DurableOne, a)
	if p, err := b.ParseCursor(text); err != nil || !b.Position().Covers(p) || len(b.Position().Cursor()) > longCursor {
		t.Errorf("after a restart: %v", err)
	}
}
