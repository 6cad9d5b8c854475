package jetstream

import (
	"bytes"
	"crypto/rand"
	"flag"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
)

var starts = flag.Int("jetstream.starts", 0, "earlier starts that TestManyStarts simulates; it then times new nodes")

// TestManyStarts: new nodes, backups and erasure work after many starts, however those nodes have ended.
func TestManyStarts(t *testing.T) {
	t.Parallel()
	t.Run("stopped", func(t *testing.T) {
		manyStarts(t, func(s *site, n *node) {
			for range max(*starts, 200) { // all that a stop and a start leave in the stream and the bucket
				must(t, n.peers.releaseOrigin(t.Context()))
				_, err := n.peers.publish(t.Context(), subjectBarrier, nil)
				must(t, err)
				must(t, n.peers.claimAny(t.Context()))
				must(t, n.peers.ensureSigner(t.Context()))
			}
			n.newChat()
			if origins := countOrigins(n.Position()); origins > 2 {
				t.Errorf("two nodes at a time have left %d origins", origins)
			}
		})
	})
	t.Run("crashed", func(t *testing.T) {
		manyStarts(t, func(s *site, n *node) {
			for left := max(*starts, 2000); left > 0; left -= 10_000 {
				n.addKeys(min(left, 10_000))
				eventually(t, "a floor has them", func() bool { return len(n.Position().Cursor()) < 1000 })
			}
		})
	})
}

// addKeys adds what nodes leave that start empty, and crash.
func (n *node) addKeys(count int) {
	var key *engine.Event
	for entry, err := range n.store.Events(n.Writer(), 0, 1) {
		must(n.t, err)
		key, err = entry.Load()
		must(n.t, err)
	}
	events := make([]*engine.Event, count)
	for i := range events {
		data := slices.Clone(key.Data)
		rand.Read(data[len(data)-32:])
		events[i] = &engine.Event{Origin: newOrigin(), Seq: 1, Stamp: n.Newest() + engine.Stamp(1+i), Kind: key.Kind, Data: data}
	}
	_, err := n.Apply(n.t.Context(), events)
	must(n.t, err)
	must(n.t, n.peers.Flush(n.t.Context()))
}

func manyStarts(t *testing.T, simulate func(*site, *node)) {
	s := newSite(t, 1)
	n := s.add()
	c := n.newChat()
	deleteIt := n.postSecret(c)
	first := s.timeStart()
	simulate(s, n)
	if *starts > 0 {
		eventually(t, "no snapshot is due", func() bool { return !(&keeper{Node: n.peers}).snapshotDue(n.peers.state()) })
		later := s.timeStart()
		t.Logf("a new node is ready in %s, and in %s after %d starts: %.1f times, with %d origins and %d messages after the snapshot",
			first, later, *starts, float64(later)/float64(first), countOrigins(n.Position()), s.streamState().LastSeq-s.objects.manifests()[0].Mark.Seq)
	}
	deleteIt()
	if n.erase(n.order()); s.inStream() || s.inBucket() {
		t.Error("erased text has stayed")
	}
	s.add().has(c)

	var tar bytes.Buffer
	_, err := backup.Make(t.Context(), backup.Source{Store: n.store, Now: time.Now}, backup.NewTar(&tar), nil)
	must(t, err)
	fs := vfs.NewCrashableMem()
	_, _, err = backup.Restore(t.Context(), backup.OpenTar(&tar), n.Dir, storage.Options{FS: fs}, nil, nil)
	must(t, err)
	alone(t, fs).has(c)
}

// timeStart returns the median time in which an empty node is ready; zero unless the flag asks for it.
func (s *site) timeStart() time.Duration {
	times := make([]time.Duration, 5)
	for i := 0; i < len(times) && *starts > 0; i++ {
		runtime.GC()
		begun := time.Now()
		n := s.add()
		times[i] = time.Since(begun).Round(time.Millisecond)
		n.leave()
	}
	slices.Sort(times)
	return times[len(times)/2]
}
