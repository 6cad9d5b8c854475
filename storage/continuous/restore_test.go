package continuous

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

var histories = flag.Int("continuous.histories", 2, "how many random histories TestRestoreModel and TestRestoreModelFaults play")

// view returns what users see of a room.
func view(t testing.TB, s *storage.Store, room engine.ID, messages []engine.ID) string {
	t.Helper()
	var b strings.Builder
	for _, id := range messages {
		m, err := s.Message(room, id, engine.ID{})
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			t.Fatal(err)
		}
		fmt.Fprintln(&b, m.ID, m.Body, m.Deleted, m.Files, m.Reactions)
	}
	return b.String()
}

// TestRestoreModel: in random histories with outages, restarts and new generations, each restore point
// shows what the node showed then.
func TestRestoreModel(t *testing.T) {
	t.Parallel()
	type record struct {
		at       time.Time
		position engine.Position
		messages []engine.ID
		view     string
	}
	for seed := range testenv.Seeds(t, *histories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random, n := rand.New(rand.NewPCG(seed, 1)), newSite(t).newChat()
			n.backup.cfg.Keep = 1000 * day
			messages := []engine.ID{n.post("first")}
			var records []record
			for step := range 150 {
				some := messages[random.IntN(len(messages))]
				switch choice := random.IntN(20); choice { // a change of a deleted message is refused
				case 0, 1:
					messages = append(messages, n.post("a file", fmt.Appendf(nil, "content %d", random.IntN(5))))
				case 2, 3:
					_, _, _ = n.Edit(t.Context(), n.who, n.room, some, fmt.Sprint("edit ", step))
				case 4:
					_, _ = n.Delete(t.Context(), n.who, n.room, some)
				case 5:
					_, _ = n.React(t.Context(), n.who, n.room, some, "👍", random.IntN(2) == 0)
				case 6:
					n.erase()
				case 7:
					messages = append(messages, n.importPost(engine.Origin(1000+step)))
				case 8:
					n.expire(some)
				case 9:
					n.pass(time.Duration(random.IntN(30)) * time.Hour)
				case 10:
					n.onPut = func(string, []byte) (bool, error) { return choice%2 == step%2, errDown }
					_ = n.backup.ship(t.Context())
					n.onPut = nil
				case 11:
					n.backup = newService(n.repository(), n.backup.cfg)
				case 12, 13, 14:
					n.step()
					records = append(records, record{n.now(), n.store.Position(), messages, view(t, n.store, n.room, messages)})
				default:
					messages = append(messages, n.post(fmt.Sprint("post ", step)))
				}
			}
			for _, r := range records {
				c := n.restore(Selection{At: r.at})
				if got := view(t, c.store, n.room, r.messages); !c.Position.Equal(r.position) || got != r.view || !c.hasFiles() {
					t.Fatalf("at %s: position %s, want %s; lacks %v\n%s\nwant\n%s", r.at, c.Position, r.position, c.Lacks, got, r.view)
				}
				must(t, c.store.Close())
			}
		})
	}
}

// importPost adds a post of another origin with an old date.
func (n *node) importPost(origin engine.Origin) engine.ID {
	data, err := n.store.EncodePayload(&engine.Posted{Body: "imported"})
	must(n.t, err)
	e := &engine.Event{Origin: origin, Seq: 1, Stamp: engine.StampAt(n.now().Add(-400 * day)), Kind: engine.KindPosted, Room: n.room, User: n.who.User, Data: data}
	_, err = n.Apply(n.t.Context(), []*engine.Event{e})
	must(n.t, err)
	return e.ID()
}

// expire removes the messages before one, as retention does.
func (n *node) expire(before engine.ID) {
	data, err := n.store.EncodePayload(&engine.Expired{Before: before})
	must(n.t, err)
	const origin = 7
	_, err = n.Apply(n.t.Context(), []*engine.Event{{
		Origin: origin, Seq: n.store.Position().Seq(origin) + 1, Stamp: engine.StampAt(n.now()), Kind: engine.KindExpired, Room: n.room, Data: data,
	}})
	must(n.t, err)
}

// TestEachObjectDamaged: whichever object is changed, missing or swapped, a restore is right or says why not.
func TestEachObjectDamaged(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	for i := range 4 {
		n.post("text", fmt.Append(nil, "content ", i))
		n.step()
		n.pass(time.Duration(i%2) * day)
	}
	want, intact, refusals := dump(t, n.store), maps.Clone(n.objects), 0
	names := n.names("")
	for i, name := range names {
		for kind, damage := range map[string]func(){
			"changed": func() { n.flip(name) },
			"missing": func() { must(t, n.site.Remove(t.Context(), name)) },
			"swapped": func() { must(t, n.set(name, intact[names[(i+1)%len(names)]])) },
		} {
			must(t, n.set(name, intact[name]))
			damage()
			c, err := n.tryRestore(n.repository(), Selection{})
			if err == nil {
				if dump(t, c.store) != want || c.hasFiles() != (len(c.Lacks) == 0) {
					t.Errorf("%s is %s: the restore is silently wrong", name, kind)
				}
				continue
			}
			if refusals++; !strings.Contains(err.Error(), name) {
				t.Errorf("%s is %s: %v", name, kind, err)
			}
			if c = n.restore(Selection{AcceptLoss: true}); len(c.Accepted) == 0 || !c.store.Position().Equal(c.Position) || !c.hasFiles() {
				t.Errorf("%s is %s: accepting the loss gives %+v", name, kind, c.Restored)
			}
		}
		must(t, n.set(name, intact[name]))
	}
	if refusals < 9 {
		t.Errorf("only %d restores were refused", refusals)
	}
}

// TestTwoCopies: two copies of one directory use the same sequence numbers for different messages.
func TestTwoCopies(t *testing.T) {
	t.Parallel()
	a := newSite(t).newChat()
	a.step()
	b := a.copyDisk()
	b.post("only in the copy")
	b.step()
	for range 3 {
		a.pass(5 * day)
		a.post("only in the original")
		a.post("so that its position covers the copy's")
		a.step()
	}
	_, err := a.tryRestore(a.repository(), Selection{})
	for _, n := range []*node{a, b} {
		name := n.backup.current.Load().name
		if err == nil || !strings.Contains(err.Error(), name) {
			t.Fatalf("got %v, want a choice with %s", err, name)
		}
		n.restoresWhole(Selection{Generation: name})
	}
}

// TestRestoredNodeContinues: a restored node needs no choice at its own restore, and removes its
// ancestor's generations when they expire.
func TestRestoredNodeContinues(t *testing.T) {
	t.Parallel()
	old := newSite(t).newChat()
	message := old.post("zqtext", []byte("zqfile"))
	old.step()
	before := old.now()
	c := old.restore(Selection{})
	must(t, c.store.Close())
	n := old.start(c.fs)
	n.who, n.room, n.contents = old.who, old.room, old.contents
	n.delete(message)
	n.erase()
	for range 3 {
		old.restoresWhole(Selection{At: before})
		n.post("after")
		n.step()
		n.pass(5 * day)
	}
	n.restoresWhole(Selection{})
	if n.holds("zqtext") || n.holds("zqfile") {
		t.Errorf("the bucket has deleted content: %v", n.names(""))
	}
	if _, err := n.tryRestore(n.repository(), Selection{At: before.Add(-time.Hour)}); err == nil || !strings.Contains(err.Error(), "does not reach back") {
		t.Errorf("a time before the backup: %v", err)
	}
}

// TestAbandon: after a restore has gone back in time, the new node reports the old history until the
// operator ends it. It counts again if its node still writes, and its states stay for Config.Keep.
func TestAbandon(t *testing.T) {
	t.Parallel()
	old := newSite(t).newChat()
	old.step()
	before := old.now()
	old.post("a mistake")
	old.step()
	after, name := old.now(), old.backup.current.Load().name
	if old.repository().Abandon(t.Context(), name) == nil {
		t.Error("the only history can be abandoned")
	}
	c := old.restore(Selection{At: before})
	must(t, c.store.Close())
	n := old.start(c.fs)
	if err := n.backup.maintainNow(t.Context()); !errors.Is(err, ErrHistories) || !strings.Contains(err.Error(), name) {
		t.Errorf("the node reports %v", err)
	}
	must(t, errors.Join(n.repository().Abandon(t.Context(), name), n.backup.maintainNow(t.Context()), n.backup.ship(t.Context())))
	n.restoresWhole(Selection{})
	old.restoresWhole(Selection{At: after})
	old.post("it still runs")
	old.step()
	if _, err := n.tryRestore(n.repository(), Selection{}); !errors.Is(err, ErrHistories) {
		t.Errorf("got %v", err)
	}
	n.pass(30 * day)
	n.step()
	must(t, n.repository().Abandon(t.Context(), name))
	for range 2 {
		old.restoresWhole(Selection{Generation: name})
		n.pass(4 * day)
		n.step()
	}
	if n.restoresWhole(Selection{}); n.holds("a mistake") {
		t.Errorf("the abandoned history stays: %v", n.names(name))
	}
}

// TestRestoreOutlastsOutage: a restore continues after an hour without the bucket, and downloads nothing twice.
func TestRestoreOutlastsOutage(t *testing.T) {
	t.Parallel()
	live(t, func(t *testing.T, n *node) {
		n.step()
		n.post("a file", []byte("content"))
		n.step()
		var served sync.Map
		end := time.Now().Add(time.Hour)
		n.setFault(func(_ context.Context, _, name string, _ int) error {
			if strings.HasPrefix(name, filesDir) && time.Now().Before(end) {
				return files.ErrUnreachable
			}
			if _, again := served.Swap(name, true); again {
				t.Errorf("%s is read again", name)
			}
			return nil
		})
		n.restoresWhole(Selection{})
	})
}

func TestForeignNode(t *testing.T) {
	t.Parallel()
	owner := newSite(t).newChat()
	owner.step()
	owner.pass(30 * day)
	before := len(owner.objects)
	for _, n := range []*node{owner.start(vfs.NewCrashableMem()), owner.newChat()} {
		if err := n.backup.maintain(t.Context()); !errors.Is(err, ErrForeign) || len(n.objects) != before {
			t.Errorf("got %v, and %d objects in place of %d", err, len(n.objects), before)
		}
	}
}

func TestEncryption(t *testing.T) {
	t.Parallel()
	key, other := newKey(t), newKey(t)
	n := newSite(t).newChat()
	n.backup.repo.key = key
	for range 2 {
		n.post("zqsecret", []byte("zqsecret"))
		n.step()
	}
	for name, o := range n.objects {
		for h := range n.contents {
			if bytes.Contains(o.content, []byte("zqsecret")) || !bytes.HasPrefix(o.content, []byte(ageMagic)) || strings.Contains(name, fmt.Sprintf("%x", h[:])) {
				t.Errorf("%s reveals its content", name)
			}
		}
	}
	for want, r := range map[error]*Repository{errNeedsKey: {objects: n.site}, errWrongKey: {objects: n.site, key: other}} {
		if _, err := n.tryRestore(r, Selection{AcceptLoss: true}); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	if c, err := n.tryRestore(n.backup.repo, Selection{}); err != nil || dump(t, c.store) != dump(t, n.store) || !c.hasFiles() {
		t.Errorf("the restore with the key: %v", err)
	}
}

func FuzzSegment(f *testing.F) {
	e, _ := (&engine.Event{Origin: 1, Seq: 1, Stamp: 1, Kind: engine.KindPosted}).AppendBinary(nil)
	seed, _ := (&segment{point: point{Position: engine.Position{}.With(1, 1)}, events: append([]byte{byte(len(e))}, e...)}).encode()
	f.Add(seed)
	f.Fuzz(func(t *testing.T, content []byte) {
		r := new(Repository)
		_, _ = r.unseal("name", append([]byte(plainMagic), content...))
		sealed, err := r.seal("name", content)
		must(t, err)
		if got, err := r.unseal("name", sealed); err != nil || !bytes.Equal(got, content) {
			t.Fatalf("unsealed %q, %v", got, err)
		}
		if s, err := parseSegment(content); err == nil && s.continues(engine.Position{}) == nil {
			events := uint64(0)
			must(t, s.each(func(*engine.Event) error { events++; return nil }))
			if events != s.Position.Behind(engine.Position{}) {
				t.Errorf("%d events reach %s", events, s.Position)
			}
		}
	})
}

// A time between two uploads selects the second, unless that has a later write. The reported point is such a time.
func TestRestoreBetweenUploads(t *testing.T) {
	t.Parallel()
	n := newSite(t).newChat()
	n.step()
	for _, later := range []bool{false, true} {
		shipped := n.store.Position()
		n.post("before")
		n.pass(time.Second)
		at := n.now()
		if n.pass(time.Second); later {
			n.post("after")
		}
		must(t, n.backup.ship(t.Context()))
		if later {
			c := n.restore(Selection{At: at})
			if at = c.Next; at.IsZero() || !c.Position.Equal(shipped) {
				t.Errorf("got %s, want %s; the next state is of %s", c.Position, shipped, c.Next)
			}
		}
		n.restoresWhole(Selection{At: at})
	}
}
