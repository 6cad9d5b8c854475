package storage

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// A page, and the count of unread messages, cost the same with threads of 50 replies, which fill a roomTail,
// and of 10,000. That also holds for an index that was built from an older version's store.
func TestCostOfAPageWithThreads(t *testing.T) {
	t.Parallel()
	testenv.Long(t, "writes 60,000 replies")
	sequential(t)
	cost := func(replies int, rebuilt bool) (seeks, steps uint64) {
		fs := vfs.NewMem()
		s := openMem(t, fs)
		w := newWriter(t, s)
		room, reader := engine.ID{1}, engine.ID{2}
		for range 3 {
			root := w.event(engine.KindPosted, room, engine.ID{3}, &engine.Posted{Body: "question"})
			events := []*engine.Event{root}
			for i := range replies {
				events = append(events, w.event(engine.KindPosted, room, engine.ID{4, byte(i)}, &engine.Posted{Body: "answer", ReplyTo: root.ID(), ThreadOnly: true}))
			}
			w.append(events...)
		}
		if rebuilt {
			if err := s.db.Delete(threadKey(threadComplete), nil); err != nil {
				t.Fatal(err)
			}
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		s = openMem(t, fs)
		defer s.Close()

		if _, err := s.hasChangedData(room); err != nil { // cached a moment later, and then read no more
			t.Fatal(err)
		}
		s.cache.wait()
		before := s.Metrics()
		for _, r := range []engine.Range{{Collapsed: true}, {Collapsed: true, After: engine.ID{0, 1}}} {
			p, err := s.History(room, r, reader)
			if err != nil || len(p.Items) != 3 || p.Items[0].Thread.Replies != replies || len(p.Items[2].Thread.Participants) != 10 {
				t.Fatalf("%+v: %+v, %v", r, p, err)
			}
		}
		if u, err := s.Unread(room, reader); err != nil || u.Messages != 3 {
			t.Fatalf("unread: %+v, %v", u, err)
		}
		after := s.Metrics()
		return after.Seeks - before.Seeks, after.Steps - before.Steps
	}
	seeks, steps := cost(tailMessages, false)
	t.Logf("%d seeks and %d steps", seeks, steps)
	for _, rebuilt := range []bool{false, true} {
		if manySeeks, manySteps := cost(10_000, rebuilt); manySeeks != seeks || manySteps != steps {
			t.Errorf("%d seeks and %d steps with long threads; rebuilt: %v", manySeeks, manySteps, rebuilt)
		}
	}
}

func TestReadingAThreadCachesTheRoomOfItsLastReply(t *testing.T) {
	t.Parallel()
	s := openMem(t, vfs.NewMem())
	defer s.Close()
	w, room := newWriter(t, s), engine.ID{1}
	root := w.event(engine.KindPosted, room, engine.ID{2}, &engine.Posted{Body: "question"})
	reply := w.event(engine.KindPosted, room, engine.ID{2}, &engine.Posted{Body: "answer", ReplyTo: root.ID()})
	w.append(root, reply)
	if _, err := s.Replies(room, root.ID(), engine.Range{}, engine.ID{}); err != nil {
		t.Fatal(err)
	}
	before := s.Metrics().Seeks
	if got, err := s.RoomOf(reply.ID()); got != room || err != nil || s.Metrics().Seeks != before {
		t.Errorf("got %v after %d seeks, %v", got, s.Metrics().Seeks-before, err)
	}
}
