package continuous

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

// TestOutage: a backlog goes out in several segments, of which only the last is a restore point. An
// upload that has timed out is repeated with the same bytes.
func TestOutage(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.step()
	sent := map[string][]byte{}
	n.onPut = func(name string, content []byte) (bool, error) {
		sent[name] = bytes.Clone(content)
		return true, errDown
	}
	n.post("first")
	first := n.store.Position()
	for range 2 * parts.Size >> 19 {
		if err := n.backup.ship(t.Context()); !errors.Is(err, errDown) {
			t.Fatal(err)
		}
		n.post(strings.Repeat("x", 1<<19))
		n.pass(time.Minute)
	}
	if lag := n.backup.Stats().Lag; len(sent) != 1 || lag < 16*time.Minute {
		t.Errorf("%d objects were tried, and the lag is %s", len(sent), lag)
	}
	n.delete(n.post("deleted"))
	n.erase()
	n.onPut = func(name string, content []byte) (bool, error) {
		if was, ok := sent[name]; ok && !bytes.Equal(was, content) {
			t.Errorf("%s was sent with other bytes", name)
		}
		if strings.HasSuffix(name, "segments/00000004") {
			return false, errDown
		}
		return true, nil
	}
	_ = n.backup.ship(t.Context())
	if c := n.restore(Selection{}); len(n.names("segments/")) != 3 || !c.Position.Equal(first) {
		t.Errorf("%v: the restore ends at %s, want the first post", n.names("segments/"), c.Position)
	}
	n.onPut = nil
	n.step()
	if n.restoresWhole(Selection{}); n.backup.Stats().Lag != 0 {
		t.Error("the backup lags")
	}
}

// TestUnconfirmedEvents: an event that is lost with its stateless node is in no segment and no snapshot.
// Otherwise the next node would begin a second history.
func TestUnconfirmedEvents(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.step()
	next, errNoQuorum := n.copyDisk(), errors.New("no quorum")
	n.backup.cfg.Confirm = func(context.Context, engine.Position) error { return errNoQuorum }
	n.post("never acknowledged")
	for _, err := range []error{n.backup.ship(t.Context()), n.backup.renew(t.Context())} {
		if !errors.Is(err, errNoQuorum) {
			t.Errorf("got %v", err)
		}
	}
	next.step()
	next.restoresWhole(Selection{})
}

// TestHandOver: the old generation receives segments while a snapshot is written, and stays the better
// one until the new one has caught up.
func TestHandOver(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.step()
	n.post("so that a generation is due")
	n.pass(day)
	n.onPut = func(name string, _ []byte) (bool, error) {
		if strings.Contains(name, "/parts/") {
			n.post("meanwhile")
			must(t, n.backup.ship(t.Context()))
		}
		return true, nil
	}
	must(t, n.backup.renew(t.Context()))
	n.restoresWhole(Selection{})
	at, want := n.now(), n.store.Position()
	n.post("later")
	must(t, n.backup.ship(t.Context()))
	n.restoresWhole(Selection{})
	if c := n.restore(Selection{At: at}); !c.Position.Equal(want) {
		t.Errorf("got %s, want %s", c.Position, want)
	}
}

// TestIdle: an idle node uploads nothing but a second generation, and replaces one that is damaged.
func TestIdle(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.post("a file", []byte("content"))
	idle := func(steps int, each time.Duration) (puts int) {
		before := n.puts
		for range steps {
			n.pass(each)
			n.step()
		}
		return n.puts - before
	}
	n.step()
	if puts := idle(360, 10*time.Second); puts > 0 {
		t.Errorf("%d uploads in an idle hour", puts)
	}
	idle(1, day)
	if puts := idle(sampleDays, day); puts > 0 || len(n.names("/manifest")) != 2 {
		t.Errorf("%d uploads in an idle month; generations: %v", puts, n.names("/manifest"))
	}
	n.flip(partName(n.backup.current.Load().name, 0))
	n.flip(n.names(filesDir + fmt.Sprintf("%x", sha256.Sum256([]byte("content"))))[0])
	idle(sampleDays, day)
	if n.restoresWhole(Selection{}); n.backup.Stats().Damage < 2 || n.now().Sub(n.backup.Stats().Verified) > day {
		t.Errorf("%+v", n.backup.Stats())
	}
}

// TestDeletedContentLeaves: also if nothing else happens, and not before the time to keep it is over.
func TestDeletedContentLeaves(t *testing.T) {
	t.Parallel()
	for _, busy := range []bool{false, true} {
		n := newSite(t).newChat()
		n.post("kept", []byte("kept content"))
		early := n.post("zqearly", []byte("zqfile"))
		n.step()
		late := n.post("zqlate")
		n.step()
		n.pass(time.Hour)
		before := n.now()
		n.delete(early)
		n.delete(late)
		n.erase()
		for days := range 7 {
			if c := n.restore(Selection{At: before}); !c.hasFiles() || !n.holds("zqlate") {
				t.Fatalf("after %d days the old state is gone", days)
			}
			if n.pass(day); busy {
				n.post("another day")
			}
			n.step()
		}
		for range 2 {
			n.pass(day)
			n.step()
		}
		if n.holds("zqearly") || n.holds("zqlate") || n.holds("zqfile") {
			t.Errorf("busy %v: the bucket has deleted content: %v", busy, n.names(""))
		}
		n.restoresWhole(Selection{})
	}
}

// TestPruneKeepsTwoIntact: a damaged generation does not count, and one without an index goes after a day.
func TestPruneKeepsTwoIntact(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.backup.cfg.Keep = time.Hour
	n.step()
	oldest := n.backup.current.Load().name
	must(t, n.Put(t.Context(), partName("unfinished", 0), nil))
	for range 3 {
		n.pass(2 * day)
		n.post("another day")
		n.step()
		n.flip(partName(n.backup.current.Load().name, 0))
	}
	if got := n.names("/manifest"); len(got) != 3 || got[0] != manifestName(oldest) || len(n.names("unfinished")) > 0 {
		t.Errorf("the bucket has %v", n.names(""))
	}
}

// TestDeletionRefused: the backup works without deletions, and prunes once they are allowed.
func TestDeletionRefused(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.setFault(func(_ context.Context, method, _ string, _ int) error {
		return map[string]error{"DELETE": bucket.ErrDeleteRefused}[method]
	})
	must(t, n.repository().Check(t.Context(), n.store.Position()))
	for i, want := range []int{1, 2, 3, 4, 2} {
		if i == 4 {
			n.setFault(nil)
		}
		n.pass(10 * day)
		n.post("another day")
		n.step()
		if n.isCurrent(); len(n.names("/manifest")) != want {
			t.Errorf("the bucket has %v, want %d", n.names("/manifest"), want)
		}
	}
}

// TestUnreadableFile: messages do not wait for a file that the node lacks. A restore names it, until it arrives.
func TestUnreadableFile(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.step()
	large := make([]byte, filePartSize+5)
	_, _ = rand.NewChaCha8([32]byte{}).Read(large)
	message := n.post("files", large, []byte("small"), nil)
	contents := maps.Clone(n.contents)
	delete(n.contents, sha256.Sum256([]byte("small")))
	n.contents[sha256.Sum256(large)] = make([]byte, len(large))
	n.step()
	if c := n.restore(Selection{}); len(c.Lacks) != 2 || c.Lacks[0].Message != message || c.Lacks[0].Name != "a.txt" || n.backup.Stats().MissingFiles != 2 {
		t.Errorf("the restore lacks %+v; %+v", c.Lacks, n.backup.Stats())
	}
	n.contents = contents
	n.pass(fileRetry)
	n.step()
	if n.restoresWhole(Selection{}); n.backup.Stats().MissingFiles != 0 {
		t.Errorf("%+v", n.backup.Stats())
	}
}

var restoreSpeed = flag.Int("continuous.messages", 0, "how many messages TestRestoreSpeed restores from a day's segments")

func TestRestoreSpeed(t *testing.T) {
	if *restoreSpeed == 0 {
		t.Skip("needs -continuous.messages")
	}
	const segments, origin = 8640, 9
	n := newSite(t).newChat()
	n.step()
	seq := uint64(0)
	for i := range segments {
		var events []*engine.Event
		for ; seq < uint64(*restoreSpeed*(i+1)/segments); seq++ {
			data, err := n.store.EncodePayload(&engine.Posted{Body: strings.Repeat(fmt.Sprint("word", seq, " "), 18)})
			must(t, err)
			events = append(events, &engine.Event{Origin: origin, Seq: seq + 1, Stamp: engine.StampAt(n.now()), Kind: engine.KindPosted, Room: n.room, User: n.who.User, Data: data})
		}
		_, err := n.Apply(t.Context(), events)
		must(t, errors.Join(err, n.backup.ship(t.Context())))
	}
	want := n.store.Position()
	n.test.Stop()
	start := time.Now()
	r, err := n.repository().Restore(t.Context(), t.TempDir(), Options{Store: storage.Options{Memory: 128 << 20}, Want: func(engine.FileHash) bool { return true }})
	if err != nil || !r.Position.Equal(want) {
		t.Fatalf("restored %s, %v; want %s", r.Position, err, want)
	}
	t.Logf("%d messages in %d segments: %s", seq, len(n.names("segments/")), time.Since(start))
	if seq <= 1_000_000 && time.Since(start) > time.Minute {
		t.Error("the restore took more than a minute")
	}
}
