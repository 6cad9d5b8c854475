package jetstream

import (
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// keyEvents returns the events that many starts of nodes have left: a key for each origin.
func keyEvents(t *testing.T, count int) (events []*engine.Event) {
	t.Helper()
	n := alone(t, vfs.NewCrashableMem())
	defer n.Stop()
	for entry, err := range n.store.Events(n.Writer(), 0, 1) {
		must(t, err)
		b, err := entry.AppendBinary(nil)
		must(t, err)
		for i := range count {
			e, err := engine.ParseEvent(b)
			must(t, err)
			e.Origin = engine.Origin(i+1) << 40
			events = append(events, e)
		}
	}
	return events
}

// A position with 1,000 origins exceeds smallPayload, and smallEvents lets a node start with it.
const smallPayload = "max_payload: 12KB"

func smallEvents(c *Config) { c.MaxMessage, c.eventOverhead = 1<<10, 1<<10 }

// TestLargePosition: with a position above max_payload, an installation moves to NATS, makes a floor,
// repairs its stream, and serves fetches.
func TestLargePosition(t *testing.T) {
	s := newSite(t, 1, smallPayload)
	s.change = smallEvents
	events := keyEvents(t, 2400)
	founder := alone(t, vfs.NewCrashableMem())
	c := founder.newChat()
	_, err := founder.Apply(t.Context(), events[:1200])
	must(t, err)
	founder.Stop()

	a, b := s.ready(founder.fs), s.add()
	must(t, b.peers.Leave(t.Context()))
	b.Stop()
	offline := alone(t, b.fs)
	offline.post(c, 1) // so that it cannot install a snapshot
	offline.Stop()
	other := s.add()
	must(t, a.peers.Import(t.Context(), events[1200:]))
	eventually(t, "cursors are short", func() bool {
		p := other.store.Position()
		return countOrigins(p) > len(events) && len(p.Cursor()) < 500 && p.Floor() == a.store.Position().Floor()
	})
	must(t, other.peers.Leave(t.Context()))
	other.Stop()

	end := s.streamState().LastSeq
	losses["all messages"](s, 0, "")
	eventually(t, "a snapshot has replaced them", func() bool { return s.objects.manifests()[0].Mark.Seq > end })
	b = s.ready(b.fs)
	if got := b.peers.StreamStats().Fetched; got < 1200 {
		t.Errorf("the node has fetched %d events", got)
	}
	a.post(c, 1)
	a.Stop()
	b.Stop()
	s.add().has(c)
}

// TestSplit: parts keep their limit at the largest sizes, and make the floor again in any order.
func TestSplit(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	for _, count := range []int{0, 1, 10_000, 50_000} {
		heads := make([]head, count)
		for i := range heads {
			heads[i] = head{engine.Origin(r.Uint64()), 1 << 40}
		}
		whole, floors := engine.NewFloor(positionOf(heads)), floorParts{}
		parts := split(whole, eventOverhead)
		for i, j := range r.Perm(len(parts)) {
			text := parts[j].String()
			got, complete := floors.add(peering.Append(nil, floorPart{whole.Floor(), text}))
			if len(text) > eventOverhead || complete != (i == len(parts)-1) || complete && countOrigins(got) != count {
				t.Fatalf("%d origins: part %d of %d has %d bytes; complete: %v", count, i+1, len(parts), len(text), complete)
			}
		}
	}
}
