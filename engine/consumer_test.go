package engine_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/community"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
)

// The tests of this file run in synctest bubbles, where sleeping takes no real time.

// recorder is a consumer that records the body of each post, and the type of each other event.
type recorder struct {
	t    *testing.T
	stop func()

	mu   sync.Mutex
	got  []string
	fail func(body string) error
}

func (n *node) consume(t *testing.T, kinds ...engine.Kind) *recorder {
	t.Helper()
	s := &recorder{t: t}
	var err error
	s.stop, err = n.Consume(engine.Consumer{Name: "test", Kinds: kinds, Handle: s.handle})
	noError(t, err)
	return s
}

func (s *recorder) handle(_ context.Context, e *engine.Event) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	text := strings.TrimPrefix(fmt.Sprintf("%T", e.Payload), "*engine.")
	if p, ok := e.Payload.(*engine.Posted); ok {
		text = p.Body
	}
	if s.fail != nil {
		if err := s.fail(text); err != nil {
			return err
		}
	}
	s.got = append(s.got, text)
	return nil
}

func (s *recorder) failWith(fail func(body string) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fail = fail
}

// expect checks what has been handled since the last call, after some time.
func (s *recorder) expect(after time.Duration, want ...string) {
	s.t.Helper()
	time.Sleep(after)
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Equal(s.got, want) {
		s.t.Fatalf("handled %q, want %q", s.got, want)
	}
	s.got = nil
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

var errDown = errors.New("the receiver is down")

func alwaysFail(string) error { return errDown }

// electedPeers is a cluster whose only consumer runs on the node that the test names.
type electedPeers struct {
	*peers
	owner   atomic.Uint64
	offered atomic.Bool
}

func (p *electedPeers) Offer(_ string, offered bool) { p.offered.Store(offered) }

func (p *electedPeers) Owner(string) (engine.Origin, bool) {
	return engine.Origin(p.owner.Load()), true
}

func openOwner(t *testing.T, change ...func(*engine.Config)) (*node, *electedPeers) {
	p := &electedPeers{peers: newPeers()}
	n := openNode(t, append(change, func(c *engine.Config) { c.Peers = p })...)
	p.owner.Store(uint64(n.store.Origin()))
	return n, p
}

func logTo(w *safeBuffer) func(*engine.Config) {
	return func(c *engine.Config) { c.Logger = slog.New(slog.NewTextHandler(w, nil)) }
}

func TestConsumerPosition(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := vfs.NewCrashableMem()
		n := openNodeOn(t, disk)
		ann := n.AddUser("ann")
		room := n.AddRoom("hall", ann)
		n.AddPost(ann, room, "before the registration")
		s := n.consume(t)
		crashedAtOnce := disk.CrashClone(vfs.CrashCloneCfg{})
		m := n.AddPost(ann, room, "one")
		_, err := n.React(bg, ann, room, m.ID, "👍", false)
		noError(t, err)
		s.expect(0, "one", "Reacted")

		before := n.Position()
		s.expect(time.Hour)
		if written := n.Position().Behind(before); written != 1 {
			t.Errorf("an idle hour wrote %d events, want one checkpoint", written)
		}
		n.AddPost(ann, room, "two")
		s.expect(0, "two")
		crashed := disk.CrashClone(vfs.CrashCloneCfg{})
		s.stop()
		s.stop()
		n.AddPost(ann, room, "while stopped")
		n.consume(t).expect(0, "while stopped")
		n.Stop()

		n = openNodeOn(t, disk)
		before = n.Position()
		n.consume(t).expect(time.Hour)
		if n.Stop(); !n.Position().Equal(before) {
			t.Error("a restart without work wrote events")
		}
		openNodeOn(t, crashed).consume(t).expect(0, "two")
		n = openNodeOn(t, crashedAtOnce)
		n.AddPost(ann, room, "after the crash")
		n.consume(t).expect(0, "after the crash")
	})
}

func TestConsumersIgnoreCheckpoints(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann := n.AddUser("ann")
		room := n.AddRoom("hall", ann)
		first, second := n.consume(t), &recorder{t: t}
		_, err := n.Consume(engine.Consumer{Name: "second", Handle: second.handle})
		noError(t, err)
		n.AddPost(ann, room, "one")
		before := n.Position()
		first.expect(time.Hour, "one")
		second.expect(0, "one")
		if written := n.Position().Behind(before); written != 2 {
			t.Errorf("%d checkpoints, want 2", written)
		}
	})
}

// A consumer of rare events does not leave the whole log for its next owner to read.
func TestConsumerStoresSkippedEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		s := n.consume(t, engine.KindPosted)
		give := func(from, to uint64) (checkpoints uint64) {
			var events []*engine.Event
			for seq := from; seq <= to; seq++ {
				events = append(events, &engine.Event{Origin: 7, Seq: seq, Stamp: engine.Stamp(seq), Kind: engine.KindLost})
			}
			_, err := n.Apply(bg, events)
			noError(t, err)
			before := n.Position()
			s.expect(time.Hour)
			return n.Position().Behind(before)
		}
		if few, many := give(1, 100), give(101, 10_000); few != 0 || many == 0 {
			t.Errorf("%d checkpoints after 100 unwanted events, %d after 10,000", few, many)
		}
	})
}

func TestConsumerRetries(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func() error{"error": func() error { return errDown }, "panic": func() error { panic(errDown) }} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log safeBuffer
				n, other := openNode(t, logTo(&log)), openNode(t)
				ann := n.AddUser("ann")
				room := n.AddRoom("hall", ann)
				other.give(eventsOf(t, n))
				s := n.consume(t, engine.KindPosted)
				s.failWith(func(body string) error {
					if body == "one" {
						return fail()
					}
					return nil
				})
				n.AddPost(ann, room, "one")
				n.AddPost(ann, room, "two")
				other.AddPost(ann, room, "of another origin")
				n.give(eventsOf(t, other))
				s.expect(10*time.Minute, "of another origin")
				stats := n.Stats().Consumers[0]
				if stats.Failures < 15 || stats.Failures > 20 || stats.Handled != 1 || stats.Lag < 2 || !stats.Owner {
					t.Errorf("after ten minutes: %+v", stats)
				}
				if got := strings.Count(log.String(), errDown.Error()); got != int(stats.Failures) {
					t.Errorf("%d of %d failures are logged", got, stats.Failures)
				}
				s.stop()
				s = n.consume(t, engine.KindPosted)
				s.expect(0, "one", "two")
				s.failWith(alwaysFail)
				n.AddPost(ann, room, "three")
				s.expect(time.Hour)
				s.failWith(nil)
				s.expect(61*time.Second, "three")
				if s.expect(time.Minute); n.Stats().Consumers[0].Lag != 0 {
					t.Errorf("at the end: %+v", n.Stats().Consumers)
				}
			})
		})
	}
}

func TestConsumerNeverBlocksWrites(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := vfs.NewMem()
		n := openNodeOn(t, disk)
		ann := n.AddUser("ann")
		room := n.AddRoom("hall", ann)
		_, err := n.Consume(engine.Consumer{Name: "test", Handle: func(ctx context.Context, _ *engine.Event) error {
			<-ctx.Done()
			return ctx.Err()
		}})
		noError(t, err)
		var want []string
		for i := range 600 { // more than two batches
			want = append(want, n.AddPost(ann, room, fmt.Sprint(i)).Body)
		}
		if stats := n.Stats().Consumers[0]; stats.Lag < 600 {
			t.Errorf("while the handler hangs: %+v", stats)
		}
		n.Stop()
		openNodeOn(t, disk).consume(t).expect(0, want...)
	})
}

func TestConsumerWaitsForReferences(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var log safeBuffer
		n, _ := openOwner(t, logTo(&log))
		s := n.consume(t, engine.KindPosted, engine.KindReacted)
		users, rooms, posts, reactions, late := openNode(t), openNode(t), openNode(t), openNode(t), openNode(t)
		ann := users.AddUser("ann")
		rooms.give(eventsOf(t, users))
		room := rooms.AddRoom("hall", ann)
		posts.give(slices.Concat(eventsOf(t, users), eventsOf(t, rooms)))
		m := posts.AddPost(ann, room, "one")
		reactions.give(slices.Concat(eventsOf(t, users), eventsOf(t, rooms), eventsOf(t, posts)))
		_, err := reactions.React(bg, ann, room, m.ID, "👍", false)
		noError(t, err)

		n.give(eventsOf(t, posts))
		s.expect(10 * time.Second)
		n.give(eventsOf(t, rooms))
		s.expect(10 * time.Second)
		n.give(eventsOf(t, users))
		s.expect(time.Second, "one")
		m = posts.AddPost(ann, room, "two")
		reactions.give(eventsOf(t, posts))
		_, err = reactions.React(bg, ann, room, m.ID, "👍", false)
		noError(t, err)
		n.give(eventsOf(t, reactions))
		s.expect(10*time.Second, "Reacted")
		n.give(eventsOf(t, posts))
		s.expect(0, "two")
		s.expect(time.Second, "Reacted")

		lost := rooms.AddRoom("lost", ann)
		late.give(slices.Concat(eventsOf(t, users), eventsOf(t, rooms)))
		late.AddPost(ann, lost, "three")
		late.AddPost(ann, lost, "four")
		n.give(eventsOf(t, late))
		s.expect(59 * time.Second)
		s.expect(2*time.Second, "three", "four")
		if got := strings.Count(log.String(), "has not arrived"); got != 1 || n.Stats().Consumers[0].Failures != 0 {
			t.Errorf("%d warnings, and %+v", got, n.Stats().Consumers)
		}
	})
}

func TestConsumerSkipsRepeatedPosts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRepeats(t, 1, 2)
		s := r.home.consume(t, engine.KindPosted)
		for i, n := range r.nodes {
			r.post(t, i)
			r.home.give(eventsOf(t, n))
		}
		s.expect(0, "once")
	})
}

// The node's own post is hidden while the consumer is behind, in this run or in the one before.
func TestConsumerSkipsOwnRepeatedPost(t *testing.T) {
	t.Parallel()
	for _, restart := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			r, disk := newRepeats(t, 1), vfs.NewMem()
			later := at(r.nodes[0].Now().Add(time.Hour))
			n := openNodeOn(t, disk, later)
			n.give(eventsOf(t, r.home))
			r.nodes = append(r.nodes, n)
			s := n.consume(t, engine.KindPosted)
			s.failWith(alwaysFail)
			r.post(t, 1)
			r.post(t, 0)
			n.give(eventsOf(t, r.nodes[0]))
			if restart {
				n.Stop()
				s = openNodeOn(t, disk, later).consume(t, engine.KindPosted)
			}
			s.failWith(nil)
			s.expect(time.Minute, "once")
		})
	}
}

func TestConsumerInterval(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const interval = 30 * time.Millisecond
		n, s := openNode(t), &recorder{t: t}
		ann := n.AddUser("ann")
		room := n.AddRoom("hall", ann)
		_, err := n.Consume(engine.Consumer{Name: "test", Kinds: []engine.Kind{engine.KindPosted}, Interval: interval, Handle: s.handle})
		noError(t, err)
		s.expect(time.Second + interval)
		n.AddPost(ann, room, "first")
		s.expect(0, "first")
		var want []string
		for i := range 600 { // more than two batches
			want = append(want, n.AddPost(ann, room, fmt.Sprint(i)).Body)
		}
		s.expect(interval - time.Millisecond)
		s.expect(time.Millisecond, want...)
	})
}

func TestConsumerOwnership(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		a, peersA := openOwner(t)
		b, peersB := openOwner(t)
		elect := func(n *node) {
			peersA.owner.Store(uint64(n.store.Origin()))
			peersB.owner.Store(uint64(n.store.Origin()))
			time.Sleep(500 * time.Millisecond) // replication takes less than the new owner waits
			a.give(eventsOf(t, b))
			b.give(eventsOf(t, a))
		}
		ann := a.AddUser("ann")
		room := a.AddRoom("hall", ann)
		onA := a.consume(t, engine.KindPosted)
		elect(a)
		onB := b.consume(t, engine.KindPosted)
		a.AddPost(ann, room, "one")
		b.give(eventsOf(t, a))
		onA.expect(2*time.Second, "one")
		onB.expect(0)

		elect(b)
		a.AddPost(ann, room, "two")
		b.give(eventsOf(t, a))
		onB.expect(2*time.Second, "two")
		onA.expect(0)

		peersB.set(func() { peersB.refusal = engine.ErrUnavailable })
		time.Sleep(time.Second)
		a.AddPost(ann, room, "three")
		b.give(eventsOf(t, a))
		before := b.Position()
		if onB.expect(time.Minute); peersB.offered.Load() || !b.Position().Equal(before) {
			t.Error("a node that must not write offers to run the consumer, or has written")
		}
		peersB.set(func() { peersB.refusal = nil })
		onB.expect(2*time.Second, "three")
		if b.Drain(); peersB.offered.Load() {
			t.Error("a draining node offers to run the consumer")
		}
		elect(a)
		onA.expect(time.Minute)
	})
}

// A node that is still catching up registers later, and owes only its own events from the meantime.
func TestConsumerRegistersWhenReady(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		old := openNode(t)
		ann := old.AddUser("ann")
		room := old.AddRoom("hall", ann)
		old.AddPost(ann, room, "history")
		n, p := openOwner(t)
		p.set(func() { p.unready = true })
		s := n.consume(t, engine.KindPosted)
		n.give(eventsOf(t, old))
		_, err := n.RenewWriter(bg)
		noError(t, err)
		n.AddPost(ann, room, "own")
		s.expect(time.Minute)
		p.set(func() { p.unready = false })
		s.expect(2*time.Second, "own")
	})
}

func TestConsumerIgnoresImportsAndRestores(t *testing.T) {
	t.Parallel()
	options := func(disk vfs.FS) storage.Options { return storage.Options{FS: disk, Memory: 8 << 20} }
	for name, copyTo := range map[string]func(t *testing.T, from *storage.Store, to vfs.FS){
		"import": func(t *testing.T, from *storage.Store, to vfs.FS) {
			var file bytes.Buffer
			_, err := from.Export(bg, &file, storage.ExportOptions{})
			noError(t, err)
			s, err := storage.Open("data", options(to))
			noError(t, err)
			_, err = s.Import(bg, &file, nil)
			noError(t, errors.Join(err, s.Close()))
		},
		"restore": func(t *testing.T, from *storage.Store, to vfs.FS) {
			var file bytes.Buffer
			_, err := backup.Make(bg, backup.Source{Store: from, Version: "v1", Now: time.Now}, backup.NewTar(&file), nil)
			noError(t, err)
			_, _, err = backup.Restore(bg, backup.OpenTar(&file), "data", options(to), nil, nil)
			noError(t, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				old := openNode(t)
				ann := old.AddUser("ann")
				room := old.AddRoom("hall", ann)
				old.consume(t).failWith(alwaysFail)
				old.AddPost(ann, room, "backlog")
				disk := vfs.NewMem()
				copyTo(t, old.store, disk)
				n := openNodeOn(t, disk)
				n.AddPost(ann, room, "new") // the copy is registered already
				n.Stop()
				openNodeOn(t, disk).consume(t, engine.KindPosted).expect(0, "new")
			})
		})
	}
}

func TestConsumerIgnoresRestoredRooms(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann := n.AddUser("ann")
		room := n.AddRoom("hall", ann)
		n.AddPost(ann, room, "old")
		s := n.consume(t)
		var copied []*engine.Event
		noError(t, backup.RoomCopy{Room: room, Name: "copy", Origin: 7, Now: time.Now}.Events(bg, n.store, func(e *engine.Event) error {
			copied = append(copied, e)
			return nil
		}))
		n.give(copied)
		picture := engine.StoredFile{Hash: engine.FileHash{1}, Size: 1}
		repair, err := n.store.RepairRoom(copied[0].Room, picture, 8)
		if err != nil || len(repair) == 0 {
			t.Fatal(repair, err)
		}
		n.give(repair)
		s.expect(time.Minute)
		n.AddPost(ann, copied[0].Room, "new")
		s.expect(0, "new")

		// The log of a node's new origin may begin with the same kinds.
		_, err = n.RenewWriter(bg)
		noError(t, err)
		_, _, err = roomadmin.AdminCreateRoom(bg, n.Engine, engine.TheOperator, ann.User, rooms.NewRoom{Name: "new", Private: true})
		noError(t, err)
		s.expect(0, "RoomCreated")
		_, err = n.RenewWriter(bg)
		noError(t, err)
		_, _, err = community.SetRoomAvatar(bg, n.Engine, ann, copied[0].Room, engine.StoredFile{})
		noError(t, err)
		s.expect(0, "AvatarSet")
	})
}

func TestConsumeRefusals(t *testing.T) {
	t.Parallel()
	n, closed := openNode(t), openNode(t)
	n.consume(t)
	closed.Stop()
	handle := (&recorder{}).handle
	for _, c := range []struct {
		on       *node
		consumer engine.Consumer
		want     string
	}{
		{n, engine.Consumer{Handle: handle}, "not a valid consumer name"},
		{n, engine.Consumer{Name: "a/b", Handle: handle}, "not a valid consumer name"},
		{n, engine.Consumer{Name: strings.Repeat("a", 65), Handle: handle}, "not a valid consumer name"},
		{n, engine.Consumer{Name: "a"}, "needs a Handle"},
		{n, engine.Consumer{Name: "test", Handle: handle}, "already running"},
		{closed, engine.Consumer{Name: "a", Handle: handle}, "closed"},
		{openNode(t, newPeers().with), engine.Consumer{Name: "a", Handle: handle}, "Elector"},
	} {
		if _, err := c.on.Consume(c.consumer); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("consumer %q: %v, want %q", c.consumer.Name, err, c.want)
		}
	}
}
